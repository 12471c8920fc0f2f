using System.Net;
using System.Net.Sockets;

namespace Clarion.Testing.Network;

/// <summary>Opens TCP connections to a loopback port, one after another, and sends nothing on them.</summary>
public sealed class SilentConnections : IDisposable
{
    private readonly List<Socket> sockets = [];

    /// <summary>The indexes of the connections that the server has closed. Index 0 is the oldest.</summary>
    public IReadOnlyList<int> ClosedIndexes =>
        [.. Enumerable.Range(0, sockets.Count).Where(i => sockets[i].Poll(0, SelectMode.SelectRead))];

    public async Task OpenAsync(int port, int count, CancellationToken cancellation)
    {
        for (var i = 0; i < count; i++)
        {
            sockets.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
            await sockets[^1].ConnectAsync(IPAddress.Loopback, port, cancellation);
        }
    }

    public void Dispose() => sockets.ForEach(socket => socket.Dispose());
}
