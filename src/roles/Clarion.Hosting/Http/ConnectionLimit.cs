using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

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

    /// <summary>For <c>ListenOptions.Use</c>, before TLS: a handshake that never ends counts too.</summary>
    public ConnectionDelegate Around(ConnectionDelegate next) => async context =>
    {
        var connection = new OpenConnection(context);
        context.Features.Set(connection);
        Add(connection);
        try
        {
            await next(context);
        }
        finally
        {
            lock (gate)
                open.Remove(connection);
        }
    };

    private void Add(OpenConnection connection)
    {
        lock (gate)
        {
            open.Add(connection);
            if (open.Count <= max)
                return;
            var most = open.GroupBy(each => each.Source).MaxBy(same => same.Count())!;
            var closed = most.FirstOrDefault(each => !each.IsBusy) ?? most.Last();
            open.Remove(closed);
            closed.Context.Abort();
        }
    }

    private sealed class OpenConnection(ConnectionContext context)
    {
        private volatile bool isBusy;

        public ConnectionContext Context => context;

        public IPAddress? Source { get; } = (context.RemoteEndPoint as IPEndPoint)?.Address;

        public bool IsBusy { get => isBusy; set => isBusy = value; }
    }
}
