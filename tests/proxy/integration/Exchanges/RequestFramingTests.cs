using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>
/// Tests that a backend finds the end of each request where the proxy does. The backend is a real HTTP server that
/// keeps connections open and refuses every upgrade.
/// </summary>
public sealed class RequestFramingTests : ProxyTest
{
    private const byte HeadersFrame = 1;
    private const byte SettingsFrame = 4;
    private const byte EndHeadersFlag = 4;
    private const int FrameHeaderLength = 9;

    private readonly ConcurrentQueue<ParsedRequest> parsedRequests = new();

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    [InlineData(600)]
    public async Task Length_in_a_WebSocket_handshake_does_not_affect_the_next_client(int length)
    {
        await using var backend = await ServeRecordingBackendAsync(CreateRule());

        await SendHttp2HandshakeAsync(("content-length", $"{length}"));
        Assert.Equal(0, Assert.Single(parsedRequests).ContentLength);
        using var response = await GetAsync("/next");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(["GET /refused", "GET /next"], parsedRequests.Select(request => request.Line));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Connection_is_closed_after_a_refused_upgrade(int version)
    {
        await using var backend = await ServeRecordingBackendAsync(CreateRule());

        if (version == 2)
        {
            await SendHttp2HandshakeAsync();
        }
        else
        {
            await SendRawAsync(
                "GET /refused HTTP/1.1\r\nHost: a.example\r\nConnection: Upgrade, close\r\nUpgrade: websocket\r\n\r\n");
        }

        using var response = await GetAsync("/next");

        Assert.Equal(2, parsedRequests.Select(request => request.Connection).Distinct().Count());
    }

    [Fact]
    public async Task Login_challenge_to_an_upgrade_keeps_the_private_connection()
    {
        await using var backend = await ServeRecordingBackendAsync(CreateRule());
        const string Handshake = "GET /challenge HTTP/1.1\r\nHost: a.example\r\nAuthorization: NTLM TlRMTVNTUAAB\r\n"
            + "Upgrade: websocket\r\nConnection: Upgrade";

        await SendRawAsync($"{Handshake}\r\n\r\n{Handshake}, close\r\n\r\n");
        using var response = await GetAsync("/next");

        var connections = parsedRequests.Select(request => request.Connection).ToList();
        Assert.Equal(connections[0], connections[1]);
        Assert.NotEqual(connections[0], connections[2]);
    }

    [Theory]
    [InlineData("Content-Length", "2", "")]
    [InlineData("Content-Length", "2", "hello")]
    [InlineData("Content-Length", "200", "hello")]
    [InlineData("Transfer-Encoding", "chunked", "")]
    [InlineData("Transfer-Encoding", "chunked", "hello")]
    public async Task Filter_cannot_change_the_framing(string name, string value, string body)
    {
        // The translation rejects such a filter, but the proxy does not rely on that.
        var modifier = new HttpHeaderFilter { Set = [new HttpHeader(name, value)] };
        await using var backend = await ServeRecordingBackendAsync(
            CreateRule() with { Filters = [new HttpRouteFilter("RequestHeaderModifier", modifier)] });

        await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}")
            .WaitAsync(TimeSpan.FromSeconds(60), Cancellation);

        var request = Assert.Single(parsedRequests);
        Assert.Equal(body.Length, request.ContentLength);
        Assert.Equal(body, request.Body);
    }

    /// <summary>Encodes a header as a literal without indexing (RFC 7541, section 6.2.2).</summary>
    private static byte[] EncodeHeader((string Name, string Value) header) =>
    [
        0,
        (byte)header.Name.Length, .. Encoding.ASCII.GetBytes(header.Name),
        (byte)header.Value.Length, .. Encoding.ASCII.GetBytes(header.Value),
    ];

    private async Task<TestBackend> ServeRecordingBackendAsync(HttpRule rule)
    {
        var backend = await TestBackend.StartAsync(RecordAsync);
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(rule)], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [backend.Endpoint] }));
        return backend;
    }

    private async Task RecordAsync(HttpContext context)
    {
        var request = context.Request;
        var body = "";
        if (request.Path == "/refused")
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
        }
        else if (request.Path == "/challenge")
        {
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        }
        else
        {
            using var reader = new StreamReader(request.Body);
            body = await reader.ReadToEndAsync(context.RequestAborted);
        }

        parsedRequests.Enqueue(
            new ParsedRequest(context.Connection.Id, $"{request.Method} {request.Path}", request.ContentLength, body));
    }

    /// <summary>Sends an extended CONNECT request (RFC 8441), and waits for the headers of the response.</summary>
    private async Task SendHttp2HandshakeAsync(params (string Name, string Value)[] extraHeaders)
    {
        (string, string)[] headers =
        [
            (":method", "CONNECT"), (":protocol", "websocket"), (":scheme", "http"), (":authority", "a.example"),
            (":path", "/refused"), .. extraHeaders,
        ];
        byte[] block = [.. headers.SelectMany(EncodeHeader)];
        byte[] request =
        [
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8,
            0, 0, 0, SettingsFrame, 0, 0, 0, 0, 0,
            0, 0, (byte)block.Length, HeadersFrame, EndHeadersFlag, 0, 0, 0, 1, .. block,
        ];
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        var stream = client.GetStream();
        await stream.WriteAsync(request, Cancellation);
        var frameHeader = new byte[FrameHeaderLength];
        do
        {
            await stream.ReadExactlyAsync(frameHeader, Cancellation);
            await stream.ReadExactlyAsync(new byte[(frameHeader[1] << 8) | frameHeader[2]], Cancellation);
        }
        while (frameHeader[3] != HeadersFrame);
    }

    private sealed record ParsedRequest(string Connection, string Line, long? ContentLength, string Body);
}
