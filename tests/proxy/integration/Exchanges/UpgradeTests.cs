using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>Tests which protocol upgrades are offered to the backend, and when the proxy opens a tunnel.</summary>
public sealed class UpgradeTests : ProxyTest
{
    private const string SwitchingProtocols = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n";

    /// <summary>The sample key of RFC 6455, section 1.3.</summary>
    private const string WebSocketHeaders =
        "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n";

    private string backendRequest = "";

    [Theory]
    [InlineData("POST", "SPDY/3.1", "SPDY/3.1", "http1")]
    [InlineData("POST", "SPDY/3.1", "SPDY/3.1", "tls")]
    [InlineData("POST", "SPDY/3.1", "SPDY/3.1", "h2c")]
    [InlineData("POST", "tailscale-control-protocol", "tailscale-control-protocol", "http1")]
    [InlineData("GET", "h2c, DERP", "DERP", "http1")]
    [InlineData("GET", "websocket", "websocket", "tls")]
    [InlineData("GET", "websocket", "websocket", "h2c")]
    public async Task Upgrade_is_relayed_in_both_directions(
        string method, string offered, string protocol, string backendProtocol)
    {
        using var authority = new TestCertificateAuthority();
        using var certificate = TestCertificateAuthority.LoadWithKey(authority.Issue("pod.example"));
        using var backend = StartBackend(
            $"{SwitchingProtocols}Upgrade: {protocol}\r\nX-Pod: yes\r\n\r\ngreeting\n",
            backendProtocol == "tls" ? certificate : null);
        var tls = new Dictionary<string, BackendTlsSettings>();
        if (backendProtocol == "tls")
            tls["pod"] = new BackendTlsSettings("pod.example", authority.CertificatePem);
        await Proxy.ApplySnapshotAsync(
            CreateSnapshot(backend.Endpoint, usesHttp2: backendProtocol == "h2c") with { BackendTls = tls });

        using var client = await SendUpgradeAsync(method, offered);
        using var reader = new StreamReader(client.GetStream());
        var response = await ReadHeadersAsync(reader).WaitAsync(TimeSpan.FromSeconds(30), Cancellation);

        Assert.StartsWith("HTTP/1.1 101", response, StringComparison.Ordinal);
        Assert.Contains($"\nUpgrade: {protocol}\n", response, StringComparison.Ordinal);
        Assert.Contains("\nX-Pod: yes\n", response, StringComparison.Ordinal);
        Assert.StartsWith($"{method} / HTTP/1.1\n", backendRequest, StringComparison.Ordinal);
        Assert.Contains($"\nUpgrade: {protocol}\n", backendRequest, StringComparison.Ordinal);
        Assert.Equal("greeting", await reader.ReadLineAsync(Cancellation));
        await client.GetStream().WriteAsync("echo\n"u8.ToArray(), Cancellation);
        Assert.Equal("echo", await reader.ReadLineAsync(Cancellation));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task WebSocket_reaches_a_backend_that_supports_only_HTTP_2(int version)
    {
        await Proxy.ApplySnapshotAsync(CreateSnapshot(Backend.Http2Endpoint, usesHttp2: true));
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Client, Cancellation);
        await socket.SendAsync("message"u8.ToArray(), WebSocketMessageType.Text, true, Cancellation);
        var received = new byte[100];
        var result = await socket.ReceiveAsync(received, Cancellation)
            .WaitAsync(TimeSpan.FromSeconds(60), Cancellation);
        Assert.Equal("message", Encoding.ASCII.GetString(received, 0, result.Count));
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, Cancellation);
    }

    [Theory]
    [InlineData("h2c")]
    [InlineData("H2C-14")]
    [InlineData("h2")]
    [InlineData("HTTP/2.0")]
    [InlineData("TLS/1.2, HTTP/1.1")]
    [InlineData("other h2c")]
    public async Task Upgrade_to_HTTP_or_TLS_is_neither_offered_nor_tunneled(string protocol)
    {
        using var backend = StartBackend($"{SwitchingProtocols}Upgrade: {protocol}\r\n\r\n");
        await Proxy.ApplySnapshotAsync(CreateSnapshot(backend.Endpoint));
        using var client = await SendUpgradeAsync("GET", protocol);
        using var reader = new StreamReader(client.GetStream());
        Assert.StartsWith("HTTP/1.1 502", await ReadHeadersAsync(reader), StringComparison.Ordinal);
        Assert.DoesNotContain("Upgrade", backendRequest, StringComparison.Ordinal);
        Assert.DoesNotContain("HTTP2-Settings", backendRequest, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("websocket", SwitchingProtocols + "Upgrade: h2c\r\n\r\n", 502)]
    [InlineData("websocket", SwitchingProtocols + "\r\n", 502)]
    [InlineData("SPDY/3.1, h2c", SwitchingProtocols + "Upgrade: SPDY/3.1, h2c\r\n\r\n", 502)]
    [InlineData("SPDY/3.1", "HTTP/1.1 200 OK\r\nUpgrade: SPDY/3.1\r\nContent-Length: 0\r\n\r\n", 200)]
    [InlineData("websocket", "HTTP/1.1 426 Upgrade Required\r\nContent-Length: 0\r\n\r\n", 426)]
    public async Task Later_requests_are_routed_unless_the_backend_switches_to_an_offered_protocol(
        string offered, string backendResponse, int status)
    {
        using var backend = StartBackend(backendResponse);
        await Proxy.ApplySnapshotAsync(CreateSnapshot(backend.Endpoint));
        using var client = await SendUpgradeAsync("GET", offered, "GET / HTTP/1.1\r\nHost: unrouted\r\n\r\n");
        using var reader = new StreamReader(client.GetStream());
        Assert.StartsWith($"HTTP/1.1 {status}", await ReadHeadersAsync(reader), StringComparison.Ordinal);
        if (status == 502)
            Assert.StartsWith("502 Bad Gateway", await reader.ReadLineAsync(Cancellation), StringComparison.Ordinal);
        Assert.StartsWith("HTTP/1.1 404", await ReadHeadersAsync(reader), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mirror_receives_the_handshake_without_the_upgrade()
    {
        var mirrored = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var mirror = await TestBackend.StartAsync(context =>
        {
            mirrored.TrySetResult(context.Request.Headers.Upgrade.ToString());
            return Task.CompletedTask;
        });
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule() with { Mirrors = [new Mirror("mirror", 1, 1)] })],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["mirror"] = [mirror.Endpoint],
            }));
        using var client = await SendUpgradeAsync("POST", "SPDY/3.1");
        Assert.Equal("", await mirrored.Task.WaitAsync(TimeSpan.FromSeconds(60), Cancellation));
    }

    private static async Task<string> ReadHeadersAsync(StreamReader reader)
    {
        var headers = new StringBuilder();
        while (await reader.ReadLineAsync(Cancellation) is { Length: > 0 } line)
            headers.Append(line).Append('\n');
        return headers.ToString();
    }

    private RoutingSnapshot CreateSnapshot(string endpoint, bool usesHttp2 = false) => new(
        [CreatePort(CreateRule() with
        {
            Hostnames = ["127.0.0.1"],
            Backends = [new WeightedBackend("pod", 1, [], usesHttp2)],
        })],
        new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint] });

    private async Task<TcpClient> SendUpgradeAsync(string method, string protocols, string nextRequest = "")
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        var request = $"{method} / HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: {protocols}\r\n"
            + $"HTTP2-Settings: AAMAAABk\r\n{WebSocketHeaders}\r\n{nextRequest}";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), Cancellation);
        return client;
    }

    /// <summary>
    /// Starts a backend that sends the response to an HTTP/1.1 request and then echoes all data. An HTTP/2 client
    /// receives settings that do not enable extended CONNECT.
    /// </summary>
    private LoopbackListener StartBackend(string response, X509Certificate2? certificate = null) => new(async socket =>
    {
        await using var connection = new NetworkStream(socket, ownsSocket: true);
        await using var encrypted = new SslStream(connection);
        if (certificate is not null)
            await encrypted.AuthenticateAsServerAsync(certificate);
        Stream stream = certificate is null ? connection : encrypted;
        using var reader = new StreamReader(stream, Encoding.Latin1);
        var request = await ReadHeadersAsync(reader);
        if (request.StartsWith("PRI ", StringComparison.Ordinal))
        {
            byte[] emptySettingsFrame = [0, 0, 0, 4, 0, 0, 0, 0, 0];
            await stream.WriteAsync(emptySettingsFrame, Cancellation);
            await stream.CopyToAsync(Stream.Null, Cancellation);
            return;
        }

        backendRequest = request;
        await stream.WriteAsync(Encoding.ASCII.GetBytes(response), Cancellation);
        await stream.CopyToAsync(stream, Cancellation);
    });
}
