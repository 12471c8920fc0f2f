using System.Net.Sockets;
using Clarion.Hosting.Http;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Protocols.Tcp;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Listeners;

/// <summary>Accepts connections on one port.</summary>
internal sealed class PortListener : IAsyncDisposable
{
    private const int Backlog = 4_096;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(10);

    private readonly Func<Socket, Task> onAccepted;
    private readonly ClientConnections connections;
    private readonly CancellationTokenSource stopSource = new();
    private readonly LoopSocket listener;
    private readonly Task acceptLoop;

    /// <param name="onAccepted">Called for each accepted connection, and takes ownership of the socket.</param>
    /// <param name="connections">The open connections, which share memory and file descriptors with new ones.</param>
    /// <exception cref="SocketException">The port is in use.</exception>
    public PortListener(int port, Func<Socket, Task> onAccepted, ClientConnections connections)
    {
        this.onAccepted = onAccepted;
        this.connections = connections;
        // Accepted connections inherit the options.
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { Blocking = false, NoDelay = true };
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        socket.EnableKeepAlive();
        socket.LimitUnsentData();
        try
        {
            socket.Bind(WildcardEndPoint.Create(port));
            socket.Listen(Backlog);
        }
        catch
        {
            socket.Dispose();
            stopSource.Dispose();
            throw;
        }

        listener = new LoopSocket(socket, EventLoop.Next()) { Flow = HashCode.Combine(port), IsListener = true };
        acceptLoop = AcceptAsync();
    }

    /// <summary>Stops accepting. Connections that were already accepted stay open.</summary>
    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await acceptLoop;
        await listener.CloseAndWaitAsync();
        stopSource.Dispose();
    }

    private async Task AcceptAsync()
    {
        var accept =
            new SocketOperation<Socket?>(listener, (out client) => (client = listener.TryAccept()) is not null);
        while (!stopSource.IsCancellationRequested)
        {
            try
            {
                // New connections wait in the kernel's accept queue until eviction has caught up.
                await connections.Budget.WaitForRoomAsync(stopSource.Token);
                _ = onAccepted((await accept.ReadAsync(stopSource.Token))!);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (SocketException exception)
            {
                if (exception.SocketErrorCode == SocketError.TooManyOpenSockets)
                    connections.FreeFileDescriptors();
                // Other errors mean that the client disconnected before it was accepted.
                await Task.Delay(RetryDelay, RealTime.Clock);
            }
        }
    }
}
