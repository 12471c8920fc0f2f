using Clarion.Proxy.Backends.Connections;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>
/// The duplex stream of an HTTP/1.1 connection after a 101 response (RFC 9110, section 7.8). It starts with the data
/// that arrived together with the response headers. Disposing of the stream does not close the connection.
/// </summary>
internal sealed class UpgradedStream(Http1Connection connection) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (connection.Unread.IsEmpty)
            return connection.ReceiveAsync(buffer, cancellationToken);
        var length = Math.Min(buffer.Length, connection.Unread.Length);
        connection.Unread[..length].CopyTo(buffer.Span);
        connection.Advance(length);
        return ValueTask.FromResult(length);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        connection.SendAsync(buffer, cancellationToken);

    /// <summary>Does nothing, because the stream does not buffer.</summary>
    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
