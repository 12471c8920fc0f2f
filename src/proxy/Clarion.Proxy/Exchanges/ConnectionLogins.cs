using Clarion.Proxy.Backends.Connections;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// The connection-based logins of one client connection. NTLM and Negotiate authenticate the TCP connection rather than
/// the request (RFC 4559, section 6), so a backend treats every later request on that connection as the same user.
/// After a client has sent such credentials to a backend, its requests to that backend therefore use private
/// connections, which close with the client's connection. This class is thread-safe.
/// </summary>
internal sealed class ConnectionLogins
{
    /// <summary>The limit on logins per client connection. A further login closes the oldest one.</summary>
    private const int MaxLogins = 16;

    private static readonly string[] Schemes = ["NTLM", "Negotiate", "Kerberos"];

    private readonly List<ConnectionLogin> logins = [];

    /// <summary>Returns the login that a request to a backend must use, and creates it if necessary.</summary>
    /// <returns>The login, or null if the request can use shared connections.</returns>
    public static ConnectionLogin? Resolve(Exchange exchange, BackendId backend)
    {
        var hasCredentials = IsConnectionBased(exchange.Context.Request.Headers.Authorization)
            || IsConnectionBased(exchange.ProxyAuthorization);
        var owner = hasCredentials ? exchange.Downstream.GetOrCreateLogins() : exchange.Downstream.Logins;
        return owner?.Find(exchange, backend, createIfMissing: hasCredentials);
    }

    /// <summary>Returns the backend of a rule that the client has logged in to, or null if there is none.</summary>
    public WeightedBackend? FindBackend(Exchange exchange, HttpRule rule) => rule.Backends.FirstOrDefault(
        backend => backend is { Weight: > 0, Name: { } name } && Find(exchange, name, false)?.Endpoint is not null);

    private static bool IsConnectionBased(StringValues authorization)
    {
        foreach (var value in authorization)
        {
            var text = value.AsSpan();
            foreach (var range in text.Split(','))
            {
                foreach (var scheme in Schemes)
                {
                    if (text[range].TrimStart().StartsWith(scheme, StringComparison.OrdinalIgnoreCase))
                        return true;
                }
            }
        }

        return false;
    }

    private ConnectionLogin? Find(Exchange exchange, BackendId backend, bool createIfMissing)
    {
        // A trusted proxy can send the requests of several clients over one connection.
        var key = new LoginKey(exchange.Client.Text, backend, exchange.Route.GetUpstream(backend));
        ConnectionLogin login;
        ConnectionLogin? oldest = null;
        lock (logins)
        {
            var existing = logins.Find(candidate => candidate.Key == key);
            if (existing is not null || !createIfMissing)
                return existing;
            login = new ConnectionLogin(key, exchange.Downstream.Closed);
            logins.Add(login);
            if (logins.Count > MaxLogins)
            {
                oldest = logins[0];
                logins.RemoveAt(0);
            }
        }

        exchange.Downstream.Connection.Charge(login.IdleBytes - (oldest?.IdleBytes ?? 0));
        oldest?.Close();
        return login;
    }
}

/// <summary>Identifies a login among those of one client connection.</summary>
/// <param name="Client">The client's IP address.</param>
/// <param name="SharedUpstream">The backend's shared client, which changes with the backend's TLS settings.</param>
internal sealed record LoginKey(string Client, BackendId Backend, Upstream SharedUpstream);
