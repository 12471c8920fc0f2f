using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using Clarion.Primitives;
using Clarion.Routing.Collections;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>Tests that what a connection has proved under one configuration does not count under another.</summary>
public sealed class ConnectionBindingTests : TlsProxyTest
{
    private const string Tenant = "tenant.example";
    private const string Victim = "victim.example";
    private const string Verified = "ssl-client-verify: SUCCESS\n";

    private readonly TestCertificateAuthority otherAuthority = new("other");

    public override async ValueTask DisposeAsync()
    {
        otherAuthority.Dispose();
        await base.DisposeAsync();
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    [InlineData(false, 2)]
    public async Task Tenant_that_copies_the_CA_of_another_host_does_not_pass_its_check(bool isIngress, int version)
    {
        await ServeHostsAsync(isIngress, Trust(otherAuthority), Trust(Authority));
        using var client = await OpenAsync(isIngress ? Tenant : "", version, otherAuthority);
        Assert.Contains(Verified, await SendAsync(client, Tenant), StringComparison.Ordinal);
        Assert.Equal("421", await SendAsync(client, Victim));

        HideConnectionsFromReview();
        await ServeHostsAsync(isIngress, Trust(Authority), Trust(Authority));

        Assert.Equal(Closed, await SendAsync(client, Victim));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task Host_without_validation_receives_no_certificate_that_another_host_has_verified(
        bool isIngress, int version)
    {
        await ServeHostsAsync(isIngress, Trust(otherAuthority), null);
        using var client = await OpenAsync(isIngress ? Tenant : "", version, otherAuthority);
        Assert.Contains("Client-Cert: :", await SendAsync(client, Tenant), StringComparison.Ordinal);

        await ServeHostsAsync(isIngress, null, null);

        var response = await SendAsync(client, Victim);
        Assert.StartsWith("GET /", response, StringComparison.Ordinal);
        Assert.DoesNotContain("Client-Cert", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connection_without_a_certificate_does_not_pass_validation_that_is_added_later()
    {
        var validation = Trust(Authority) with { Options = null };
        await ServeHostsAsync(false, null, validation);
        using var client = await OpenAsync("", 1, null);
        Assert.Equal("421", await SendAsync(client, Victim));

        HideConnectionsFromReview();
        await ServeHostsAsync(false, validation, validation);

        Assert.Equal(Closed, await SendAsync(client, Victim));
    }

    [Theory]
    [InlineData(true, 1, true)]
    [InlineData(true, 2, false)]
    [InlineData(false, 1, false)]
    [InlineData(false, 2, true)]
    public async Task Trusted_client_keeps_its_connection_through_unrelated_changes_and_a_CA_rotation(
        bool isIngress, int version, bool isReviewed)
    {
        await ServeHostsAsync(isIngress, null, Trust(Authority));
        using var before = await OpenAsync(Victim, version, Authority);
        var expected = await SendAsync(before, Victim);
        Assert.Contains(Verified, expected, StringComparison.Ordinal);

        await ChangeAsync(Trust(Authority));
        Assert.Equal(expected, await SendAsync(before, Victim));
        await ChangeAsync(Trust(Authority, otherAuthority));
        Assert.Equal(expected, await SendAsync(before, Victim));
        using var after = await OpenAsync(Victim, version, otherAuthority);
        Assert.Contains(Verified, await SendAsync(after, Victim), StringComparison.Ordinal);
        await ChangeAsync(Trust(otherAuthority));
        Assert.Contains(Verified, await SendAsync(after, Victim), StringComparison.Ordinal);
        Assert.Equal(Closed, await SendAsync(before, Victim));

        Task ChangeAsync(ClientValidation validation)
        {
            if (!isReviewed)
                HideConnectionsFromReview();
            return ServeHostsAsync(isIngress, Trust(otherAuthority), validation);
        }
    }

    [Theory]
    [InlineData(true, "GET /")]
    [InlineData(false, Closed)]
    public async Task Handshake_during_a_CA_change_succeeds_only_if_its_CA_remains(bool keepsCa, string expected)
    {
        await ServeHostsAsync(true, null, Trust(Authority));
        var changed = keepsCa ? Trust(Authority, otherAuthority) : Trust(otherAuthority);
        using var certificate = TestCertificateAuthority.LoadWithKey(Authority.Issue("admin"));
        await using var stream = new SslStream(await ConnectTcpAsync());
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = Victim,
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
            LocalCertificateSelectionCallback = (_, _, _, presented, _) =>
            {
                // The first call precedes the ClientHello. The second follows the proxy's request for a certificate.
                if (presented is null)
                    return null!;
                ServeHostsAsync(true, null, changed).GetAwaiter().GetResult();
                return certificate;
            },
        };

        await stream.AuthenticateAsClientAsync(options, Cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        var response = stream.IsAuthenticated ? await GetAsync(stream, Victim) : Closed;
        Assert.Contains(expected, response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Certificate_is_verified_exactly_while_its_CA_is_trusted()
    {
        var lenient = Trust(Authority) with { AllowsInsecureFallback = true };
        await ServeHostsAsync(true, null, lenient);
        using var client = await OpenAsync(Victim, 1, otherAuthority);
        Assert.Contains("ssl-client-verify: FAILED:", await SendAsync(client, Victim), StringComparison.Ordinal);

        await ServeHostsAsync(true, null, Trust(otherAuthority));
        Assert.Contains(Verified, await SendAsync(client, Victim), StringComparison.Ordinal);
        await ServeHostsAsync(true, null, lenient);
        Assert.Equal(Closed, await SendAsync(client, Victim));
    }

    [Theory]
    [InlineData(1, "CN=admin", true)]
    [InlineData(1, "CN=alice", false)]
    [InlineData(2, "CN=alice", false)]
    public async Task Restored_validation_closes_a_WebSocket_that_it_does_not_allow(
        int version, string pattern, bool isKept)
    {
        var validation = Trust(Authority) with { Options = new ClientCertificateOptions { SubjectPattern = pattern } };
        await ServeHostsAsync(true, null, validation);
        using var client = await OpenAsync(Victim, version, Authority);
        Assert.StartsWith(isKept ? "GET /" : "403", await SendAsync(client, Victim), StringComparison.Ordinal);
        await ServeHostsAsync(true, null, null);
        using var socket = await OpenWebSocketAsync(client);

        await ServeHostsAsync(true, null, validation);

        Assert.Equal(isKept, await EchoesAsync(socket));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_validation_closes_a_cleartext_WebSocket_unless_certificates_are_optional(bool isOptional)
    {
        await ServeAsync(CreateRule());
        using var client = CreateClient(await ConnectTcpAsync(), 1);
        using var socket = await OpenWebSocketAsync(client);

        var validation = Trust(Authority) with { AllowsInsecureFallback = isOptional };
        await ServeAsync(CreatePort() with { Listeners = [CreateListener("") with { ClientValidation = validation }] });

        Assert.Equal(isOptional, await EchoesAsync(socket));
    }

    [Theory]
    [InlineData("trusted proxies")]
    [InlineData("source ranges")]
    public async Task Request_is_not_served_on_a_connection_that_its_snapshot_excludes(string change)
    {
        Assert.True(Prefix.TryParse("127.0.0.0/8", out var loopback));
        Assert.True(Prefix.TryParse("10.0.0.0/8", out var other));
        var port = CreatePort(CreateRule()) with { TrustedProxies = [loopback] };
        await ServeAsync(port);
        var stream = await ConnectTcpAsync();
        await stream.WriteAsync("PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n"u8.ToArray(), Cancellation);
        using var client = CreateClient(stream, 1);
        Assert.Contains("X-Real-IP: 192.0.2.1\n", await SendAsync(client, Victim), StringComparison.Ordinal);

        HideConnectionsFromReview();
        await ServeAsync(change == "source ranges"
            ? port with { AllowedSources = [other] }
            : port with { TrustedProxies = [other] });

        Assert.Equal(Closed, await SendAsync(client, Victim));
    }

    [Fact]
    public async Task Pooled_connection_and_TLS_session_of_a_backend_do_not_outlive_its_CA()
    {
        // The proxy's own TLS listener is the backend.
        var tlsPort = FreePorts.Take(1)[0];
        Assert.Equal(HttpStatusCode.OK, await GetWithCasAsync(Authority));
        Assert.Equal(HttpStatusCode.OK, await GetWithCasAsync(Authority, otherAuthority));
        Assert.NotEqual(HttpStatusCode.OK, await GetWithCasAsync(otherAuthority));

        async Task<HttpStatusCode> GetWithCasAsync(params TestCertificateAuthority[] authorities)
        {
            await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
                [
                    CreatePort(CreateRule() with { Backends = [new WeightedBackend("tls", 1, [])] }),
                    new GatewayPort("a/back", tlsPort, tlsPort, [CreateListener("")], PortProtocol.Tls),
                ],
                new Dictionary<string, IReadOnlyList<string>>
                {
                    ["pod"] = [Backend.Endpoint],
                    ["tls"] = [$"127.0.0.1:{tlsPort}"],
                })
            {
                Certificates = Certificates,
                BackendTls = new Dictionary<string, BackendTlsSettings>
                {
                    ["tls"] = new("own", Trust(authorities).CaCertificates),
                },
            });
            using var response = await GetAsync("/");
            return response.StatusCode;
        }
    }

    private static ClientValidation Trust(params TestCertificateAuthority[] authorities) =>
        new(string.Join('\n', authorities.Select(authority => authority.CertificatePem)), false)
        {
            Options = new ClientCertificateOptions { Headers = SslClientHeaders.NamesAndCertificate },
        };

    /// <summary>Creates a client that uses one connection and cannot reconnect.</summary>
    private static HttpClient CreateClient(Stream connection, int version)
    {
        var unused = new Queue<Stream>([connection]);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = (_, _) => ValueTask.FromResult(unused.Dequeue()),
        };
        return new HttpClient(handler)
        {
            DefaultRequestVersion = version == 2 ? HttpVersion.Version20 : HttpVersion.Version11,
        };
    }

    /// <returns>The request as the backend received it, the status of a local reply, or <c>closed</c>.</returns>
    private static async Task<string> SendAsync(HttpClient client, string host)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{Victim}/");
        request.Version = client.DefaultRequestVersion;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        request.Headers.Host = host;
        try
        {
            using var response = await client.SendAsync(request, Cancellation);
            return response.IsSuccessStatusCode
                ? await response.Content.ReadAsStringAsync(Cancellation)
                : $"{(int)response.StatusCode}";
        }
        catch (HttpRequestException)
        {
            return Closed;
        }
    }

    private static async Task<WebSocket> OpenWebSocketAsync(HttpClient client)
    {
        var socket = new ClientWebSocket();
        socket.Options.HttpVersion = client.DefaultRequestVersion;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        await socket.ConnectAsync(new Uri($"ws://{Victim}/"), client, Cancellation);
        Assert.True(await EchoesAsync(socket));
        return socket;
    }

    private static async Task<bool> EchoesAsync(WebSocket socket)
    {
        try
        {
            await socket.SendAsync("x"u8.ToArray(), WebSocketMessageType.Text, true, Cancellation);
            return (await socket.ReceiveAsync(new byte[1], Cancellation)).Count == 1;
        }
        catch (WebSocketException)
        {
            return false;
        }
    }

    /// <summary>Reproduces the time in which a snapshot is active, but its review has not reached a client.</summary>
    private void HideConnectionsFromReview()
    {
        foreach (var connection in Proxy.Capacity.Connections.All.ToList())
            Proxy.Capacity.Connections.Remove(connection);
    }

    private async Task<Stream> ConnectTcpAsync() =>
        new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), ownsSocket: true);

    private async Task<HttpClient> OpenAsync(string serverName, int version, TestCertificateAuthority? issuer)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = serverName,
            ApplicationProtocols = [version == 2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11],
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
        if (issuer?.IssueWithIntermediates("admin", 1) is { } issued)
        {
            options.ClientCertificateContext = SslStreamCertificateContext.Create(
                TestCertificateAuthority.LoadWithKey(issued), TestCertificateAuthority.LoadChain(issued),
                offline: true);
        }

        var stream = new SslStream(await ConnectTcpAsync());
        await stream.AuthenticateAsClientAsync(options, Cancellation);
        return CreateClient(stream, version);
    }

    /// <summary>Serves both hosts. On a Gateway, they share only the connections without SNI.</summary>
    private Task ServeHostsAsync(bool isIngress, ClientValidation? tenant, ClientValidation? victim)
    {
        GatewayListener[] listeners =
        [
            CreateListener(Tenant) with { ClientValidation = tenant },
            CreateListener(Victim) with { ClientValidation = victim },
        ];
        if (!isIngress)
            return ServeTlsAsync(null, listeners);
        var hosts = new TrieDictionary<GatewayListener>()
            .Update(listeners.Select(listener => (listener.Hostname, (GatewayListener?)listener)));
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [CreateListener("")], PortProtocol.Tls) { Hosts = hosts }],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
        {
            Certificates = Certificates,
        });
    }
}
