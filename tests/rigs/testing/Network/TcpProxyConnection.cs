using System.Net.Sockets;

namespace Clarion.Testing.Network;

/// <summary>One connection through a <see cref="TcpProxy"/>.</summary>
internal sealed class TcpProxyConnection
{
    private const int BufferSize = 16 * 1024;

    private readonly Socket client;
    private readonly Socket server;

    private TcpProxyConnection(Socket client, Socket server)
    {
        this.client = client;
        this.server = server;
    }

    public static TcpProxyConnection Start(Socket client, Socket server, TcpProxyTraffic traffic)
    {
        client.NoDelay = true;
        server.NoDelay = true;
        var connection = new TcpProxyConnection(client, server);
        _ = connection.CopyBothAsync(traffic);
        return connection;
    }

    /// <summary>Resets both sockets. The resulting exceptions end the copy loops.</summary>
    public void Reset()
    {
        client.Close(0);
        server.Close(0);
    }

    private async Task CopyBothAsync(TcpProxyTraffic traffic)
    {
        await Task.WhenAll(CopyAsync(client, server, traffic), CopyAsync(server, client, traffic));
        client.Dispose();
        server.Dispose();
    }

    private async Task CopyAsync(Socket source, Socket destination, TcpProxyTraffic traffic)
    {
        var buffer = new byte[BufferSize];
        try
        {
            int bytesRead;
            while ((bytesRead = await source.ReceiveAsync(buffer.AsMemory(0, GetChunkSize(traffic)))) > 0)
            {
                await traffic.WaitToSendAsync(bytesRead);
                await destination.SendAsync(buffer.AsMemory(0, bytesRead));
            }

            destination.Shutdown(SocketShutdown.Send);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            Reset();
        }
    }

    /// <summary>
    /// Returns the read size. A throttled connection uses small reads so that data flows evenly instead of in bursts.
    /// </summary>
    private static int GetChunkSize(TcpProxyTraffic traffic) =>
        traffic.BytesPerSecond is { } rate ? Math.Clamp(rate / 50, 1, BufferSize) : BufferSize;
}
