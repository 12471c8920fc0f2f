using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Streams;

/// <summary>Tests TCP, TLS and UDP routes. The proxy does not inspect their payload.</summary>
public sealed class StreamTests : ProxyTest
{
    private readonly TestCertificateAuthority certificates = new();

    [Fact]
    public async Task Half_closed_connection_still_delivers_the_response()
    {
        using var tcpBackend = new TcpBackend("pod ");
        await ServeAsync(
            PortProtocol.Tcp, tcpBackend.Endpoint,
            new GatewayListener("tcp", "", []) { Streams = [CreateStreamRule("tcp")] });
        var sent = new string('x', 1_000_000);
        Assert.Equal($"pod {sent}", await ExchangeAsync(await ConnectAsync(), sent));
    }

    [Fact]
    public async Task Backend_reset_reaches_the_client_as_a_reset()
    {
        using var tcpBackend = new TcpBackend("pod ");
        await ServeAsync(
            PortProtocol.Tcp, tcpBackend.Endpoint,
            new GatewayListener("tcp", "", []) { Streams = [CreateStreamRule("tcp")] });
        var exception =
            await Assert.ThrowsAnyAsync<IOException>(async () => await ExchangeAsync(await ConnectAsync(), "reset"));
        Assert.Equal(
            SocketError.ConnectionReset, Assert.IsType<SocketException>(exception.InnerException).SocketErrorCode);
    }

    [Theory]
    [InlineData("127.0.0.0/8", "pod hello")]
    [InlineData("10.0.0.0/8", "")]
    public async Task Connection_from_outside_the_source_ranges_is_closed(string range, string expected)
    {
        using var tcpBackend = new TcpBackend("pod ");
        Assert.True(Prefix.TryParse(range, out var source));
        await ServeAsync(
            PortProtocol.Tcp, tcpBackend.Endpoint,
            new GatewayListener(
                "tcp", "", []) { Streams = [CreateStreamRule("tcp") with { Policies = AllowOnly(source) }] });
        var received = "";
        await Record.ExceptionAsync(async () => received = await ExchangeAsync(await ConnectAsync(), "hello"));
        Assert.Equal(expected, received);
    }

    [Fact]
    public async Task Access_log_has_one_line_for_each_connection_and_none_for_an_unlogged_rule()
    {
        using var backend = new TcpBackend("pod ");
        var rule = CreateStreamRule("tcp");
        await ServeAsync(PortProtocol.Tcp, backend.Endpoint, CreateListener(rule with { IsUnlogged = true }));
        await ExchangeAsync(await ConnectAsync(), "unlogged");
        await ServeAsync(PortProtocol.Tcp, backend.Endpoint, CreateListener(rule));

        await ExchangeAsync(await ConnectAsync(), "hello");

        await AccessLog.AssertNextAsync(
            $"msg=Connection protocol=TCP host= client=127.0.0.1 route=a/stream backend=tcp pod={backend.Endpoint} "
            + "bytesIn=5 bytesOut=9 status= reason=");
        await ServeAsync(PortProtocol.Tcp, $"127.0.0.1:{FreePorts.Closed}", CreateListener(rule));
        await Record.ExceptionAsync(async () => await ExchangeAsync(await ConnectAsync(), "hello"));
        await AccessLog.AssertNextAsync("bytesOut=0 reason=PodFailed cause=ConnectionRefused");
        await ServeAsync(PortProtocol.Tcp, backend.Endpoint, CreateListener(rule with { Policies = AllowOnly() }));
        await Record.ExceptionAsync(async () => await ExchangeAsync(await ConnectAsync(), "hello"));
        await AccessLog.AssertNextAsync("route=a/stream pod= reason=SourceNotAllowed");

        static GatewayListener CreateListener(StreamRule rule) => new("tcp", "", []) { Streams = [rule] };
    }

    [Fact]
    public async Task Access_log_has_the_server_name_of_a_TLS_connection()
    {
        using var backend = new TcpBackend("pod ");
        await ServeAsync(
            PortProtocol.Tls, backend.Endpoint,
            new GatewayListener("end", "end.example", [], ["end.example"]) { Streams = [CreateStreamRule("tcp")] });
        await using var stream = new SslStream(await ConnectAsync());
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "end.example",
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        };
        await stream.AuthenticateAsClientAsync(options, Cancellation);

        await ExchangeAsync(stream, "hello");

