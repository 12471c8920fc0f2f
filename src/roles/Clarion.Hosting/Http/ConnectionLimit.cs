using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Hosting.Http;

/// <summary>
/// Bounds the connections of a port: when there is one too many, the address that has the most loses its oldest idle
/// one, or else its newest. Kestrel's own limit refuses the newest, so whoever holds them all open locks out everybody
/// else; a quota for each address would still do that to those who share one, as all do who come through the API
/// server's proxy.
/// </summary>
public sealed class ConnectionLimit(int max)
{
    private readonly Lock gate = new();

    /// <summary>The oldest first.</summary>
    private readonly List<OpenConnection> open = [];

    /// <summary>
    /// Limits each port that is added afterwards. It speaks HTTP/1.1, where a connection carries one request at a time.
    /// The limit comes before TLS: a handshake that never ends counts too.
    /// </summary>
    public static void Apply(KestrelServerOptions options, int max) => options.ConfigureEndpointDefaults(endpoint =>
    {
        endpoint.Protocols = HttpProtocols.Http1;
        endpoint.Use(new ConnectionLimit(max).Around);
    });

    /// <summary>
    /// The request's connection is not idle while the server works for it. Not for reading or writing, which take as
    /// long as the client likes.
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

    /// <summary>Counts a connection until the result is disposed of.</summary>
    /// <param name="remote">Where it comes from.</param>
    /// <param name="close">Called when it must make room; never after the result was disposed of.</param>
    public IDisposable Add(EndPoint? remote, Action close) => Add(new(this, remote, close));

    private ConnectionDelegate Around(ConnectionDelegate next) => async context =>
    {
        using var connection = Add(new(this, context.RemoteEndPoint, context.Abort));
        context.Features.Set(connection);
        await next(context);
    };

    private OpenConnection Add(OpenConnection connection)
    {
        lock (gate)
        {
            open.Add(connection);
            if (open.Count <= max)
                return connection;
            var most = open.GroupBy(each => each.Source).MaxBy(same => same.Count())!;
            var closed = most.FirstOrDefault(each => !each.IsBusy) ?? most.Last();
            open.Remove(closed);
            closed.Close();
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
                limit.open.Remove(this);
        }
    }
}
