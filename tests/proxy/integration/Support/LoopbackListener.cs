using System.Net;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>A TCP listener on a free loopback port that accepts connections until it is disposed.</summary>
internal sealed class LoopbackListener : IDisposable
{
    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    /// <param name="handleConnection">Handles each connection and takes ownership of its socket.</param>
    public LoopbackListener(Func<Socket, Task> handleConnection, IPAddress? address = null)
    {
        socket.Bind(new IPEndPoint(address ?? IPAddress.Loopback, 0));
        socket.Listen();
        _ = AcceptAsync(handleConnection);
    }

    public string Endpoint => $"{socket.LocalEndPoint}";

    public void Dispose() => socket.Dispose();

    private async Task AcceptAsync(Func<Socket, Task> handleConnection)
    {
        try
        {
            while (true)
                _ = handleConnection(await socket.AcceptAsync());
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The listener has been disposed.
        }
    }
}
