using System.Globalization;
using System.Net.Security;
using System.Threading.Channels;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Proxy.Comparison.Peers;

/// <summary>One stream of an <see cref="Http2Connection"/>. A server ends its responses with gRPC's trailer.</summary>
internal sealed class Http2Peer(Http2Connection connection, int id, bool isClient) : Peer(connection.Wire)
{
    /// <summary>Stands for a gRPC status in the response headers, which is how gRPC reports an error.</summary>
    public const int GrpcErrorStatus = 599;

    /// <summary>The statuses in HPACK's static table, from index 8 (RFC 7541, appendix A).</summary>
    private static readonly int[] IndexedStatuses = [200, 204, 206, 304, 400, 404, 500];

    private readonly Channel<(byte Type, byte[] Payload)> frames = Channel.CreateUnbounded<(byte, byte[])>();
    private readonly TaskCompletionSource aborted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool hasReceivedEnd;
    private bool hasSentEnd;
    private int unacknowledgedBytes;

    public int Id => id;

    public Http2Connection Connection => connection;

    /// <summary>Whether the stream is open. Like curl, a client stops its upload after a complete response.</summary>
    public bool CanSend => !aborted.Task.IsCompleted && !(isClient && hasReceivedEnd);

    public override Task SendRequestHeadersAsync(
        string method, string path, Body body, string? header = null, Func<Task>? halfway = null)
    {
        var scheme = Wire.Stream is SslStream ? "https" : "http";
        string[] headers = [$":method: {method}", $":scheme: {scheme}", $":authority: {Site.Host}", $":path: {path}"];
        hasSentEnd = body.Length == 0;
        return SendHeadersAsync(header is null ? headers : [.. headers, header], body, halfway);
    }

    public override Task SendResponseHeadersAsync(int status, Body body, Func<Task>? halfway = null) =>
        SendHeadersAsync([$":status: {status}", $"content-type: {body.ContentType}"], body, halfway);

    public override async Task SendDataAsync(ReadOnlyMemory<byte> data)
    {
        while (!data.IsEmpty)
        {
            var length = await connection.ReserveWindowAsync(this, data.Length);
            await connection.SendAsync(Encode(DataFrame, 0, id, data[..length].ToArray()));
            data = data[length..];
        }
    }

    public override async Task EndBodyAsync()
    {
        if (hasSentEnd || !CanSend)
            return;
        hasSentEnd = true;
        await (isClient
            ? connection.SendAsync(Encode(DataFrame, EndStreamFlag, id, []))
            : SendHeadersAsync(["grpc-status: 0"], Body.None, halfway: null));
    }

    /// <summary>Reads the status, which both proxies send first and without Huffman coding.</summary>
    public override async Task<int> ReadResponseHeadersAsync()
    {
        if (!await frames.Reader.WaitToReadAsync(Wire.Cancellation) || !frames.Reader.TryRead(out var frame))
            throw new EndOfStreamException();
        var block = frame.Payload;
        if (block.AsSpan().IndexOf("grpc-status"u8) >= 0)
            return GrpcErrorStatus;
        const byte FirstIndexedStatus = 0x88;
        return block[0] >= FirstIndexedStatus
            ? IndexedStatuses[block[0] - FirstIndexedStatus]
            : int.Parse(block.AsSpan(2, 3), CultureInfo.InvariantCulture);
    }

    public override async Task<ReadOnlyMemory<byte>> ReadDataAsync()
    {
        while (await frames.Reader.WaitToReadAsync(Wire.Cancellation))
        {
            if (!frames.Reader.TryRead(out var frame) || frame is not (DataFrame, { Length: > 0 } data))
                continue;
            unacknowledgedBytes += data.Length;
            if (unacknowledgedBytes >= 64 * 1024 && !hasReceivedEnd)
            {
                connection.Post(Encode(WindowUpdateFrame, 0, id, Http2Connection.EncodeNumber(unacknowledgedBytes)));
                unacknowledgedBytes = 0;
            }

            return data;
        }

        return hasReceivedEnd ? ReadOnlyMemory<byte>.Empty : throw new EndOfStreamException();
    }

    public override Task WaitForAbortAsync() => aborted.Task.WaitAsync(Wire.Cancellation);

    /// <summary>Sends RST_STREAM.</summary>
    public Task ResetAsync(Http2Error error)
    {
        OnAborted();
        return connection.SendAsync(Encode(ResetFrame, 0, id, Http2Connection.EncodeNumber((int)error)));
    }

    public void OnFrame(byte type, byte[] payload, bool isLast)
    {
        if (!frames.Writer.TryWrite((type, payload)) || !isLast)
            return;
        hasReceivedEnd = true;
        frames.Writer.TryComplete();
    }

    public void OnAborted()
    {
        frames.Writer.TryComplete();
        aborted.TrySetResult();
    }

    private Task SendHeadersAsync(string[] headers, Body body, Func<Task>? halfway)
    {
        if (body.Framing == Framing.Length)
            headers = [.. headers, $"content-length: {body.Length}"];
        var block = headers.Select(header => header.Split(": ")).SelectMany(field => EncodeHeader(field[0], field[1]));
        var flags = (byte)(EndHeadersFlag | (hasSentEnd ? EndStreamFlag : 0));
        return connection.SendAsync(Encode(HeadersFrame, flags, id, [.. block]), halfway);
    }
}

/// <summary>The error codes of RST_STREAM (RFC 9113, section 7).</summary>
internal enum Http2Error
{
    NoError = 0,
    InternalError = 2,
    RefusedStream = 7,
    Cancel = 8,
}
