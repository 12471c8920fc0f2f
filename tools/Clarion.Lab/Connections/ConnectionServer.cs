using System.Net.Sockets;

namespace Clarion.Lab.Connections;

/// <summary>Accepts connections and serves them concurrently. It owns the listener and the connections.</summary>
internal sealed class ConnectionServer : IAsyncDisposable
{
    /// <summary>
    /// The delay after a failed accept. An accept fails if the connection was reset or no file descriptors are left.
    /// </summary>
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(10);

    private readonly CancellationTokenSource stopSource = new();
    private readonly Task acceptLoop;

    /// <param name="listener">A socket that is already bound.</param>
    /// <param name="serve">Serves one connection. It may throw if the connection breaks or the server stops.</param>
    public ConnectionServer(Socket listener, Func<Socket, CancellationToken, Task> serve, TimeProvider time)
    {
        listener.Listen();
        acceptLoop = RunAsync(listener, serve, time, stopSource.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await acceptLoop;
        stopSource.Dispose();
    }

    private static async Task RunAsync(
        Socket listener, Func<Socket, CancellationToken, Task> serve, TimeProvider time,
        CancellationToken cancellationToken)
    {
        List<Task> connectionTasks = [];
        using (listener)
        {
            while (!cancellationToken.IsCancellationRequested)
            {
                try
                {
                    var connection = await listener.AcceptAsync(cancellationToken);
                    connectionTasks.RemoveAll(task => task.IsCompleted);
                    connectionTasks.Add(ServeAsync(connection, serve, cancellationToken));
                }
                catch (SocketException)
                {
                    await Task.Delay(AcceptRetryDelay, time, cancellationToken)
                        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
                catch (OperationCanceledException)
                {
                    // The server is stopping.
                }
            }
        }

        await Task.WhenAll(connectionTasks);
    }

    private static async Task ServeAsync(
        Socket connection, Func<Socket, CancellationToken, Task> serve, CancellationToken cancellationToken)
    {
        using (connection)
        {
            try
            {
                await serve(connection, cancellationToken);
            }
            catch (Exception exception)
                when (exception is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                // The client has disconnected, or the server is stopping.
            }
        }
    }
}
