using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Authentication;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Integration.TestBackend;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>
/// Tests that stricter access rules close the open connections that no longer qualify, and no other connections. The
/// client at <see cref="Kept"/> keeps its access in every test, and the client at <see cref="Revoked"/> loses it.
/// </summary>
public sealed class AccessRevocationTests : ProxyTest
{
    private const string Kept = "127.0.0.2";
    private const string Revoked = "127.0.0.3";
    private const string Request = "HEAD / HTTP/1.1\r\nHost: a.example\r\n\r\n";

    private static readonly Prefix[] KeptRange = ParseRanges($"{Kept}/32");

    private static readonly Prefix[] BothRange = ParseRanges("127.0.0.0/24");

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(30);

    private readonly TestCertificateAuthority authority = new();
    private readonly Socket udpBackend = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly TlsCertificate siteCertificate;

    public AccessRevocationTests()
    {
        siteCertificate = authority.Issue("a.example");
        udpBackend.Bind(new IPEndPoint(IPAddress.Loopback, 0));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        authority.Dispose();
        udpBackend.Dispose();
    }

    [Fact]
    public async Task Source_ranges_of_the_Gateway_close_an_idle_connection()
    {
        await ApplyAsync(CreatePort(CreateRule()));
        await using var kept = await ConnectAsync(Kept);
        await using var revoked = await ConnectAsync(Revoked);
        Assert.True(await IsServedAsync(kept) && await IsServedAsync(revoked));
        await ApplyAsync(CreatePort(CreateRule()) with { AllowedSources = KeptRange });
        await AssertClosedAsync(revoked);
        Assert.True(await IsServedAsync(kept));
        Assert.Equal(1, Statistics.Errors["access_revoked"]);
    }

    [Theory]
    [InlineData(1, "Gateway")]
    [InlineData(2, "Gateway")]
    [InlineData(1, "route")]
    [InlineData(2, "route")]
    public async Task Source_ranges_close_a_WebSocket(int httpVersion, string level)
    {
        await ApplyAsync(CreatePort(CreateRule()));
        using var kept = await OpenWebSocketAsync(Kept, httpVersion);
        using var revoked = await OpenWebSocketAsync(Revoked, httpVersion);
        await ApplyAsync(level == "route"
            ? CreatePort(CreateRule() with { Policies = AllowOnly(KeptRange) })
            : CreatePort(CreateRule()) with { AllowedSources = KeptRange });
        Assert.False(await EchoesAsync(revoked));
        Assert.True(await EchoesAsync(kept));
    }

