using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Forwarding.Http1;

/// <summary>
/// The duplex stream of an HTTP/1.1 connection after a 101 response (RFC 9110, section 7.8). It starts with the data
/// that arrived together with the response headers. Disposing of the stream does not close the connection.
/// </summary>
internal sealed class UpgradedStream(Http1Connection connection) : AsyncStream
{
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
}
