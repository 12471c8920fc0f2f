using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Hosting.Http;

/// <summary>
/// Limits the number of connections on a port. When the limit is exceeded, the client address with the most connections
/// loses its oldest idle connection or, if none is idle, its newest connection.
/// </summary>
/// <remarks>
/// Kestrel's built-in limit rejects new connections, so one client that holds the maximum number open locks out all
/// other clients. A per-address quota would let one client lock out the others that share its address, such as all
/// clients of the API server's proxy.
/// </remarks>
public sealed class ConnectionLimit(int maxConnections)
{
    private readonly Lock gate = new();

    /// <summary>The open connections, oldest first.</summary>
    private readonly List<OpenConnection> openConnections = [];

    /// <summary>
    /// Applies the limit to each endpoint that is added afterward. The endpoints use HTTP/1.1, so a connection carries
    /// one request at a time. The limit runs before TLS, so stalled handshakes count too.
    /// </summary>
    public static void Apply(KestrelServerOptions options, int maxConnections) =>
        options.ConfigureEndpointDefaults(endpoint =>
    {
        endpoint.Protocols = HttpProtocols.Http1;
        endpoint.Use(new ConnectionLimit(maxConnections).CreateMiddleware);
    });

    /// <summary>
    /// Marks the request's connection as busy while the server does work for it. Do not use this for reading or
    /// writing, because the client controls how long those take.
    /// </summary>
    public static async Task<T> WhileBusyAsync<T>(HttpContext context, Func<Task<T>> work)
    {
        var connection = context.Features.GetRequiredFeature<OpenConnection>();
        connection.IsBusy = true;
        try
        {
            return await work();
        }
        finally
        {
            connection.IsBusy = false;
        }
    }

    /// <summary>Counts a connection until the result is disposed.</summary>
    /// <param name="remote">The client's address.</param>
    /// <param name="close">
    /// Called to evict the connection. It is never called after the result has been disposed.
    /// </param>
    public IDisposable Add(EndPoint? remote, Action close) => Add(new OpenConnection(this, remote, close));

    private ConnectionDelegate CreateMiddleware(ConnectionDelegate next) => async context =>
    {
        using var connection = Add(new OpenConnection(this, context.RemoteEndPoint, context.Abort));
        context.Features.Set(connection);
        await next(context);
    };

    private OpenConnection Add(OpenConnection connection)
    {
        lock (gate)
        {
            openConnections.Add(connection);
            if (openConnections.Count <= maxConnections)
                return connection;
            var largestGroup = openConnections.GroupBy(candidate => candidate.Source).MaxBy(group => group.Count())!;
            var evicted = largestGroup.FirstOrDefault(candidate => !candidate.IsBusy) ?? largestGroup.Last();
            openConnections.Remove(evicted);
            evicted.Close();
            return connection;
        }
    }

    private sealed class OpenConnection(ConnectionLimit limit, EndPoint? remote, Action close) : IDisposable
    {
        private volatile bool isBusy;

        public IPAddress? Source { get; } = (remote as IPEndPoint)?.Address;

        public bool IsBusy { get => isBusy; set => isBusy = value; }

        public void Close() => close();

        public void Dispose()
        {
            lock (limit.gate)
                limit.openConnections.Remove(this);
        }
    }
}
