using System.Net;
using System.Net.Sockets;
using Clarion.Lab.Connections;
using Clarion.Lab.Networks;

namespace Clarion.Lab.Processes;

/// <summary>
/// Forwards a loopback port on the host to the API server. The host cannot otherwise reach the lab network.
/// </summary>
internal sealed class ApiRelay : IAsyncDisposable
{
    private readonly Machine machine;
    private readonly IPEndPoint server;
    private readonly ConnectionServer relay;

    /// <summary>
    /// Listens on a free port and forwards connections to a server that is reachable from the given machine.
    /// </summary>
    public ApiRelay(Machine machine, IPEndPoint server, TimeProvider time)
    {
        this.machine = machine;
        this.server = server;
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        relay = new ConnectionServer(listener, RelayAsync, time);
    }

    /// <summary>The port on 127.0.0.1.</summary>
    public int Port { get; }

    public ValueTask DisposeAsync() => relay.DisposeAsync();

    /// <summary>Copies data in both directions until either side closes, and then closes the other side.</summary>
    private async Task RelayAsync(Socket client, CancellationToken cancellationToken)
    {
        client.NoDelay = true;
        using var upstream = await machine.CreateSocketAsync(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        upstream.NoDelay = true;
        await upstream.ConnectAsync(server, cancellationToken);
        await await Task.WhenAny(
            CopyAsync(client, upstream, cancellationToken), CopyAsync(upstream, client, cancellationToken));
    }

    private static async Task CopyAsync(Socket source, Socket destination, CancellationToken cancellationToken)
    {
        var buffer = new byte[16 * 1024];
        while (await source.ReceiveAsync(buffer, cancellationToken) is var count and > 0)
        {
            for (var sent = 0; sent < count;)
                sent += await destination.SendAsync(buffer.AsMemory(sent, count - sent), cancellationToken);
        }
    }
}
