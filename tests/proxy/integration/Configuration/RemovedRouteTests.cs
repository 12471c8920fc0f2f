using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;
using static Clarion.Tests.Integration.TestBackend;

namespace Clarion.Tests.Integration.Proxy.Configuration;

/// <summary>Tests that traffic which no rule serves any more ends after five minutes, and no other traffic.</summary>
public sealed class RemovedRouteTests : ManualTimeProxyTest
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly HttpRule Chat = CreatePathRule("a/chat", "/chat");

    /// <summary>A rule that exists from the start, and that matches every request.</summary>
    private static readonly HttpRule CatchAll = CreatePathRule("a/errors", "/", "other");

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task WebSocket_of_a_removed_route_ends_five_minutes_after_the_removal(int httpVersion)
    {
        await ApplyAsync(CreatePort(Chat));
        using var socket = await OpenWebSocketAsync(httpVersion);
        Time.Advance((2 * GracePeriod) + Second);

        await ApplyAsync(CreatePort());
        Time.Advance(GracePeriod - Second);
        await ApplyAsync(CreatePort(CreatePathRule("b/unrelated", "/shop")));
        Assert.True(await EchoesAsync(socket));
        Time.Advance(Second);

        Assert.False(await EchoesAsync(socket));
        await Eventually.WaitUntilAsync(
            "the access log has the reason", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(Logs.Lines.Any(line => line.Contains("RouteRemoved", StringComparison.Ordinal))),
            Cancellation);
    }

    [Theory]
    [InlineData("nothing changes", true)]
    [InlineData("timeout is edited", true)]
    [InlineData("backend is edited", true)]
    [InlineData("path is widened", true)]
    [InlineData("header match is added", true)]
    [InlineData("route is renamed", true)]
    [InlineData("route is renamed and gets another backend", true)]
    [InlineData("route of another namespace takes over the backend", true)]
    [InlineData("route of another namespace takes over the path", false)]
    [InlineData("only the catch-all remains", false)]
    [InlineData("path is moved", false)]
    [InlineData("hostname is moved", false)]
    [InlineData("header match excludes the client", false)]
    [InlineData("rule becomes a redirect", false)]
    public async Task WebSocket_stays_while_a_rule_serves_it(string change, bool isKept)
    {
        await ApplyAsync(CreatePort(Chat, CatchAll));
        using var socket = await OpenWebSocketAsync(1);

        var rule = change switch
        {
            "nothing changes" => Chat,
            "timeout is edited" => Chat with { Timeout = Second },
            "backend is edited" => CreatePathRule("a/chat", "/chat", "other"),
            "path is widened" => Chat with { Matches = [.. Chat.Matches, .. CreatePathRule("", "/new").Matches] },
            "header match is added" => RequireRoom(Chat, "lobby"),
            "route is renamed" => Chat with { Route = "a/new" },
            "route is renamed and gets another backend" => CreatePathRule("a/new", "/chat", "other"),
            "route of another namespace takes over the backend" => Chat with { Route = "b/chat" },
            "route of another namespace takes over the path" => CreatePathRule("b/chat", "/chat", "other"),
            "path is moved" => CreatePathRule("a/chat", "/new"),
            "hostname is moved" => Chat with { Hostnames = ["b.example"] },
            "header match excludes the client" => RequireRoom(Chat, "kitchen"),
            "rule becomes a redirect" => Chat with { Backends = [] },
            _ => null,
        };
        await ApplyAsync(rule is null ? CreatePort(CatchAll) : CreatePort(rule, CatchAll));
        Time.Advance(2 * GracePeriod);

        Assert.Equal(isKept, await EchoesAsync(socket));
    }

    [Fact]
    public async Task WebSocket_stays_if_an_older_route_leads_to_its_backend()
    {
        var successor = CreatePathRule("a/new", "/");
        await ApplyAsync(CreatePort(Chat, successor));
        using var socket = await OpenWebSocketAsync(1);

        await ApplyAsync(CreatePort(successor));
        Time.Advance(2 * GracePeriod);

        Assert.True(await EchoesAsync(socket));
    }

    [Fact]
    public async Task Header_that_a_filter_has_removed_still_selects_the_edited_rule()
    {
        var policy = new ProxyPolicy { RequestHeaders = new HttpHeaderFilter(Remove: ["X-Room"]) };
        var rule = RequireRoom(Chat, "lobby") with { Policies = AddPolicy(policy) };
        await ApplyAsync(CreatePort(rule));
        using var socket = await OpenWebSocketAsync(1);

        await ApplyAsync(CreatePort(rule with { Timeout = Second }));
        Time.Advance(2 * GracePeriod);

        Assert.True(await EchoesAsync(socket));
    }

    [Fact]
    public async Task Restored_route_keeps_its_WebSocket_and_a_second_removal_restarts_the_timer()
    {
        await ApplyAsync(CreatePort(Chat));
        using var socket = await OpenWebSocketAsync(1);
        await ApplyAsync(CreatePort());
        Time.Advance(GracePeriod - Second);

        await ApplyAsync(CreatePort(CreatePathRule("a/chat", "/chat")));
        Time.Advance(2 * GracePeriod);
        await ApplyAsync(CreatePort());
        Time.Advance(GracePeriod - Second);

        Assert.True(await EchoesAsync(socket));
        Time.Advance(Second);
        Assert.False(await EchoesAsync(socket));
    }

    [Fact]
    public async Task Endless_response_of_a_removed_route_ends_and_the_other_streams_of_its_connection_continue()
    {
        var finish = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            await context.Response.WriteAsync("first ", context.RequestAborted);
            await finish.Task.WaitAsync(context.RequestAborted);
            await context.Response.WriteAsync("last", context.RequestAborted);
        });
        var news = CreatePathRule("a/news", "/news");
        await ApplyAsync(CreatePort(Chat, news), backend.Endpoint);
        using var removed = await StartDownloadAsync("/chat");
        using var kept = await StartDownloadAsync("/news");

        await ApplyAsync(CreatePort(news), backend.Endpoint);
        Time.Advance(GracePeriod);
        finish.SetResult();

        await Assert.ThrowsAsync<HttpRequestException>(() => removed.Content.ReadAsStringAsync(Cancellation));
        Assert.Equal("first last", await kept.Content.ReadAsStringAsync(Cancellation));

        async Task<HttpResponseMessage> StartDownloadAsync(string path)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{Port}{path}");
            request.Version = HttpVersion.Version20;
            request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
            return await Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancellation);
        }
    }

    [Theory]
    [InlineData(PortProtocol.Tcp, "removed", false)]
    [InlineData(PortProtocol.Tcp, "edited", true)]
    [InlineData(PortProtocol.Tcp, "renamed", true)]
    [InlineData(PortProtocol.Tls, "removed", false)]
    [InlineData(PortProtocol.Tls, "edited", true)]
    [InlineData(PortProtocol.Tls, "renamed", true)]
    [InlineData(PortProtocol.Tls, "moved to another hostname", false)]
    public async Task Relayed_connection_stays_while_a_rule_serves_it(PortProtocol protocol, string change, bool isKept)
    {
        var isTls = protocol == PortProtocol.Tls;
        using var authority = new TestCertificateAuthority();
        using var certificate = TestCertificateAuthority.LoadWithKey(authority.Issue("a.example"));
        using var backend = new TcpBackend("!", isTls ? certificate : null);
        var rule = new StreamRule("a/db", [isTls ? "a.example" : ""], [new WeightedBackend("pod", 1, [])]);
        var elsewhere = rule with { Backends = [new WeightedBackend("other", 1, [])] };
        StreamRule[] wildcard = isTls ? [elsewhere with { Route = "a/wildcard", Hostnames = [""] }] : [];
        await ApplyAsync(CreateStreamPort(protocol, [rule, .. wildcard]), backend.Endpoint);
        await using var stream = await ConnectAsync(isTls);
        await stream.ReadExactlyAsync(new byte[1], Cancellation);

        StreamRule[] rules = change switch
        {
            "edited" => [elsewhere],
            "renamed" => [elsewhere with { Route = "a/new" }],
            "moved to another hostname" => [rule with { Hostnames = ["b.example"] }],
            _ => [],
        };
        await ApplyAsync(CreateStreamPort(protocol, [.. rules, .. wildcard]), backend.Endpoint);
        Time.Advance(GracePeriod - Second);
        Assert.DoesNotContain("route_removed", Statistics.Errors.Keys);
        Time.Advance(Second);

        Assert.Equal(isKept ? 0 : 1, Statistics.Errors.GetValueOrDefault("route_removed"));
        if (!isKept)
            await Assert.ThrowsAsync<IOException>(async () => await stream.ReadExactlyAsync(new byte[1], Cancellation));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Busy_UDP_session_stays_while_its_port_has_a_route(bool isKept)
    {
        using var backend = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var endpoint = $"{backend.Client.LocalEndPoint}";
        var rule = new StreamRule("a/game", [""], [new WeightedBackend("pod", 1, [])]);
        await ApplyAsync(CreateStreamPort(PortProtocol.Udp, [rule]), endpoint);
        await RelayDatagramAsync();

        await ApplyAsync(CreateStreamPort(PortProtocol.Udp, isKept ? [rule with { Route = "a/new" }] : []), endpoint);
        for (var elapsed = TimeSpan.Zero; elapsed < GracePeriod; elapsed += 20 * Second)
        {
            await RelayDatagramAsync();
            Time.Advance(20 * Second);
        }

        Assert.Equal(isKept ? 0 : 1, Statistics.Errors.GetValueOrDefault("route_removed"));
        Assert.Equal(isKept, Proxy.Capacity.UdpSessions.Used > 0);

        async Task RelayDatagramAsync()
        {
            await client.SendAsync(new byte[1], new IPEndPoint(IPAddress.Loopback, Port), Cancellation);
            await backend.ReceiveAsync(Cancellation);
        }
    }

    private static HttpRule CreatePathRule(string route, string prefix, string backend = "pod") => new(
        route, [""], [new HttpRouteMatch(new HttpPathMatch("PathPrefix", prefix))], [],
        [new WeightedBackend(backend, 1, [])]);

    private static HttpRule RequireRoom(HttpRule rule, string room) =>
        rule with { Matches = [rule.Matches[0] with { Headers = [new HttpValueMatch("X-Room", room)] }] };

    private GatewayPort CreateStreamPort(PortProtocol protocol, StreamRule[] rules) => new(
        "a/front", Port, Port,
        [new GatewayListener("stream", "", []) { Streams = rules, IsPassthrough = protocol == PortProtocol.Tls }],
        protocol);

    private Task ApplyAsync(GatewayPort port, string? endpoint = null)
    {
        string[] endpoints = [endpoint ?? Backend.Endpoint];
        var backends = new Dictionary<string, IReadOnlyList<string>> { ["pod"] = endpoints, ["other"] = endpoints };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot([port], backends) { Policies = Policies.ToDictionary() });
    }

    private async Task<Stream> ConnectAsync(bool isTls)
    {
        var stream = new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), ownsSocket: true);
        if (!isTls)
            return stream;
        var encrypted = new SslStream(stream, false, (_, presented, _, _) => presented is not null);
        await encrypted.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "a.example" }, Cancellation);
        return encrypted;
    }

    private async Task<WebSocket> OpenWebSocketAsync(int httpVersion)
    {
        var socket = new ClientWebSocket();
        socket.Options.HttpVersion = httpVersion == 2 ? HttpVersion.Version20 : HttpVersion.Version11;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        socket.Options.SetRequestHeader("X-Room", "lobby");
        using var client = LoopbackClient.CreateHttpClient("127.0.0.1", Port);
        await socket.ConnectAsync(new Uri("ws://a.example/chat/room"), client, Cancellation);
        Assert.True(await EchoesAsync(socket));
        return socket;
    }
}
