using Clarion.Gateway.Proxy.Endpoints;

namespace Clarion.Gateway.Proxy.Http1;

/// <summary>
/// A pool of idle HTTP/1.1 connections. A connection is reused only for the endpoint, the TLS settings and the client
/// certificate that it was opened with.
/// </summary>
/// <param name="capacity">
/// The pool size. If the pool is full, the connection that has been idle the longest is closed.
/// </param>
internal sealed class Http1Pool(int capacity = Http1Pool.DefaultCapacity)
{
    private const int DefaultCapacity = 128;

    /// <summary>The idle connections. The most recently used one is last.</summary>
    private readonly List<Http1Connection> idleConnections = [];

    /// <summary>Returns the most recently used connection that is still usable, or null if there is none.</summary>
    public Http1Connection? TryRent(BackendEndpoint endpoint, Upstream upstream, ConnectionReaper reaper)
    {
        while (Take(endpoint, upstream) is { } connection)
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
            idleConnections.Add(connection);
            if (idleConnections.Count <= capacity)
                return;
            oldest = idleConnections[0];
            idleConnections.RemoveAt(0);
        }

        reaper.Close(oldest);
    }

    /// <summary>Closes all connections in the pool.</summary>
    public void CloseIdleConnections()
    {
        lock (idleConnections)
        {
            foreach (var connection in idleConnections)
                connection.Expire();
            idleConnections.Clear();
        }
    }

    private Http1Connection? Take(BackendEndpoint endpoint, Upstream upstream)
    {
        lock (idleConnections)
        {
            for (var i = idleConnections.Count - 1; i >= 0; i--)
            {
                var connection = idleConnections[i];
                if (connection.Upstream != upstream || connection.Endpoint != endpoint)
                    continue;
                idleConnections.RemoveAt(i);
                return connection;
            }
        }

        return null;
    }
}
