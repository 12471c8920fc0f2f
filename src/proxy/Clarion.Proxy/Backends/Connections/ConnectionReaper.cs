using System.Collections.Concurrent;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// Closes upstream HTTP/1.1 connections whose deadline has passed or whose client has disconnected, and the oldest idle
/// connections if there are too many. One timer scans all connections, so a request needs no timer, no cancellation
/// registration and no shared counter.
/// </summary>
internal sealed class ConnectionReaper : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<Http1Connection, bool> connections = new();

    /// <summary>The shared pools that can contain idle connections.</summary>
    private readonly ConcurrentDictionary<Http1Pool, bool> pools = new();

    /// <summary>The idle connections that the current sweep has found. Sweeps reuse the list, and lock it.</summary>
    private readonly List<(Http1Pool Pool, IdleConnection Idle)> idleConnections = [];

    private readonly long maxIdleBytes;
    private readonly TimeProvider time;
    private readonly ITimer timer;
    private long lastSweepAt;

    /// <param name="maxIdleBytes">See <see cref="Capacity.ProxyLimits.IdleUpstreamBytes"/>.</param>
    public ConnectionReaper(long maxIdleBytes, TimeProvider time)
    {
        this.maxIdleBytes = maxIdleBytes;
        this.time = time;
        timer = time.CreateTimer(_ => Sweep(), null, Interval, Interval);
    }

    /// <summary>The time of the last sweep, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long LastSweepAt => Volatile.Read(ref lastSweepAt);

    public void Add(Http1Connection connection) => connections.TryAdd(connection, true);

    /// <summary>Closes a connection and stops tracking it.</summary>
    public void Close(Http1Connection connection)
    {
        connections.TryRemove(connection, out _);
        connection.Dispose();
    }

    public void Track(Http1Pool pool) => pools.TryAdd(pool, true);

    public void Untrack(Http1Pool pool) => pools.TryRemove(pool, out _);

    public void Dispose()
    {
        timer.Dispose();
        foreach (var (connection, _) in connections)
            connection.Dispose();
    }

    private void Sweep()
    {
        var now = time.GetTimestamp();
        Volatile.Write(ref lastSweepAt, now);
        foreach (var (connection, _) in connections)
        {
            // This also closes the idle connections to endpoints that no longer exist.
            if (connection.CloseIfExpired(now))
                connections.TryRemove(connection, out _);
        }

        lock (idleConnections)
        {
            foreach (var (pool, _) in pools)
                pool.Sweep(now, this, idleConnections);
            CloseExcessIdleConnections();
            idleConnections.Clear();
        }
    }

    private void CloseExcessIdleConnections()
    {
        var excessBytes = idleConnections.Sum(entry => (long)entry.Idle.Bytes) - maxIdleBytes;
        if (excessBytes <= 0)
            return;
        var oldestFirst = idleConnections
            .OrderBy(entry => entry.Idle.IdleSince).ThenBy(entry => entry.Idle.Connection.IdleUntil);
        foreach (var (pool, idle) in oldestFirst)
        {
            if (pool.TryRemove(idle))
                Close(idle.Connection);
            excessBytes -= idle.Bytes;
            if (excessBytes <= 0)
                return;
        }
    }
}
