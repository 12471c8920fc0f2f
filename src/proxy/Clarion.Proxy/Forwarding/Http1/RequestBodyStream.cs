using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>Writes a request body to an HTTP/1.1 connection, with chunked encoding if its length is unknown.</summary>
internal sealed class RequestBodyStream(Http1Connection connection, RequestFraming framing) : Stream
{
    private const int MaxChunkLength = 16 * 1024;

    /// <summary>The space for the size line before a chunk and the CRLF after it, in bytes.</summary>
    private const int FramingLength = 16;

    private readonly byte[] chunk = framing.IsChunked ? new byte[MaxChunkLength + FramingLength] : [];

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
            var length = RequestHeaderWriter.WriteChunkLength(chunk, part.Length);
            part.CopyTo(chunk.AsMemory(length));
            length += part.Length;
            "\r\n"u8.CopyTo(chunk.AsSpan(length));
            await connection.SendAsync(chunk.AsMemory(0, length + 2), cancellationToken);
            buffer = buffer[part.Length..];
        }

        if (!framing.IsChunked)
            await connection.SendAsync(buffer, cancellationToken);
    }

    /// <summary>Ends the body. For chunked encoding, this sends the last chunk.</summary>
    public async ValueTask FinishAsync()
    {
        if (!framing.IsChunked)
            return;
        "0\r\n\r\n"u8.CopyTo(chunk);
        await connection.SendAsync(chunk.AsMemory(0, 5));
    }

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
