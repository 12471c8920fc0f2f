using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Clarion.Hosting.Http;

/// <summary>
/// Bounds the connections of a port: when there is one too many, the address that has the most loses its oldest.
/// Kestrel's own limit refuses the newest, so whoever holds them all open locks out everybody else; a quota for each
/// address would still do that to those who share one, as all do who come through the API server's proxy.
/// </summary>
public sealed class ConnectionLimit(int max)
{
    private readonly Lock gate = new();

    /// <summary>The oldest first.</summary>
    private readonly List<ConnectionContext> open = [];

    /// <summary>For <c>ListenOptions.Use</c>, before TLS: a handshake that never ends counts too.</summary>
    public ConnectionDelegate Around(ConnectionDelegate next) => async connection =>
    {
        Add(connection);
        try
        {
            await next(connection);
        }
        finally
        {
            lock (gate)
                open.Remove(connection);
        }
    };

    private void Add(ConnectionContext connection)
    {
        lock (gate)
        {
            open.Add(connection);
            if (open.Count <= max)
                return;
            var oldest = open.GroupBy(SourceOf).MaxBy(same => same.Count())!.First();
            open.Remove(oldest);
            oldest.Abort();
        }
    }

    private static IPAddress? SourceOf(ConnectionContext connection) =>
        (connection.RemoteEndPoint as IPEndPoint)?.Address;
}
