using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The frames are defined in RFC 9113, section 6.</summary>
internal sealed class ScriptedHttp2Connection(Socket socket, Stream stream) : ScriptedConnection(socket, stream)
{
    private const int PrefaceLength = 24;
    private const int FrameHeaderLength = 9;

    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte ResetStream = 3;
    private const byte Settings = 4;
    private const byte Ping = 6;
    private const byte GoAway = 7;
    private const byte WindowUpdate = 8;

    private const byte EndStream = 1;
    private const byte Ack = 1;
    private const byte EndHeaders = 4;

    private bool hasReadPreface;
    private bool hasBody;
    private int streamId;

    public override async Task ReadHeadersAsync()
    {
        if (!hasReadPreface)
        {
            var preface = new byte[PrefaceLength];
            await Stream.ReadExactlyAsync(preface);
            if (!preface.AsSpan().StartsWith("PRI "u8))
                throw new IOException("The proxy did not use HTTP/2.");
            hasReadPreface = true;
            // Open both flow control windows to 1 GiB, so that only TCP limits an upload. The second setting enables
            // extended CONNECT (RFC 8441).
            await SendFrameAsync(Settings, 0, [0, 4, 0x40, 0, 0, 0, 0, 8, 0, 0, 0, 1]);
            await SendFrameAsync(Settings, Ack, []);
            await SendFrameAsync(WindowUpdate, 0, [0x40, 0, 0, 0]);
        }

        var (header, _) = await ReadFrameAsync(Headers);
        streamId = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5));
        hasBody = (header[4] & EndStream) == 0;
    }

    public override async Task<int> ReadBodyAsync()
    {
        var total = 0;
        while (hasBody)
        {
            var (header, length) = await ReadFrameAsync(Data);
            total += length;
            hasBody = (header[4] & EndStream) == 0;
        }

        return total;
    }

    public override Task SendHeadersAsync(int status, string header = "content-length: 0") => SendFrameAsync(
        Headers, status < 200 ? EndHeaders : EndHeaders | EndStream,
        [.. Encode($":status: {status}"), .. Encode(header)]);

    /// <summary>Sends a whole response in one write, so that the body arrives together with the headers.</summary>
    public async Task SendResponseAsync(int status, string body)
    {
        byte[] headers = [.. Encode($":status: {status}"), .. Encode($"content-length: {body.Length}")];
        byte[] frames =
        [
            .. CreateFrame(Headers, EndHeaders, headers),
            .. CreateFrame(Data, EndStream, Encoding.Latin1.GetBytes(body)),
        ];
        await Stream.WriteAsync(frames);
    }

    public override Task StartBodyAsync() => SendFrameAsync(Headers, EndHeaders, Encode(":status: 200"));

    /// <param name="header">A header as <c>name: value</c>.</param>
    public Task StartBodyAsync(string header) =>
        SendFrameAsync(Headers, EndHeaders, [.. Encode(":status: 200"), .. Encode(header)]);

    public override Task SendDataAsync(string text) => SendFrameAsync(Data, 0, Encoding.Latin1.GetBytes(text));

    public override Task EndBodyAsync(string trailer = "x-end: yes") =>
        SendFrameAsync(Headers, EndHeaders | EndStream, Encode(trailer));

    public override Task AcceptWebSocketAsync() => StartBodyAsync();

    public override Task ReadStreamByteAsync() => ReadFrameAsync(Data);

    public override Task SendStreamDataAsync(string text) => SendDataAsync(text);

    /// <summary>Resets the connection after a PING has confirmed that the proxy has no frames to send.</summary>
    /// <remarks>
    /// The kernel reports a reset to only one operation. If that is a write, such as a SETTINGS ack or a PING that
    /// measures the round-trip time, the concurrent read sees the same end of stream as after a FIN.
    /// </remarks>
    public override async Task ResetAsync()
    {
        await SendFrameAsync(Ping, 0, new byte[8]);
        byte[] header;
        do
            (header, _) = await ReadFrameAsync(Ping);
        while ((header[4] & Ack) == 0);
        await base.ResetAsync();
    }

    /// <summary>Sends a HEADERS frame without the CONTINUATION frame that it announces.</summary>
    public Task SendIncompleteHeadersAsync() =>
        SendFrameAsync(Headers, 0, [.. Encode(":status: 200"), .. Encode("x-first: yes")]);

    /// <summary>Resets the current stream with REFUSED_STREAM.</summary>
    public Task RefuseStreamAsync() => SendFrameAsync(ResetStream, 0, [0, 0, 0, 7]);

    /// <summary>Resets the current stream with INTERNAL_ERROR.</summary>
    public Task FailStreamAsync() => SendFrameAsync(ResetStream, 0, [0, 0, 0, 2]);

    /// <summary>Sends GOAWAY with the previous stream as the last one that is processed.</summary>
    public Task RefuseWithGoAwayAsync() => GoAwayAsync(Math.Max(0, streamId - 2));

    /// <param name="lastStreamId">The last stream that may be processed, or null for the current one.</param>
    public Task GoAwayAsync(int? lastStreamId = null)
    {
        var payload = new byte[8];
        BinaryPrimitives.WriteInt32BigEndian(payload, lastStreamId ?? streamId);
        return SendFrameAsync(GoAway, 0, payload);
    }

    /// <summary>Encodes a short header as a literal without indexing (RFC 7541, section 6.2.2).</summary>
    private static byte[] Encode(string header)
    {
        var parts = header.Split(": ");
        return Encoding.Latin1.GetBytes($"\0{(char)parts[0].Length}{parts[0]}{(char)parts[1].Length}{parts[1]}");
    }

    /// <summary>Skips frames until one of the given type has arrived.</summary>
    private async Task<(byte[] Header, int PayloadLength)> ReadFrameAsync(byte type)
    {
        var header = new byte[FrameHeaderLength];
        while (true)
        {
            await Stream.ReadExactlyAsync(header);
            var length = BinaryPrimitives.ReadInt32BigEndian(header) >> 8;
            await Stream.ReadExactlyAsync(new byte[length]);
            if (header[3] == type)
                return (header, length);
        }
    }

    private async Task SendFrameAsync(byte type, int flags, byte[] payload) =>
        await Stream.WriteAsync(CreateFrame(type, flags, payload));

    private byte[] CreateFrame(byte type, int flags, byte[] payload)
    {
        var frame = new byte[FrameHeaderLength + payload.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, (payload.Length << 8) | type);
        frame[4] = (byte)flags;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(5), type is Ping or GoAway ? 0 : streamId);
        payload.CopyTo(frame, FrameHeaderLength);
        return frame;
    }
}