        await AccessLog.AssertNextAsync("protocol=TLS host=end.example bytesIn=5 bytesOut=9 reason=");
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Failed_handshake_on_a_TLSRoute_is_counted()
    {
        using var backend = new TcpBackend("plain ");
        await ServeAsync(
            PortProtocol.Tls, backend.Endpoint,
            new GatewayListener("end", "end.example", [], ["end.example"]) { Streams = [CreateStreamRule("tcp")] });
        await using var stream = new SslStream(await ConnectAsync());
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "end.example",
            // The listener's certificate has no RSA key.
            CipherSuitesPolicy = new CipherSuitesPolicy([TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]),
        };
        await Assert.ThrowsAnyAsync<Exception>(() => stream.AuthenticateAsClientAsync(options, Cancellation));
        await Eventually.WaitUntilAsync(
            "the failure is counted", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(Statistics.Errors.ContainsKey("tls_handshake_failed")), Cancellation);
    }

    [Theory]
    [InlineData("pass.example", "secret hello", "CN=pass.example")]
    [InlineData("end.example", "plain hello", "CN=end.example")]
    [InlineData("www.example", "web", "CN=www.example")]
    [InlineData("unknown.example", null, null)]
    [InlineData("", null, null)]
    public async Task Tls_connections_on_one_port_are_routed_by_SNI(
        string host, string? expected, string? expectedSubject)
    {
        using var backendCertificate = TestCertificateAuthority.LoadWithKey(certificates.Issue("pass.example"));
        using var tlsBackend = new TcpBackend("secret ", backendCertificate);
        using var plaintextBackend = new TcpBackend("plain ");
        await ServeAsync(
            PortProtocol.Tls, plaintextBackend.Endpoint,
            new GatewayListener("pass", "pass.example", [])
            {
                Streams = [CreateStreamRule("secret")], IsPassthrough = true,
            },
            new GatewayListener("end", "end.example", [], ["end.example"]) { Streams = [CreateStreamRule("tcp")] },
            new GatewayListener("web", "www.example", [CreateRule()], ["www.example"]),
            tlsBackend.Endpoint);

        var stream = new SslStream(await ConnectAsync());
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host, RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        };
        if (expected is null)
        {
            // The proxy closes the connection instead of sending a TLS alert.
            Assert.IsNotType<System.Security.Authentication.AuthenticationException>(
                await Record.ExceptionAsync(() => stream.AuthenticateAsClientAsync(options, Cancellation)));
            return;
        }

        await stream.AuthenticateAsClientAsync(options, Cancellation);
        Assert.Equal(expectedSubject, stream.RemoteCertificate!.Subject);
        if (expected != "web")
        {
            Assert.Equal(expected, await ExchangeAsync(stream, "hello"));
            return;
        }

        await stream.WriteAsync("GET / HTTP/1.0\r\nHost: www.example\r\n\r\n"u8.ToArray(), Cancellation);
        using var reader = new StreamReader(stream);
        Assert.Contains(
            "X-Forwarded-Proto: https", await reader.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Datagrams_of_a_client_use_one_session_and_replies_are_returned()
    {
        using var udpBackend = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        udpBackend.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await ServeAsync(
            PortProtocol.Udp, $"{udpBackend.LocalEndPoint}", new GatewayListener("udp", "", [])
            {
                Streams =
                    [CreateStreamRule("tcp")
                        with { Policies = AllowOnly(Prefix.Create(IpAddress.From(IPAddress.Loopback), 8)) }],
            });
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        EndPoint? sessionSource = null;
        foreach (var length in new[] { 1, 1_400, 9_000, 60_000 })
        {
            var sent = new byte[length];
            new Random(length).NextBytes(sent);
            await client.SendAsync(sent, Cancellation);
            var received = new byte[65_000];
            var result = await udpBackend.ReceiveFromAsync(received, new IPEndPoint(IPAddress.Any, 0), Cancellation);
            Assert.True(received.AsSpan(0, result.ReceivedBytes).SequenceEqual(sent));
            sessionSource ??= result.RemoteEndPoint;
            Assert.Equal(sessionSource, result.RemoteEndPoint);
            await udpBackend.SendToAsync(sent, result.RemoteEndPoint, Cancellation);
            Assert.Equal(length, await client.ReceiveAsync(received, Cancellation));
            Assert.True(received.AsSpan(0, length).SequenceEqual(sent));
        }
    }

    private static StreamRule CreateStreamRule(string backend) =>
        new("a/stream", [""], [new WeightedBackend(backend, 1, [])]);

    private Task ServeAsync(PortProtocol protocol, string endpoint, GatewayListener listener) =>
        ServeAsync(protocol, endpoint, listener, null, null, null);

    private Task ServeAsync(
        PortProtocol protocol, string endpoint, GatewayListener first, GatewayListener? second, GatewayListener? third,
        string? tlsEndpoint) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort(
                "a/front", Port, Port, [.. new[] { first, second, third }.OfType<GatewayListener>()], protocol)],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["tcp"] = [endpoint], ["secret"] = [tlsEndpoint ?? endpoint], ["pod"] = [Backend.Endpoint],
            })
            {
                Policies = Policies,
                Certificates = new[] { "end.example", "www.example" }
                    .ToDictionary(name => name, name => certificates.Issue(name)),
            });

    private async Task<NetworkStream> ConnectAsync()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Sends text, half-closes the connection and reads until the other side closes.</summary>
    private static async Task<string> ExchangeAsync(Stream stream, string text)
    {
        await using (stream)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes(text), Cancellation);
            if (stream is SslStream sslStream)
                await sslStream.ShutdownAsync();
            else if (text != "reset")
                ((NetworkStream)stream).Socket.Shutdown(SocketShutdown.Send);
            using var reader = new StreamReader(stream);
            return await reader.ReadToEndAsync(Cancellation);
        }
    }
}
