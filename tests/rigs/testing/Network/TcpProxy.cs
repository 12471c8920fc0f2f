using System.Net;
using System.Net.Sockets;

namespace Clarion.Testing.Network;

/// <summary>
/// Forwards TCP connections to a local port and injects network faults. It can reset, freeze, throttle or refuse
/// connections.
/// </summary>
public sealed class TcpProxy : IAsyncDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly int targetPort;
    private readonly CancellationTokenSource stopSource = new();
    private readonly Lock gate = new();
    private readonly List<TcpProxyConnection> connections = [];
    private readonly Task acceptTask;
    private int acceptedCount;
    private TcpProxyTraffic traffic = new();

    private TcpProxy(int targetPort)
    {
        this.targetPort = targetPort;
        listener.Start();
        Port = ((IPEndPoint)listener.LocalEndpoint).Port;
        acceptTask = AcceptAsync();
    }

    /// <summary>The listening port on 127.0.0.1.</summary>
    public int Port { get; }

    /// <summary>The number of connections that have been forwarded.</summary>
    public int AcceptedCount => Volatile.Read(ref acceptedCount);

    /// <summary>Whether new connections are closed immediately.</summary>
    public bool RefusesConnections { get; set; }

    /// <summary>Controls the traffic of all connections opened since the last <see cref="Freeze"/>.</summary>
    public TcpProxyTraffic Traffic => traffic;

    /// <summary>Starts a proxy that forwards to a port on 127.0.0.1.</summary>
    public static TcpProxy Start(int port) => new(port);

    /// <summary>
    /// Makes all existing connections half-open, as if the remote host had lost power. New connections work normally.
    /// </summary>
    public void Freeze()
    {
        traffic.Pause();
        traffic = new TcpProxyTraffic();
    }

    /// <summary>Resets all connections.</summary>
    public void ResetAll()
    {
        lock (gate)
        {
            foreach (var connection in connections)
                connection.Reset();
            connections.Clear();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await acceptTask;
        listener.Dispose();
        ResetAll();
        stopSource.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await listener.AcceptSocketAsync(stopSource.Token);
                if (RefusesConnections)
                {
                    client.Dispose();
                    continue;
                }

                await ForwardAsync(client);
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    private async Task ForwardAsync(Socket client)
    {
        var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await server.ConnectAsync(IPAddress.Loopback, targetPort, stopSource.Token);
        }
        catch (SocketException)
        {
            client.Dispose();
            server.Dispose();
            return;
        }

        Interlocked.Increment(ref acceptedCount);
        lock (gate)
            connections.Add(TcpProxyConnection.Start(client, server, Traffic));
    }
}
