using System.Collections.Concurrent;
using System.Net.Sockets;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Tracks open client connections and enforces the connection limit, the memory budget and the idle timeout. At the
/// connection limit, it closes the longest-idle connections of the client that has the most connections, starting with
/// pending ones. Above the memory budget, it closes the connections that <see cref="EvictionPolicy"/> chooses.
/// </summary>
internal sealed class ClientConnections : IDisposable
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromHours(1);

    /// <summary>
    /// The interval of the idle check and of <see cref="HeaderMeter.Expire"/>. It is at least Kestrel's request header
    /// timeout, so that an incomplete header block stays charged until Kestrel drops it.
    /// </summary>
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ClientConnection, bool> connections = new();
    private readonly Lock gate = new();
    private readonly int limit;
    private readonly Action<ClientConnection, string> onClosed;
    private readonly ITimer timer;

    /// <summary>The number of connections, without those that the proxy has closed and that are still ending.</summary>
    private int openCount;

    /// <param name="onClosed">Called with the <see cref="CloseReason"/> when the proxy closes a connection.</param>
    public ClientConnections(ProxyLimits limits, TimeProvider time, Action<ClientConnection, string> onClosed)
    {
        limit = limits.MaxConnections;
        this.onClosed = (connection, reason) =>
        {
            if (connections.TryUpdate(connection, false, true))
                Interlocked.Decrement(ref openCount);
            onClosed(connection, reason);
        };
        Budget = new MemoryBudget(limits.MemoryBytes, FreeMemory, limits.CgroupStatisticsFile);
        timer = time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
    }

    public MemoryBudget Budget { get; }

    /// <summary>All connections, including those that the proxy has closed and that are still ending.</summary>
    public IEnumerable<ClientConnection> All => connections.Select(entry => entry.Key);

    private IEnumerable<ClientConnection> Open => All.Where(connection => connection.ClosedReason is null);

    public void Dispose()
    {
        timer.Dispose();
        Budget.Dispose();
    }

    /// <summary>Registers a connection, and evicts other connections if the limit is exceeded.</summary>
    /// <exception cref="SocketException">The client has already disconnected.</exception>
    public ClientConnection Add(Socket client)
    {
        var connection = new ClientConnection(client, Budget, onClosed);
        connection.Charge(MemoryCosts.Connection);
        connections[connection] = true;
        if (Interlocked.Increment(ref openCount) <= limit)
            return connection;
        lock (gate)
        {
            if (Volatile.Read(ref openCount) > limit)
                EvictIdleConnections();
        }

        return connection;
    }

    /// <summary>Unregisters a connection that has ended, and releases its memory.</summary>
    public void Remove(ClientConnection connection)
    {
        if (connections.TryRemove(connection, out var isCounted) && isCounted)
            Interlocked.Decrement(ref openCount);
        connection.ReleaseCharges();
    }

    /// <summary>
    /// Closes the longest-idle connections. Scanning all connections is expensive, so each call closes 1% of the limit.
    /// </summary>
    public void EvictIdleConnections()
    {
        lock (gate)
        {
            var pending = Open.Where(connection => !connection.IsEstablished).ToList();
            var eligible = pending.Count > limit / EvictionPolicy.PendingShareDivisor ? pending : Open;
            var busiestClient = eligible.GroupBy(connection => connection.Client.Key).MaxBy(group => group.Count());
            // If no client holds more than 1% of the limit, evict across all clients. Otherwise a distributed attack
            // could get a legitimate client evicted, such as an office behind one NAT address.
            var candidates = busiestClient?.Count() > limit / 100 ? busiestClient : eligible;
            // Behind source NAT all clients have one address, so prefer the route or Gateway with the most connections.
            var victims = candidates.GroupBy(connection => connection.Owner)
                .OrderByDescending(group => group.Count())
                .SelectMany(group => group.OrderByDescending(connection => connection.GetIdleTime()))
                .Take(1 + (limit / 100));
            foreach (var connection in victims.ToList())
                connection.Close(CloseReason.TooManyConnections);
        }
    }

    private void FreeMemory(long targetBytes)
    {
        foreach (var connection in EvictionPolicy.Choose(Open, targetBytes))
            connection.Close(CloseReason.OutOfMemory);
    }

    private void Sweep()
    {
        foreach (var connection in Open)
        {
            connection.ExpireHeaders(SweepInterval);
            if (connection.GetIdleTime() >= IdleTimeout)
                connection.Close(CloseReason.Silence);
        }
    }
}
