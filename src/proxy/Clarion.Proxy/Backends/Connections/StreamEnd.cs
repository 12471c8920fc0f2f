using System.Net.Security;
using System.Net.Sockets;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>One of the two connections that a <see cref="StreamRelay"/> joins.</summary>
/// <param name="stream">The stream to read and write: the socket's own stream, or a TLS stream on top of it.</param>
internal sealed class StreamEnd(Socket socket, Stream stream) : IAsyncDisposable
{
    public Stream Stream => stream;

    /// <summary>Half-closes the connection. The peer can continue to send.</summary>
    public async Task ShutdownSendAsync()
    {
        if (stream is SslStream encrypted)
            await encrypted.ShutdownAsync();
        socket.Shutdown(SocketShutdown.Send);
    }

    /// <summary>
    /// Resets the connection (TCP RST), so that the peer cannot mistake truncated data for a complete stream.
    /// </summary>
    public void Abort()
    {
        try
        {
            socket.LingerState = new LingerOption(true, 0);
            socket.Dispose();
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection is already closed.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stream.DisposeAsync();
        socket.Dispose();
    }
}