    [Theory]
    [InlineData("listener")]
    [InlineData("rule")]
    [InlineData("backend")]
    public async Task New_authorization_server_closes_only_the_WebSockets_that_it_has_not_allowed(string level)
    {
        await ApplyAsync(CreatePort(CreateRule()));
        using var revoked = await OpenWebSocketAsync(Revoked, 2);
        await ApplyAsync(CreateProtectedPort());
        using var kept = await OpenWebSocketAsync(Kept, 2);
        await ApplyAsync(CreateProtectedPort());
        Assert.False(await EchoesAsync(revoked));
        Assert.True(await EchoesAsync(kept));

        GatewayPort CreateProtectedPort()
        {
            AuthServer[] servers = [new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference("pod")))];
            var rule = CreateRule() with
            {
                AuthServers = level == "rule" ? servers : null,
                Backends = [new WeightedBackend("pod", 1, []) { AuthServers = level == "backend" ? servers : null }],
            };
            var listener = new GatewayListener("http", "", [rule])
            {
                AuthServers = level == "listener" ? servers : null,
            };
            return CreatePort() with { Listeners = [listener] };
        }
    }

    [Fact]
    public async Task Removed_route_keeps_a_WebSocket_and_removed_listener_closes_it()
    {
        await ApplyAsync(CreatePort(CreateRule()));
        using var socket = await OpenWebSocketAsync(Revoked, 1);
        await ApplyAsync(CreatePort());
        Assert.True(await EchoesAsync(socket));
        await ApplyAsync(CreatePort() with { Listeners = [new GatewayListener("other", "b.example", [])] });
        Assert.False(await EchoesAsync(socket));
    }

    [Theory]
    [InlineData("next rule moves up", true)]
    [InlineData("first rule remains", true)]
    [InlineData("unrelated rule takes its place", true)]
    [InlineData("edited rule needs authorization", false)]
    [InlineData("route gets source ranges", false)]
    [InlineData("route needs authorization", false)]
    [InlineData("open route replaces it", true)]
    [InlineData("restricted route replaces it", false)]
    [InlineData("route with authorization replaces it", false)]
    public async Task WebSocket_of_a_removed_rule_is_checked_only_against_its_route_and_its_replacement(
        string change, bool isKept)
    {
        var server = new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference("pod")));
        var open = CreatePathRule("/chat");
        var guarded = CreatePathRule("/") with { AuthServers = [server] };
        await ApplyRulesAsync(change == "first rule remains" ? [guarded, open] : [open, guarded]);
        using var socket = await OpenWebSocketAsync(Revoked, 1, path: "/chat/room");
        await ApplyRulesAsync(change switch
        {
            "unrelated rule takes its place" => [CreatePathRule("/ch") with { AuthServers = [server] }, guarded],
            "edited rule needs authorization" =>
                [CreatePathRule("/new"), CreatePathRule("/chat/room") with { AuthServers = [server] }],
            "route gets source ranges" => [guarded with { Policies = AllowOnly(KeptRange) }],
            "route needs authorization" =>
                [guarded with { Policies = AddPolicy(new ProxyPolicy { ExternalAuth = server }) }],
            "open route replaces it" => [open with { Route = "a/new" }],
            "restricted route replaces it" => [open with { Route = "a/new", Policies = AllowOnly(KeptRange) }],
            "route with authorization replaces it" => [guarded with { Route = "a/new" }],
            _ => [guarded],
        });
        Assert.Equal(isKept, await EchoesAsync(socket));

        static HttpRule CreatePathRule(string prefix) =>
            CreateRule() with { Matches = [new HttpRouteMatch(new HttpPathMatch("PathPrefix", prefix))] };

        Task ApplyRulesAsync(HttpRule[] rules) =>
            ApplyAsync(CreatePort([.. rules.Select((rule, index) => rule with { Index = index })]));
    }

    [Fact]
    public async Task WebSocket_of_a_removed_route_is_not_checked_against_a_route_that_existed_before()
    {
        var chat = CreateRule() with { Matches = [new HttpRouteMatch(new HttpPathMatch("PathPrefix", "/chat"))] };
        var catchAll = CreateRule() with { Route = "b/admin", Policies = AllowOnly(KeptRange) };
        await ApplyAsync(CreatePort(chat, catchAll));
        using var socket = await OpenWebSocketAsync(Revoked, 1, path: "/chat/room");

        await ApplyAsync(CreatePort(catchAll));

        Assert.True(await EchoesAsync(socket));
    }

    [Fact]
    public async Task Guard_of_an_unreadable_rule_closes_a_WebSocket()
    {
        await ApplyAsync(CreatePort(CreateRule()));
        using var socket = await OpenWebSocketAsync(Revoked, 1);

        await ApplyAsync(CreatePort(CreateRule() with { Policies = [PartGuard.Policy], Backends = [] }));

        Assert.False(await EchoesAsync(socket));
    }

    [Theory]
    [InlineData(PortProtocol.Tcp)]
    [InlineData(PortProtocol.Udp)]
    public async Task Stream_of_a_removed_route_is_checked_against_the_route_that_replaces_it(PortProtocol protocol)
    {
        using var backend = new TcpBackend("!");
        var endpoint = protocol == PortProtocol.Tcp ? backend.Endpoint : $"{udpBackend.LocalEndPoint}";
        await ApplyAsync(CreateStreamPort(protocol, null), endpoint);
        using var client = protocol == PortProtocol.Tcp
            ? await LoopbackClient.ConnectAsync(Revoked, Port)
            : new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        if (protocol == PortProtocol.Udp)
            await client.SendToAsync(new byte[1], new IPEndPoint(IPAddress.Loopback, Port), Cancellation);
        await (protocol == PortProtocol.Tcp ? client : udpBackend).ReceiveAsync(new byte[1], Cancellation);

        await ApplyAsync(CreateStreamPort(protocol, null, "a/open"), endpoint);
        Assert.DoesNotContain("access_revoked", Statistics.Errors.Keys);
        await ApplyAsync(CreateStreamPort(protocol, "route", "a/restricted"), endpoint);
        Assert.Equal(1, Statistics.Errors["access_revoked"]);
    }

    [Theory]
    [InlineData("a.example")]
    [InlineData("")]
    public async Task Missing_certificate_keeps_a_connection_unless_client_validation_is_added(string serverName)
    {
        var port = CreateHttpsPort(null);
        await ApplyAsync(port);
        await using var connection = await ConnectTlsAsync(null, serverName: serverName);
        Assert.True(await IsServedAsync(connection));
        var listener = port.Listeners[0] with { Certificates = null };
        await ApplyAsync(port with { Listeners = [listener] });
        Assert.DoesNotContain("access_revoked", Statistics.Errors.Keys);
        Assert.True(await IsServedAsync(connection));

        var validation = new ClientValidation(authority.CertificatePem, false);
        await ApplyAsync(port with { Listeners = [listener with { ClientValidation = validation }] });
        await AssertClosedAsync(connection);
    }

    [Theory]
    [InlineData("a.example")]
    [InlineData("")]
    public async Task Guard_closes_the_HTTPS_connections_of_a_rejected_listener(string serverName)
    {
        var port = CreateHttpsPort(new ClientValidation(authority.CertificatePem, false));
        await ApplyAsync(port);
        await using var connection = await ConnectTlsAsync(authority.Issue("client"), serverName: serverName);
        Assert.True(await IsServedAsync(connection));
        await ApplyAsync(port with { Listeners = [new GatewayListener("https", "", []) { IsGuard = true }] });
        Assert.Equal(1, Statistics.Errors.GetValueOrDefault("access_revoked"));
        await AssertClosedAsync(connection);
    }

    [Fact]
    public async Task Guard_closes_the_WebSockets_of_a_rejected_listener()
    {
        await ApplyAsync(CreatePort(CreateRule()));
        using var socket = await OpenWebSocketAsync(Revoked, 1);
        await ApplyAsync(CreatePort() with { Listeners = [new GatewayListener("http", "", []) { IsGuard = true }] });
        Assert.False(await EchoesAsync(socket));
    }

    [Fact]
    public async Task Source_ranges_of_the_Gateway_reject_a_new_connection_to_the_proxy_port()
    {
        await ApplyAsync(CreatePort(CreateRule()) with { AllowedSources = KeptRange });
        await using var revoked = new NetworkStream(await LoopbackClient.ConnectAsync(Revoked, Port), ownsSocket: true);
        await revoked.WriteAsync(Encoding.ASCII.GetBytes(Request), Cancellation);
        await AssertClosedAsync(revoked);
    }

    [Fact]
    public async Task Source_ranges_that_arrive_during_authorization_reject_the_request()
    {
        var queried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await TestBackend.StartAsync(_ =>
        {
            queried.TrySetResult();
            return changed.Task;
        });
        var listener = new GatewayListener("http", "", [CreateRule()])
        {
            AuthServers = [new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference("pod")))],
        };
        await ApplyAsync(CreatePort() with { Listeners = [listener] }, backend.Endpoint);
        var response = GetAsync("/");
        await queried.Task.WaitAsync(CloseTimeout, Cancellation);
        var restricted = listener with { Rules = [CreateRule() with { Policies = AllowOnly(KeptRange) }] };
        await ApplyAsync(CreatePort() with { Listeners = [restricted] }, backend.Endpoint);
        changed.SetResult();
        Assert.Equal(HttpStatusCode.Forbidden, (await response).StatusCode);
    }

    [Fact]
    public async Task Proxy_that_is_no_longer_trusted_loses_the_connections_and_requests_of_its_clients()
    {
        await ApplyAsync(CreatePort(CreateRule()) with { TrustedProxies = BothRange });
        await using var kept = await ConnectAsync(Kept, "PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n");
        await using var revoked = await ConnectAsync(Revoked, "PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n");
        await using var direct = await ConnectAsync(Revoked);
        Assert.True(await IsServedAsync(kept) && await IsServedAsync(revoked) && await IsServedAsync(direct));
        using var forwarded = await OpenWebSocketAsync(Revoked, 1, forwardedFor: "192.0.2.1");
        await ApplyAsync(CreatePort(CreateRule()) with { TrustedProxies = KeptRange });
        await AssertClosedAsync(revoked);
        Assert.False(await EchoesAsync(forwarded));
        Assert.True(await IsServedAsync(kept) && await IsServedAsync(direct));
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task New_client_certificate_validation_closes_a_connection_and_prevents_its_resumption(
        SslProtocols protocol)
    {
        await ApplyAsync(CreateHttpsPort(null));
        await using var revoked = await ConnectTlsAsync(null, protocol);
        Assert.True(await IsServedAsync(revoked));
        await ApplyAsync(CreateHttpsPort(new ClientValidation(authority.CertificatePem, false)));
        await AssertClosedAsync(revoked);

        // The client offers the session of its first connection.
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await using var resumed = await ConnectTlsAsync(null, protocol);
            Assert.True(await IsServedAsync(resumed));
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stricter_validation_closes_only_the_connections_whose_certificate_is_not_trusted(bool hadFallback)
    {
        using var otherAuthority = new TestCertificateAuthority("other");
        var cas = hadFallback
            ? authority.CertificatePem
            : $"{authority.CertificatePem}\n{otherAuthority.CertificatePem}";
        await ApplyAsync(CreateHttpsPort(new ClientValidation(cas, hadFallback)));
        await using var kept = await ConnectTlsAsync(authority.Issue("client"));
        await using var revoked = await ConnectTlsAsync(otherAuthority.Issue("client"));
        Assert.True(await IsServedAsync(kept) && await IsServedAsync(revoked));
        await ApplyAsync(CreateHttpsPort(new ClientValidation(authority.CertificatePem, false)));
        await AssertClosedAsync(revoked);
        Assert.True(await IsServedAsync(kept));
    }

    [Theory]
    [InlineData(PortProtocol.Tcp, "Gateway")]
    [InlineData(PortProtocol.Tcp, "route")]
    [InlineData(PortProtocol.Tls, "route")]
    public async Task Source_ranges_and_a_removed_port_close_a_relayed_connection(PortProtocol protocol, string level)
    {
        using var certificate = TestCertificateAuthority.LoadWithKey(siteCertificate);
        using var backend = new TcpBackend("!", protocol == PortProtocol.Tls ? certificate : null);
        await ApplyAsync(CreateStreamPort(protocol, null), backend.Endpoint);
        await using var kept = await OpenAsync(Kept);
        await using var revoked = await OpenAsync(Revoked);
        await ApplyAsync(CreateStreamPort(protocol, level), backend.Endpoint);
        await AssertClosedAsync(revoked);
        Assert.Equal(1, Statistics.Errors["access_revoked"]);
        await Proxy.ApplySnapshotAsync(RoutingSnapshot.Empty);
        await AssertClosedAsync(kept);
        Assert.Equal(2, Statistics.Errors["access_revoked"]);

        async Task<Stream> OpenAsync(string source)
        {
            var stream = protocol == PortProtocol.Tls
                ? await ConnectTlsAsync(null, source: source)
                : await ConnectAsync(source);
            await stream.ReadExactlyAsync(new byte[1], Cancellation);
            return stream;
        }
    }

    [Theory]
    [InlineData("Gateway")]
    [InlineData("route")]
    public async Task Source_ranges_end_a_UDP_session_in_both_directions(string level)
    {
        await ApplyAsync(CreateStreamPort(PortProtocol.Udp, null), $"{udpBackend.LocalEndPoint}");
        using var kept = new UdpClient(new IPEndPoint(IPAddress.Parse(Kept), 0));
        using var revoked = new UdpClient(new IPEndPoint(IPAddress.Parse(Revoked), 0));
        var proxy = new IPEndPoint(IPAddress.Loopback, Port);
        var buffer = new byte[1];
        await revoked.SendAsync("r"u8.ToArray(), proxy, Cancellation);
        var revokedSession = (await udpBackend.ReceiveFromAsync(buffer, proxy, Cancellation)).RemoteEndPoint;
        await kept.SendAsync("k"u8.ToArray(), proxy, Cancellation);
        var keptSession = (await udpBackend.ReceiveFromAsync(buffer, proxy, Cancellation)).RemoteEndPoint;

        await ApplyAsync(CreateStreamPort(PortProtocol.Udp, level), $"{udpBackend.LocalEndPoint}");
        await udpBackend.SendToAsync(buffer, revokedSession, Cancellation);
        await revoked.SendAsync("r"u8.ToArray(), proxy, Cancellation);
        await kept.SendAsync("k"u8.ToArray(), proxy, Cancellation);
        Assert.Equal(keptSession, (await udpBackend.ReceiveFromAsync(buffer, proxy, Cancellation)).RemoteEndPoint);
        await udpBackend.SendToAsync(buffer, keptSession, Cancellation);
        await kept.ReceiveAsync(Cancellation);
        Assert.Equal(0, revoked.Available);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Forwarded_WebSocket_is_closed_only_if_the_client_IP_header_changes(bool changesHeader)
    {
        var port = CreatePort(CreateRule()) with { TrustedProxies = BothRange };
        await ApplyAsync(port);
        using var direct = await OpenWebSocketAsync(Kept, 1);
        using var forwarded = await OpenWebSocketAsync(Kept, 1, forwardedFor: "192.0.2.1");
        await ApplyAsync(
            changesHeader ? port with { ClientIPHeader = "X-Real-IP" } : port with { TrustedProxies = KeptRange });
        Assert.Equal(!changesHeader, await EchoesAsync(forwarded));
        Assert.True(await EchoesAsync(direct));
    }

    [Theory]
    [InlineData("Exact", "/chat/room", false)]
    [InlineData("Exact", "/chat", true)]
    [InlineData("PathPrefix", "/chat/", false)]
    [InlineData("RegularExpression", "/chat/.*", false)]
    public async Task Policy_of_an_edited_rule_closes_a_WebSocket_whose_path_it_can_match(
        string type, string path, bool isKept)
    {
        var other = CreateRule() with { Matches = [new HttpRouteMatch(new HttpPathMatch("Exact", "/other"))] };
        await ApplyAsync(CreatePort(other, CreateRule()));
        using var socket = await OpenWebSocketAsync(Revoked, 1, path: "/chat/room");
        var edited = CreateRule() with { Matches = [new HttpRouteMatch(new HttpPathMatch(type, path))] };
        await ApplyAsync(CreatePort(other, edited with { Policies = AllowOnly(KeptRange) }));
        Assert.Equal(isKept, await EchoesAsync(socket));
    }

    [Fact]
    public async Task Client_validation_of_a_listener_closes_a_cleartext_WebSocket()
    {
        var port = CreatePort(CreateRule());
        await ApplyAsync(port);
        using var socket = await OpenWebSocketAsync(Revoked, 1);
        var validation = new ClientValidation(authority.CertificatePem, false);
        await ApplyAsync(port with { Listeners = [port.Listeners[0] with { ClientValidation = validation }] });
        Assert.False(await EchoesAsync(socket));
    }

    [Fact]
    public async Task Source_ranges_close_a_relayed_connection_by_the_client_in_its_PROXY_header()
    {
        using var backend = new TcpBackend("!");
        var port = CreateStreamPort(PortProtocol.Tcp, null) with { TrustedProxies = KeptRange };
        await ApplyAsync(port with { Policies = AllowOnly(BothRange) }, backend.Endpoint);
        await using var revoked = await ConnectAsync(Kept, $"PROXY TCP4 {Revoked} 192.0.2.2 1 2\r\n");
        await revoked.ReadExactlyAsync(new byte[1], Cancellation);
        await ApplyAsync(port with { Policies = AllowOnly(KeptRange) }, backend.Endpoint);
        Assert.Equal(1, Statistics.Errors["access_revoked"]);
        await AssertClosedAsync(revoked);
    }

    private static Prefix[] ParseRanges(string text) => Prefix.TryParse(text, out var range) ? [range] : [];

    private static async Task AssertClosedAsync(Stream connection)
    {
        try
        {
            Assert.Equal(0, await connection.ReadAsync(new byte[1], Cancellation).AsTask()
                .WaitAsync(CloseTimeout, Cancellation));
        }
        catch (IOException)
        {
            // The proxy reset the connection.
        }
    }

    private static async Task<bool> IsServedAsync(Stream connection)
    {
        await connection.WriteAsync(Encoding.ASCII.GetBytes(Request), Cancellation);
        using var reader = new StreamReader(connection, leaveOpen: true);
        var statusLine = await reader.ReadLineAsync(Cancellation);
        var line = statusLine;
        while (!string.IsNullOrEmpty(line))
            line = await reader.ReadLineAsync(Cancellation);
        return statusLine == "HTTP/1.1 200 OK";
    }

    private GatewayPort CreateHttpsPort(ClientValidation? validation) => new(
        "a/front", Port, Port,
        [new GatewayListener("https", "", [CreateRule()], ["site"]) { ClientValidation = validation }],
        PortProtocol.Tls);

    /// <param name="restrictedLevel">The object that allows only <see cref="Kept"/>, or null.</param>
    private GatewayPort CreateStreamPort(PortProtocol protocol, string? restrictedLevel, string route = "a/stream")
    {
        var rule = new StreamRule(route, [""], [new WeightedBackend("pod", 1, [])])
        {
            Policies = restrictedLevel == "route" ? AllowOnly(KeptRange) : null,
        };
        var listener = new GatewayListener("stream", "", [])
        {
            Streams = [rule],
            IsPassthrough = protocol == PortProtocol.Tls,
        };
        return new GatewayPort("a/front", Port, Port, [listener], protocol)
        {
            AllowedSources = restrictedLevel == "Gateway" ? KeptRange : null,
        };
    }

    private Task ApplyAsync(GatewayPort port, string? endpoint = null) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [port], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint ?? Backend.Endpoint] })
    {
        Certificates = new Dictionary<string, TlsCertificate> { ["site"] = siteCertificate },
        Policies = Policies.ToDictionary(),
    });

    private async Task<Stream> ConnectAsync(string source, string proxyHeader = "")
    {
        var stream = new NetworkStream(await LoopbackClient.ConnectAsync(source, Port), ownsSocket: true);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(proxyHeader), Cancellation);
        return stream;
    }

    private async Task<Stream> ConnectTlsAsync(
        TlsCertificate? certificate, SslProtocols protocol = SslProtocols.None, string source = Kept,
        string serverName = "a.example")
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = serverName,
            EnabledSslProtocols = protocol,
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
            ClientCertificates = certificate is null ? null : [TestCertificateAuthority.LoadWithKey(certificate)],
        };
        var stream = new SslStream(await ConnectAsync(source));
        await stream.AuthenticateAsClientAsync(options, Cancellation);
        return stream;
    }

    private async Task<WebSocket> OpenWebSocketAsync(
        string source, int httpVersion, string? forwardedFor = null, string path = "/")
    {
        var socket = new ClientWebSocket();
        socket.Options.HttpVersion = httpVersion == 2 ? HttpVersion.Version20 : HttpVersion.Version11;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        if (forwardedFor is not null)
            socket.Options.SetRequestHeader("X-Forwarded-For", forwardedFor);
        using var client = LoopbackClient.CreateHttpClient(source, Port);
        await socket.ConnectAsync(new Uri($"ws://a.example{path}"), client, Cancellation);
        Assert.True(await EchoesAsync(socket));
        return socket;
    }
}
