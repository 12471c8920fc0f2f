using System.Globalization;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Comparison.Peers;

/// <summary>Sends and receives HTTP/1.x messages (RFC 9112).</summary>
internal sealed class Http1Peer(Wire wire, string version = "HTTP/1.1") : Peer(wire)
{
    private Framing sentFraming;
    private Framing receivedFraming;

    /// <summary>The unread bytes of the body or of the current chunk.</summary>
    private int remainingBytes;

    public override Task SendRequestHeadersAsync(
        string method, string path, Body body, string? header = null, Func<Task>? halfway = null)
    {
        var start = $"{method} {path} {version}\r\nhost: {Site.Host}{(header is null ? "" : $"\r\n{header}")}";
        return SendHeadersAsync(start, body, halfway);
    }

    public override Task SendResponseHeadersAsync(int status, Body body, Func<Task>? halfway = null) =>
        SendHeadersAsync($"{version} {status} Status\r\ncontent-type: {body.ContentType}", body, halfway);

    public override Task SendDataAsync(ReadOnlyMemory<byte> data) => sentFraming == Framing.Chunks
        ? Wire.WriteAsync((byte[])[.. Encoding.ASCII.GetBytes($"{data.Length:x}\r\n"), .. data.Span, .. "\r\n"u8])
        : Wire.WriteAsync(data);

    public override Task EndBodyAsync() => sentFraming switch
    {
        Framing.Chunks => Wire.WriteAsync("0\r\n\r\n"u8.ToArray()),
        Framing.UntilClose => Wire.HalfCloseAsync(),
        _ => Task.CompletedTask,
    };

    /// <summary>Performs the client's side of a WebSocket handshake (RFC 6455, section 4).</summary>
    /// <returns>The status code.</returns>
    public async Task<int> RequestUpgradeAsync(string path)
    {
        const string Headers = "connection: upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13\r\n"
            + "sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==";
        await SendRequestHeadersAsync("GET", path, Body.None, Headers);
        return await ReadResponseHeadersAsync();
    }

    public async Task AcceptUpgradeAsync()
    {
        const string Response = "HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
            + "sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=";
        await ReadRequestHeadersAsync();
        await SendHeadersAsync(Response, Body.None, halfway: null);
    }

    public Task ReadRequestHeadersAsync() => ReadHeadersAsync(Framing.None);

    public override async Task<int> ReadResponseHeadersAsync()
    {
        var statusLine = await ReadHeadersAsync(Framing.UntilClose);
        return int.Parse(statusLine.Split(' ')[1], CultureInfo.InvariantCulture);
    }

    public override async Task<ReadOnlyMemory<byte>> ReadDataAsync()
    {
        if (receivedFraming == Framing.UntilClose)
            return await Wire.ReadAsync(int.MaxValue);
        if (receivedFraming == Framing.Chunks && remainingBytes == 0)
            await ReadChunkHeaderAsync();
        if (remainingBytes == 0)
            return ReadOnlyMemory<byte>.Empty;
        var data = await Wire.ReadAsync(remainingBytes);
        remainingBytes -= data.Length;
        return data.IsEmpty ? throw new EndOfStreamException() : data;
    }

    public override Task WaitForAbortAsync() => Wire.Stream.CopyToAsync(Stream.Null, Wire.Cancellation);

    private Task SendHeadersAsync(string start, Body body, Func<Task>? halfway)
    {
        sentFraming = body.Framing;
        var framing = body.Framing switch
        {
            Framing.Length => $"content-length: {body.Length}\r\n",
            Framing.Chunks => "transfer-encoding: chunked\r\n",
            Framing.UntilClose => "connection: close\r\n",
            _ => "",
        };
        return Wire.WriteAsync(Encoding.ASCII.GetBytes($"{start}\r\n{framing}\r\n"), halfway);
    }

    /// <returns>The start line.</returns>
    private async Task<string> ReadHeadersAsync(Framing defaultFraming)
    {
        var startLine = await Wire.ReadLineAsync();
        receivedFraming = defaultFraming;
        while (await Wire.ReadLineAsync() is { Length: > 0 } line)
        {
            var field = line.ToUpperInvariant().Split(": ");
            if (field is ["TRANSFER-ENCODING", "CHUNKED"])
                receivedFraming = Framing.Chunks;
            if (field is ["CONTENT-LENGTH", var length])
            {
                receivedFraming = Framing.Length;
                remainingBytes = int.Parse(length, CultureInfo.InvariantCulture);
            }
        }

        return startLine;
    }

    private async Task ReadChunkHeaderAsync()
    {
        var line = await Wire.ReadLineAsync();
        var isEndOfPreviousChunk = line.Length == 0;
        if (isEndOfPreviousChunk)
            line = await Wire.ReadLineAsync();
        remainingBytes = int.Parse(line, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        if (remainingBytes > 0)
            return;
        receivedFraming = Framing.None;
        // Skip the trailers.
        while (line.Length > 0)
            line = await Wire.ReadLineAsync();
    }
}
