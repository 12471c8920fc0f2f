using Clarion.Gateway.Proxy.Endpoints;

namespace Clarion.Gateway.Proxy.Http1;

/// <summary>
/// A pool of idle HTTP/1.1 connections to one endpoint. A connection is reused only with the TLS settings and the
/// client certificate that it was opened with.
/// </summary>
internal sealed class Http1Pool
{
    /// <summary>The pool size. If the pool is full, the connection that has been idle the longest is closed.</summary>
    private const int MaxIdleConnections = 128;

    /// <summary>The idle connections. The most recently used one is last.</summary>
    private readonly List<Http1Connection> idleConnections = [];

    /// <summary>Returns the most recently used connection that is still usable, or null if there is none.</summary>
    public Http1Connection? TryRent(Upstream upstream, ConnectionReaper reaper)
    {
        while (Take(upstream) is { } connection)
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
            if (idleConnections.Count <= MaxIdleConnections)
                return;
            oldest = idleConnections[0];
            idleConnections.RemoveAt(0);
        }

        reaper.Close(oldest);
    }

    private Http1Connection? Take(Upstream upstream)
    {
        lock (idleConnections)
        {
            for (var i = idleConnections.Count - 1; i >= 0; i--)
            {
                var connection = idleConnections[i];
                if (connection.Upstream != upstream)
                    continue;
                idleConnections.RemoveAt(i);
                return connection;
            }
        }

        return null;
    }
}
