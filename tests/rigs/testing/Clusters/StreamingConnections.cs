using System.Net;
using System.Net.Sockets;
using Clarion.Testing.Lan;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Clusters;

/// <summary>
/// Holds TCP connections that each receive an endless HTTP response, and detects which of them break.
/// </summary>
public sealed class StreamingConnections : IAsyncDisposable
{
    private static readonly TimeSpan ReceiveTimeout = TimeSpan.FromSeconds(10);

    private readonly Socket[] sockets;
    private readonly int[] receiveCounts;
    private readonly Task<string>[] receiveTasks;

    private StreamingConnections(Socket[] sockets, IPAddress server)
    {
        this.sockets = sockets;
        receiveCounts = new int[sockets.Length];
        receiveTasks = [.. sockets.Select((_, i) => ReceiveAsync(i, server))];
    }

    /// <summary>Opens the connections and waits until each has received data.</summary>
    /// <param name="clientHost">The host that the clients run on.</param>
    /// <param name="address">The IP address of the web server.</param>
    /// <param name="count">The number of connections.</param>
    public static async Task<StreamingConnections> OpenAsync(
        LabHost clientHost, string address, int count, CancellationToken cancellation)
    {
        var server = IPAddress.Parse(address);
        var connections = new StreamingConnections(
            await NamespaceThread.RunAsync(clientHost, () => Enumerable.Range(0, count).Select(
                _ => ClientSockets.Create(server.AddressFamily)).ToArray()),
            server);
        if (await connections.CountBrokenAsync(cancellation) is var brokenCount and > 0)
        {
            var closed = await connections.DescribeClosedAsync();
            await connections.DisposeAsync();
            throw new TimeoutException(
                $"{brokenCount} of {count} connections to {address} are closed or silent from the start. {closed}");
        }

        return connections;
    }

    /// <summary>Returns the number of connections that have closed or no longer receive data.</summary>
    public async Task<int> CountBrokenAsync(CancellationToken cancellation)
    {
        var previousCounts = receiveCounts.ToArray();
        bool IsSilent(int i) => Volatile.Read(ref receiveCounts[i]) == previousCounts[i];
        try
        {
            await Eventually.WaitUntilAsync(
                "every connection receives more data", ReceiveTimeout,
                _ => Task.FromResult(!receiveTasks.Where((task, i) => !task.IsCompleted && IsSilent(i)).Any()),
                cancellation);
        }
        catch (TimeoutException)
        {
            // The connections that are still silent count as broken.
        }

        return receiveTasks.Where((task, i) => task.IsCompleted || IsSilent(i)).Count();
    }

    /// <summary>Describes when (in UTC) and why connections have closed. Silent connections are not included.</summary>
    public async Task<string> DescribeClosedAsync()
    {
        var reasons = await Task.WhenAll(receiveTasks.Where(task => task.IsCompleted));
        var groups = reasons.Order(StringComparer.Ordinal).CountBy(reason => reason);
        return string.Join(' ', groups.Select(group => $"{group.Value} closed at {group.Key}."));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var socket in sockets)
            socket.Dispose();
        await Task.WhenAll(receiveTasks);
    }

    /// <returns>The time at which the connection ended, and the reason.</returns>
    private async Task<string> ReceiveAsync(int i, IPAddress server)
    {
        var buffer = new byte[4096];
        try
        {
            await sockets[i].ConnectAsync(server, 80);
            await sockets[i].SendAsync("GET /stream HTTP/1.1\r\nHost: page\r\n\r\n"u8.ToArray());
            while (await sockets[i].ReceiveAsync(buffer) > 0)
                Interlocked.Increment(ref receiveCounts[i]);
            return WithTime("Closed by the server");
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            return WithTime(exception.Message);
        }

        static string WithTime(string reason) => $"{TimeProvider.System.GetUtcNow():HH:mm:ss}: {reason}";
    }
}
