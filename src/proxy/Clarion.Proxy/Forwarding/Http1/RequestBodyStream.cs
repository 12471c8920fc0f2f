using System.Buffers;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>Writes a request body to an HTTP/1.1 connection, with chunked encoding if its length is unknown.</summary>
/// <param name="pool">The source of the buffer for each chunk.</param>
internal sealed class RequestBodyStream(Http1Connection connection, RequestFraming framing, MemoryPool<byte> pool)
    : Stream
{
    private const int MaxChunkLength = 16 * 1024;

    /// <summary>The space for the size line before a chunk and the CRLF after it, in bytes.</summary>
    private const int FramingLength = 16;

    private static readonly byte[] LastChunk = "0\r\n\r\n"u8.ToArray();

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (framing.IsChunked && buffer.Length > 0)
        {
            var part = buffer[..Math.Min(buffer.Length, MaxChunkLength)];
            using var lease = pool.Rent(part.Length + FramingLength);
            var chunk = lease.Memory;
            var length = RequestHeaderWriter.WriteChunkLength(chunk.Span, part.Length);
            part.CopyTo(chunk[length..]);
            length += part.Length;
            "\r\n"u8.CopyTo(chunk.Span[length..]);
            await connection.SendAsync(chunk[..(length + 2)], cancellationToken);
            buffer = buffer[part.Length..];
        }

        if (!framing.IsChunked)
            await connection.SendAsync(buffer, cancellationToken);
    }

    /// <summary>Ends the body. For chunked encoding, this sends the last chunk.</summary>
    public ValueTask FinishAsync() => framing.IsChunked ? connection.SendAsync(LastChunk) : ValueTask.CompletedTask;

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <summary>Does nothing, because the stream does not buffer.</summary>
    public override void Flush()
    {
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
