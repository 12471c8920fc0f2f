using System.Net;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Gateway;

/// <summary>Listens on loopback until the test is over.</summary>
internal sealed class LoopbackListener : IDisposable
{
    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    /// <param name="answer">Given each connection, which is its own from then on.</param>
    public LoopbackListener(Func<Socket, Task> answer)
    {
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        _ = AcceptAsync(answer);
    }

    public string Endpoint => $"{socket.LocalEndPoint}";

    public void Dispose() => socket.Dispose();

    private async Task AcceptAsync(Func<Socket, Task> answer)
    {
        try
        {
            while (true)
                _ = answer(await socket.AcceptAsync());
        }
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
