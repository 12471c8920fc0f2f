using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Proxy.Upstreams;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters;

/// <summary>Tests the timeouts of <see cref="UpstreamRule"/>.</summary>
public sealed class UpstreamTimeoutTests : ProxyTest
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    /// <summary>A timeout that a working backend meets even on a busy machine.</summary>
    private static readonly TimeSpan Generous = TimeSpan.FromSeconds(8);

    private Uri Url => new($"http://127.0.0.1:{Port}/");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Silence_before_the_response_causes_504(bool usesHttp2)
    {
        await ServeAsync(new UpstreamRule { ReadTimeout = Short }, Backend, usesHttp2);
        Client.DefaultRequestHeaders.Add("x-action", "never");

        using var response = await GetAsync("/");

        Assert.Equal(HttpStatusCode.GatewayTimeout, response.StatusCode);
        await WaitForCauseAsync("ReadTimeout");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Silence_during_the_response_aborts_it(bool usesHttp2)
    {
        await using var backend = await TestBackend.StartAsync(async context =>
        {
            await context.Response.WriteAsync("start", context.RequestAborted);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });
        await ServeAsync(new UpstreamRule { ReadTimeout = Generous }, backend, usesHttp2);

        using var response = await Client.GetAsync(Url, HttpCompletionOption.ResponseHeadersRead, Cancellation);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => response.Content.ReadAsStringAsync(Cancellation));
        await WaitForCauseAsync("ReadTimeout");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backend_that_does_not_read_the_upload_causes_504(bool usesHttp2)
    {
        await ServeAsync(new UpstreamRule { SendTimeout = Short }, Backend, usesHttp2);
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await SendAsync(client, "POST / HTTP/1.1\r\nHost: a\r\nx-action: never\r\nContent-Length: 25000000\r\n\r\n");

        _ = client.SendAsync(new byte[25_000_000], Cancellation).AsTask();

        Assert.Equal("HTTP/1.1 504", await ReceiveStatusAsync(client));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Slow_upload_triggers_no_timeout(bool usesHttp2)
    {
        await ServeAsync(new UpstreamRule { ReadTimeout = Generous, SendTimeout = Generous }, Backend, usesHttp2);
        using var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await SendAsync(client, "POST / HTTP/1.1\r\nHost: a\r\nx-action: later\r\nContent-Length: 2\r\n\r\na");

        await Task.Delay(Generous + TimeSpan.FromSeconds(1), TimeProvider.System, Cancellation);
        await SendAsync(client, "b");

        Assert.Equal("HTTP/1.1 200", await ReceiveStatusAsync(client));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Idle_WebSocket_is_closed(bool usesHttp2)
    {
        await ServeAsync(new UpstreamRule { ReadTimeout = Generous }, Backend, usesHttp2);
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Cancellation);
        await socket.SendAsync(new byte[1], WebSocketMessageType.Binary, true, Cancellation);
        Assert.Equal(1, (await socket.ReceiveAsync(new byte[1], Cancellation)).Count);

        await Assert.ThrowsAsync<WebSocketException>(() => socket.ReceiveAsync(new byte[1], Cancellation));

        await WaitForCauseAsync("ReadTimeout");
    }

    [Fact]
    public async Task Timeouts_count_neither_the_whole_response_nor_a_slow_client()
    {
        var time = new ManualTime();
        var settings = new UpstreamRule { ReadTimeout = Generous, SendTimeout = Generous * 100 };
        using var timer = new TransferTimer(settings, () => { }, time);
        for (var i = 0; i < 10; i++)
        {
            var read = new TaskCompletionSource<int>();
            var measured = timer.MeasureReadAsync(new ValueTask<int>(read.Task));
            time.Advance(Generous * 0.9);
            read.SetResult(1);
            await measured;
        }

        // The client does not accept the last data, and the blocked endpoint does not accept the upload.
        _ = timer.MeasureWriteAsync(new ValueTask(new TaskCompletionSource().Task)).AsTask();
        time.Advance(Generous * 1_000);
        timer.Resume();
        time.Advance(Generous * 99);
        Assert.Null(timer.Failure);

        time.Advance(Generous * 2);
        Assert.Equal("SendTimeout", timer.Failure?.Cause);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Unanswered_SYN_causes_504(bool usesHttp2)
    {
        using var listener = CreateSilentListener();
        await ServeAsync(new UpstreamRule { ConnectTimeout = Short }, $"{listener.LocalEndPoint}", usesHttp2);

        using var response = await GetAsync("/");

        Assert.Equal(HttpStatusCode.GatewayTimeout, response.StatusCode);
        await WaitForCauseAsync("ConnectTimeout");
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(250, true)]
    public async Task Tiny_connect_timeout_does_not_eject_the_endpoint_for_other_routes(int millis, bool isEjected)
    {
        using var listener = CreateSilentListener();
        var endpoint = new BackendEndpoint($"{listener.LocalEndPoint}", EndpointPool.Empty, TimeProvider.System);

        await Assert.ThrowsAsync<UpstreamException>(() =>
            EndpointConnector.ConnectAsync(endpoint, true, Cancellation, TimeSpan.FromMilliseconds(millis)));

        Assert.Equal(isEjected, endpoint.LastConnectFailure is not null);
    }

    [Fact]
    public async Task Connect_timeout_applies_to_a_TCP_route()
    {
        using var silent = CreateSilentListener();
        var settings = new UpstreamRule { ConnectTimeout = TimeSpan.FromMilliseconds(1) };
        var rule = new StreamRule("a/www", [""], [new WeightedBackend("pod", 1, [])])
        {
            Policies = AddPolicy(new ProxyPolicy { Upstream = settings }),
        };
        var listener = new GatewayListener("tcp", "", []) { Streams = [rule] };
        var port = new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Tcp);
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [$"{silent.LocalEndPoint}"] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot([port], endpoints) { Policies = Policies });

        Assert.True(await Record.ExceptionAsync(() => SendRawAsync("")) is null or IOException);

        var failure = Assert.Single(Statistics.Failures.GetRecent(["TCPRoute/a/www"]).Failures!);
        Assert.Equal("ConnectTimeout", failure.Cause);
        // The default timeout would have ejected the endpoint.
        Assert.Null(Proxy.GetSnapshot().GetEndpoints("pod").Endpoints[0].LastConnectFailure);
    }

    private static Socket CreateSilentListener()
    {
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        PacketFilter.DropAll(listener);
        return listener;
    }

    private static async Task SendAsync(Socket client, string text) =>
        await client.SendAsync(Encoding.ASCII.GetBytes(text), Cancellation);

    private static async Task<string> ReceiveStatusAsync(Socket client)
    {
        await using var stream = new NetworkStream(client);
        var status = new byte["HTTP/1.1 200".Length];
        await stream.ReadExactlyAsync(status, Cancellation);
        return Encoding.ASCII.GetString(status);
    }

    private Task ServeAsync(UpstreamRule settings, TestBackend backend, bool usesHttp2) =>
        ServeAsync(settings, usesHttp2 ? backend.Http2Endpoint : backend.Endpoint, usesHttp2);

    private Task ServeAsync(UpstreamRule settings, string endpoint, bool usesHttp2)
    {
        var rule = CreateRule() with { Backends = [new WeightedBackend("pod", 1, [], usesHttp2)], Policies = ["a/p"] };
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint] };
        Policies["a/p"] = new ProxyPolicy { Upstream = settings };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot([CreatePort(rule)], endpoints) { Policies = Policies });
    }

    private Task<bool> WaitForCauseAsync(string cause) => Eventually.WaitUntilAsync(
        $"the route reports {cause}", TimeSpan.FromMinutes(1),
        _ => Task.FromResult(
            Statistics.Failures.GetRecent(["HTTPRoute/a/www"]).Failures!.Any(failure => failure.Cause == cause)),
        Cancellation);
}
