using System.Net;
using System.Net.Sockets;
using Clarion.Lab.Networks;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Clients;

/// <summary>
/// A set of long-lived connections that send requests continuously. Counts how many of the connections break.
/// </summary>
internal sealed class BusyConnections : IAsyncDisposable
{
    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long to wait for a response before the connection counts as broken. TCP has retransmitted the request five
    /// times by then.
    /// </summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    private readonly TimeProvider time;
    private readonly CancellationTokenSource stopSource = new();
    private readonly List<Task> tasks = [];
    private int brokenCount;

    private BusyConnections(TimeProvider time) => this.time = time;

    public int Count => tasks.Count;

    public int BrokenCount => Volatile.Read(ref brokenCount);

    /// <summary>
    /// Opens connections to the addresses in round-robin order and waits for the first response on each.
    /// </summary>
    /// <exception cref="SocketException">A connection could not be opened.</exception>
    /// <exception cref="OperationCanceledException">A connection could not be opened within 5 seconds.</exception>
    public static async Task<BusyConnections> OpenAsync(
        Machine client, IReadOnlyList<IPAddress> addresses, int count, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var connections = new BusyConnections(time);
        try
        {
            for (var i = 0; i < count; i++)
            {
                using var timeoutSource = new TimeoutSource(ResponseTimeout, time, cancellationToken);
                var server = new IPEndPoint(addresses[i % addresses.Count], 80);
                var connection = await LabHttpClient.ConnectAsync(client, server, "/", timeoutSource.Token);
                await connection.GetAsync(timeoutSource.Token);
                connections.tasks.Add(connections.KeepBusyAsync(connection));
            }

            return connections;
        }
        catch
        {
            await connections.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await Task.WhenAll(tasks);
        stopSource.Dispose();
    }

    private async Task KeepBusyAsync(LabHttpClient connection)
    {
        using (connection)
        {
            try
            {
                while (true)
                {
                    await Task.Delay(RequestInterval, time, stopSource.Token);
                    if (await connection.GetAsync(stopSource.Token).WaitAsync(ResponseTimeout, time, stopSource.Token)
                        is null)
                        break;
                }
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (Exception exception) when (exception is SocketException or TimeoutException)
            {
                // The connection is broken and is counted below.
            }
        }

        Interlocked.Increment(ref brokenCount);
    }
}
