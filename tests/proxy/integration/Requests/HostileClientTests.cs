using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>
/// Tests the defenses against request smuggling and other malicious requests. An ambiguous request is either rejected
/// or forwarded with a single, unambiguous framing.
/// </summary>
public sealed class HostileClientTests : ProxyTest
{
    [Theory]
    [InlineData("/a%2Fb", 200)]
    [InlineData("//a;b", 200)]
    [InlineData("/admin/x", 500)]
    [InlineData("//admin", 400)]
    [InlineData("//host/admin", 400)]
    [InlineData("/admin%2Fx", 400)]
    [InlineData("/admin;x", 400)]
    [InlineData("/a/..;/admin", 400)]
    [InlineData("/%2e.;x/unrouted", 400)]
    public async Task Alternate_path_encodings_do_not_bypass_a_rule(string path, int status)
    {
        var adminRule = CreateRule() with
        {
            Matches = [new Api.Gateways.HttpRouteMatch(new Api.Gateways.HttpPathMatch("PathPrefix", "/admin"))],
            Backends = [],
        };
        await Proxy.ApplySnapshotAsync(new Routing.Snapshots.RoutingSnapshot(
            [new Routing.Snapshots.GatewayPort(
                "a/front", Port, Port, [new Routing.Snapshots.GatewayListener("http", "", [adminRule, CreateRule()])])],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] }));
        var response = await SendRawAsync($"GET {path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        Assert.StartsWith($"HTTP/1.1 {status}", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_trailers_are_not_forwarded_as_headers()
    {
        await ServeAsync(StreamsBodies);
        var response = await SendRawAsync(
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nx-action: later\r\nTransfer-Encoding: chunked\r\n\r\n"
            + "4\r\nbody\r\n0\r\nX-Forwarded-For: forged\r\nHost: forged\r\n\r\n");
        Assert.Contains("\nbody", response, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Content-Length: 4\r\nTransfer-Encoding: chunked", 200)]
    [InlineData("Transfer-Encoding: chunked\r\nTransfer-Encoding: identity", 400)]
    [InlineData("Transfer-Encoding: xchunked", 400)]
    [InlineData("Transfer-Encoding: identity, chunked", 400)]
    [InlineData("Transfer-Encoding: chunked, chunked", 400)]
    [InlineData("Transfer-Encoding : chunked", 400)]
    [InlineData("Transfer-Encoding:\r\n chunked", 400)]
    [InlineData("Content-Length: 4\r\nContent-Length: 5", 400)]
    [InlineData("X-Any: a\rTransfer-Encoding: chunked", 400)]
    [InlineData("X-Any: a\nTransfer-Encoding: chunked", 400)]
    [InlineData("X-Any: a\r\n Transfer-Encoding: chunked", 400)]
    [InlineData("X-Any: a\0b", 400)]
    [InlineData("Host: b.example", 400)]
    public async Task Ambiguous_framing_is_rejected_or_normalized(string headers, int status)
    {
        await ServeAsync(StreamsBodies);
        var response = await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n{headers}\r\n\r\n4\r\nbody\r\n0\r\n\r\n");
        Assert.StartsWith($"HTTP/1.1 {status}", response, StringComparison.Ordinal);
        if (status != 200)
            return;
        Assert.Contains("Transfer-Encoding: chunked", response, StringComparison.Ordinal);
        Assert.DoesNotContain("Content-Length", response, StringComparison.Ordinal);
        Assert.Contains("\n\r\n4\r\nbody", response.Replace("\n\nbody", "\n\r\n4\r\nbody", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("4;a\nb\r\nbody\r\n0\r\n\r\n")]
    [InlineData("+4\r\nbody\r\n0\r\n\r\n")]
    [InlineData("0x4\r\nbody\r\n0\r\n\r\n")]
    [InlineData("4\r\nbody!!0\r\n\r\n")]
    [InlineData("4\nbody\n0\n\n")]
    public async Task Malformed_chunked_body_is_rejected_with_400(string body)
    {
        await ServeAsync(StreamsBodies);
        var response = await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a.example\r\nx-action: later\r\nTransfer-Encoding: chunked\r\n\r\n{body}");
        Assert.StartsWith("HTTP/1.1 400", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(60_000, 1, 1, 200)]
    [InlineData(70_000, 1, 1, 414)]
    [InlineData(1, 60_000, 1, 200)]
    [InlineData(1, 70_000, 1, 431)]
    [InlineData(1, 1, 990, 200)]
    [InlineData(1, 1, 1_001, 431)]
    public async Task Request_line_and_headers_are_accepted_up_to_their_limits(
        int pathLength, int headerLength, int headerCount, int status)
    {
        await ServeAsync(CreateRule());
        var cookies = string.Concat(Enumerable.Repeat($"Cookie: {new string('x', headerLength)}\r\n", headerCount));
        var response = await SendRawAsync(
            $"GET /{new string('x', pathLength)} HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n{cookies}\r\n");
        Assert.StartsWith($"HTTP/1.1 {status}", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("004", "\nContent-Length: 4\n")]
    [InlineData("+4", "HTTP/1.1 400 ")]
    public async Task Content_Length_is_normalized_or_rejected(string length, string expected)
    {
        await ServeAsync(CreateRule());
        var response = await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\nContent-Length: {length}\r\n\r\nbody");
        Assert.Contains(expected, response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: b\r\ntransfer-encoding", "chunked")]
    [InlineData("x a", "b")]
    [InlineData("x-a", "b\r\nx-evil: c")]
    [InlineData("transfer-encoding", "chunked")]
    [InlineData("content-length", "0")]
    [InlineData("content-length", "5")]
    public async Task Http2_header_cannot_inject_another_header_or_request(string name, string value)
    {
        await ServeAsync(CreateRule());
        byte[] fields = [.. RequestHeaderBlock, .. EncodeField(name, value), .. EncodeField("x-action", "later")];
        var body = "0\r\n\r\nGET /evil HTTP/1.1\r\nHost: a.example\r\n\r\n"u8.ToArray();
        var received = await SendHttp2FramesAsync(
            [.. Http2Frames.Encode(1, 4, 1, fields), .. Http2Frames.Encode(0, 1, 1, body)]);
        // The backend echoes every request that it receives, line by line.
        Assert.DoesNotContain("\nGET /evil\n", received, StringComparison.Ordinal);
        Assert.DoesNotContain("evil: c", received, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("\nA: b", received, StringComparison.OrdinalIgnoreCase);
        using var nextResponse = await GetAsync("/next");
        Assert.StartsWith(
            "GET /next\n", await nextResponse.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(" admin")]
    [InlineData("admin\t")]
    public async Task Whitespace_around_an_Http2_header_value_does_not_change_the_rule(string value)
    {
        var rule = CreateRule() with
        {
            Matches = [new Api.Gateways.HttpRouteMatch(Headers: [new("env", "admin")])],
            Policies = AddPolicy(new() { RequestHeaders = new(Set: [new("X-Rule", "admin")]) }),
        };
        await ServeAsync(CreatePort(CreateRule(), rule));

        var received = await SendHttp2FramesAsync(
            Http2Frames.Encode(1, 5, 1, [.. RequestHeaderBlock, .. EncodeField("env", value)]));

        Assert.Contains("X-Rule: admin", received, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bomb")]
    [InlineData("continuations")]
    public async Task Http2_floods_close_the_connection_and_are_counted(string flood)
    {
        await ServeAsync(CreateRule());
        var received = await SendHttp2FramesAsync(flood switch
        {
            // An HPACK bomb: a large header is added to the dynamic table and then referenced with one byte each time.
            "bomb" => Http2Frames.Encode(1, 5, 1,
            [
                .. RequestHeaderBlock, 0x40, .. EncodeField("x", new string('y', 4_000))[1..],
                .. Enumerable.Repeat((byte)0xbe, 9_000),
            ]),
            _ => [.. Http2Frames.Encode(1, 1, 1, RequestHeaderBlock), .. Enumerable.Repeat(
                Http2Frames.Encode(9, 0, 1, EncodeField("x", new string('y', 10_000))), 20).SelectMany(frame => frame)],
        });
        Assert.DoesNotContain("GET /", received, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
        await Proxy.StopAsync(Cancellation);
        Assert.Contains(Statistics.Errors.Keys, reason => reason.EndsWith("_exceeded", StringComparison.Ordinal));
    }

    /// <summary>
    /// Kestrel closes such a connection if the canceled streams pile up, which depends on scheduling. Without a
    /// workaround, it never finished about one in eight of the connections that it closed.
    /// </summary>
    [Fact]
    [Slow]
    public async Task Connections_that_reset_streams_rapidly_do_not_delay_the_shutdown()
    {
        await ServeAsync(CreateRule());
        for (var connection = 0; connection < 60; connection++)
            await SendHttp2FramesAsync(EncodeRapidResets());

        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
        await Proxy.StopAsync(Cancellation).WaitAsync(TimeSpan.FromSeconds(60), TimeProvider.System, Cancellation);
    }

    /// <summary>The resets follow in a later read, so each request has already started.</summary>
    [Theory]
    [Slow]
    [InlineData(0, false)]
    [InlineData(10, true)]
    public async Task Connection_is_closed_only_if_it_resets_most_of_its_streams(int completedPerBatch, bool staysOpen)
    {
        const int ResetsPerBatch = 10;
        const byte Ping = 6;
        using var stalled = new StalledBackend();
        var local = CreateRule() with { Hostnames = ["b"], Backends = [] };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule(), local)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [stalled.Endpoint] }));
        await using var stream = new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", Port), true);
        stream.Socket.NoDelay = true;
        await stream.WriteAsync(Http2Frames.Preface, Cancellation);
        var lastId = -1;

        var error = await Record.ExceptionAsync(async () =>
        {
            for (var batch = 0; batch < 150; batch++)
            {
                var ids = Enumerable.Range(0, ResetsPerBatch).Select(_ => lastId += 2).ToList();
                await SendAsync(ids.Select(id => Http2Frames.Encode(1, 5, id, RequestHeaderBlock)));
                await SendAsync(ids.Select(id => Http2Frames.Encode(3, 0, id, [0, 0, 0, 8])));
                byte[] head = [.. EncodeField(":method", "HEAD"), 0x86, 0x84, .. EncodeField(":authority", "b")];
                await SendAsync(Enumerable.Range(0, completedPerBatch)
                    .Select(_ => Http2Frames.Encode(1, 5, lastId += 2, head)));

                // Kestrel has its own limit, which applies while 200 streams are still ending.
                while (Proxy.Capacity.Connections.All.Any(connection => connection.HasRequests))
                    await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, Cancellation);
            }
        });

        Assert.Equal(staysOpen, error is null);
        Assert.Equal(staysOpen, !Statistics.Errors.ContainsKey("stream_reset_limit_exceeded"));

        async Task SendAsync(IEnumerable<byte[]> frames)
        {
            byte[] data = [.. frames.SelectMany(frame => frame), .. Http2Frames.Encode(Ping, 0, 0, new byte[8])];
            await stream.WriteAsync(data, Cancellation);
            while ((await Http2Frames.ReadAsync(stream, Cancellation)).Type != Ping)
                continue;
        }
    }

    /// <summary>
    /// The HPACK encoding of <c>GET</c>, <c>http</c>, the path <c>/</c> and a host (RFC 7541, appendix A).
    /// </summary>
    private static byte[] RequestHeaderBlock => [0x82, 0x86, 0x84, .. EncodeField(":authority", "a.example")];

    /// <summary>Encodes 1,000 requests, each followed by RST_STREAM (CVE-2023-44487).</summary>
    private static byte[] EncodeRapidResets() =>
    [
        .. Enumerable.Range(0, 1_000).SelectMany(number => (byte[])
        [
            .. Http2Frames.Encode(1, 5, (2 * number) + 1, RequestHeaderBlock),
            .. Http2Frames.Encode(3, 0, (2 * number) + 1, [0, 0, 0, 8]),
        ]),
    ];

    /// <summary>Sends HTTP/2 frames and returns everything received until the connection closes.</summary>
    private async Task<string> SendHttp2FramesAsync(byte[] frames)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        var received = new StringBuilder();
        var buffer = new byte[10_000];
        try
        {
            // The final frame is a GOAWAY, which signals that no more requests follow.
            await socket.SendAsync(
                (byte[])[.. Http2Frames.Preface, .. frames, .. Http2Frames.Encode(7, 0, 0, new byte[8])], Cancellation);
            while (await socket.ReceiveAsync(buffer, Cancellation) is var length and > 0)
                received.Append(Encoding.Latin1.GetString(buffer, 0, length));
        }
        catch (SocketException)
        {
            // The proxy closed the connection while it still had unread data.
        }

        return received.ToString();
    }

    /// <summary>Encodes a literal header field without indexing or Huffman coding (RFC 7541, section 6.2.2).</summary>
    private static byte[] EncodeField(string name, string value) =>
    [
        0, (byte)name.Length, .. Encoding.Latin1.GetBytes(name), .. EncodeLength(value),
        .. Encoding.Latin1.GetBytes(value),
    ];

    /// <summary>Encodes a string length as an HPACK integer (RFC 7541, section 5.1), in one or three bytes.</summary>
    private static byte[] EncodeLength(string text) => text.Length < 127 ? [(byte)text.Length]
        : [127, (byte)(((text.Length - 127) & 127) | 128), (byte)((text.Length - 127) >> 7)];
}
