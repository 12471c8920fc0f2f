using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>A backend that accepts connections, and neither reads from them nor responds.</summary>
internal sealed class StalledBackend : IDisposable
{
    private readonly ConcurrentQueue<Socket> connections = new();
    private readonly LoopbackListener listener;

    public StalledBackend() => listener = new LoopbackListener(socket =>
    {
        connections.Enqueue(socket);
        return Task.CompletedTask;
    });

    public string Endpoint => listener.Endpoint;

    /// <summary>The number of connections that have been accepted.</summary>
    public int ConnectionCount => connections.Count;

    public bool HasReceivedData => connections.Any(socket => socket.Available > 0);

    public void Dispose()
    {
        listener.Dispose();
        while (connections.TryDequeue(out var socket))
            socket.Close(timeout: 0);
    }
}
