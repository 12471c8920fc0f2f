using System.Collections.Concurrent;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// Closes upstream HTTP/1.1 connections whose deadline has passed or whose client has disconnected, and the oldest idle
/// connections if there are too many. One timer scans all connections, so a request needs no timer, no cancellation
/// registration and no shared counter.
/// </summary>
/// <remarks>
/// The scans repeat while requests start or end. Afterward, the timer waits for the earliest deadline. A request that
/// outlasts a scan, such as a WebSocket, gets a registration that closes it when its client disconnects, and its
/// <see cref="TransferTimer"/> starts checking.
/// </remarks>
internal sealed class ConnectionReaper : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest delay of the timer. Deadlines can exceed the range of a timer.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<Http1Connection, bool> connections = new();

    /// <summary>The shared pools that can contain idle connections.</summary>
    private readonly ConcurrentDictionary<Http1Pool, bool> pools = new();

    /// <summary>The idle connections that the current sweep has found. Sweeps reuse the list, and lock it.</summary>
    private readonly List<(Http1Pool Pool, IdleConnection Idle)> idleConnections = [];

    private readonly long maxIdleBytes;
    private readonly TimeProvider time;
    private readonly ITimer timer;
    private readonly Lock timerGate = new();
    private long lastSweepAt;

    /// <summary>Whether <see cref="Wake"/> was called since the last sweep began.</summary>
    private volatile bool hasChanges;

    /// <summary>Whether a sweep is running or due within <see cref="Interval"/>.</summary>
    private bool isAwake;

    /// <param name="maxIdleBytes">See <see cref="Capacity.ProxyLimits.IdleUpstreamBytes"/>.</param>
    public ConnectionReaper(long maxIdleBytes, TimeProvider time)
    {
        this.maxIdleBytes = maxIdleBytes;
        this.time = time;
        timer = time.CreateTimer(_ => Sweep(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The time of the last sweep, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long LastSweepAt => Volatile.Read(ref lastSweepAt);

    /// <summary>Makes sure that a sweep follows. Call this method after a connection has changed.</summary>
    public void Wake()
    {
        if (hasChanges)
            return;
        lock (timerGate)
        {
            hasChanges = true;
            if (!isAwake)
                timer.Change(Interval, Timeout.InfiniteTimeSpan);
            isAwake = true;
        }
    }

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
        bool hadChanges;
        lock (timerGate)
        {
            hadChanges = hasChanges;
            hasChanges = false;
            isAwake = true;
        }

        var now = time.GetTimestamp();
        Volatile.Write(ref lastSweepAt, now);
        var nextDeadline = long.MaxValue;
        foreach (var (connection, _) in connections)
        {
            // This also closes the idle connections to endpoints that no longer exist.
            if (connection.CloseIfExpired(now) is { } deadline)
                nextDeadline = Math.Min(nextDeadline, deadline);
            else
                connections.TryRemove(connection, out _);
        }

        lock (idleConnections)
        {
            foreach (var (pool, _) in pools)
                pool.Sweep(now, this, idleConnections);
            CloseExcessIdleConnections();
            idleConnections.Clear();
        }

        // Wake reads its flag without a lock, so this sweep may have missed a change. One more sweep sees it.
        lock (timerGate)
        {
            isAwake = hadChanges || hasChanges;
            timer.Change(isAwake ? Interval : GetDelay(now, nextDeadline), Timeout.InfiniteTimeSpan);
        }
    }

    private TimeSpan GetDelay(long now, long deadline)
    {
        if (deadline == long.MaxValue)
            return Timeout.InfiniteTimeSpan;
        var seconds = (double)(deadline - now) / time.TimestampFrequency;
        return TimeSpan.FromSeconds(Math.Clamp(seconds, Interval.TotalSeconds, MaxDelay.TotalSeconds));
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
