using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Transport;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// A pool of idle HTTP/1.1 connections. A connection is reused only for the endpoint, the TLS settings and the client
/// certificate that it was opened with, and only on its own loop. If the pool is full, the connection that has been
/// idle the longest is closed.
/// </summary>
/// <param name="isPrivate">
/// Whether the pool belongs to one client. It then holds one connection, which is charged to that client. Otherwise
/// <see cref="ConnectionReaper"/> limits the connections of all pools together.
/// </param>
internal sealed class Http1Pool(bool isPrivate = false)
{
    private const int SharedCapacity = 128;

    /// <summary>The idle connections. The most recently used one is last.</summary>
    private readonly List<IdleConnection> idleConnections = [];

    /// <summary>Whether the reaper scans this pool.</summary>
    private bool isTracked;

    /// <summary>Returns the most recently used connection that is still usable, or null if there is none.</summary>
    public Http1Connection? TryRent(
        BackendEndpoint endpoint, Upstream upstream, EventLoop loop, ConnectionReaper reaper)
    {
        while (Take(endpoint, upstream, loop) is { } connection)
        {
            if (connection.TryResume())
                return connection;
            reaper.Close(connection);
        }

        return null;
    }

    public void Return(Http1Connection connection, ConnectionReaper reaper)
    {
        Http1Connection oldest;
        lock (idleConnections)
        {
            idleConnections.Add(new IdleConnection(connection, reaper.LastSweepAt));
            reaper.Wake();
            if (!isTracked && !isPrivate)
            {
                isTracked = true;
                reaper.Track(this);
            }

            if (idleConnections.Count <= (isPrivate ? 1 : SharedCapacity))
                return;
            oldest = idleConnections[0].Connection;
            idleConnections.RemoveAt(0);
        }

        reaper.Close(oldest);
    }

    /// <summary>Closes all connections in the pool.</summary>
    public void CloseIdleConnections()
    {
        lock (idleConnections)
        {
            foreach (var idle in idleConnections)
                idle.Connection.Expire();
            idleConnections.Clear();
        }
    }

    /// <summary>
    /// Drops the connections whose idle timeout has passed, which the reaper closes, and appends the others to a list.
    /// If none remains, the reaper stops scanning the pool.
    /// </summary>
    public void Sweep(long now, ConnectionReaper reaper, List<(Http1Pool Pool, IdleConnection Idle)> remaining)
    {
        lock (idleConnections)
        {
            for (var i = idleConnections.Count - 1; i >= 0; i--)
            {
                if (idleConnections[i].Connection.IdleUntil <= now)
                    idleConnections.RemoveAt(i);
                else
                    remaining.Add((this, idleConnections[i]));
            }

            if (idleConnections.Count > 0)
                return;
            isTracked = false;
            reaper.Untrack(this);
        }
    }

    /// <summary>Removes a connection unless a request has taken it in the meantime.</summary>
    /// <returns>True if the connection was removed. The caller must then close it.</returns>
    public bool TryRemove(IdleConnection idle)
    {
        lock (idleConnections)
            return idleConnections.Remove(idle);
    }

    private Http1Connection? Take(BackendEndpoint endpoint, Upstream upstream, EventLoop loop)
    {
        lock (idleConnections)
        {
            for (var i = idleConnections.Count - 1; i >= 0; i--)
            {
                var connection = idleConnections[i].Connection;
                if (connection.Loop != loop || connection.Upstream != upstream || connection.Endpoint != endpoint)
                    continue;
                idleConnections.RemoveAt(i);
                return connection;
            }
        }

        return null;
    }
}

/// <summary>A connection in an <see cref="Http1Pool"/>.</summary>
/// <param name="IdleSince">
/// The value of <see cref="ConnectionReaper.LastSweepAt"/> when the connection became idle.
/// </param>
internal readonly record struct IdleConnection(Http1Connection Connection, long IdleSince)
{
    /// <summary>The estimated memory that the connection occupies, in bytes.</summary>
    public int Bytes =>
        MemoryCosts.Request + (Connection.Upstream.Scheme == Uri.UriSchemeHttps ? MemoryCosts.BackendTls : 0);
}
