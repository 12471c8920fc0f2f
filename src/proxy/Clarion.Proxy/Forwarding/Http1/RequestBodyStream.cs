using System.Buffers;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>Writes a request body to an HTTP/1.1 connection, with chunked encoding if its length is unknown.</summary>
/// <param name="pool">The source of the buffer for each chunk.</param>
internal sealed class RequestBodyStream(Http1Connection connection, RequestFraming framing, MemoryPool<byte> pool)
    : AsyncStream
{
    private const int MaxChunkLength = 16 * 1024;

    /// <summary>The space for the size line before a chunk and the CRLF after it, in bytes.</summary>
    private const int FramingLength = 16;

    private static readonly byte[] LastChunk = "0\r\n\r\n"u8.ToArray();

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
}
