using System.Globalization;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Implements <c>sessionPersistence</c>, which keeps a client on the endpoint that served it first. The session is
/// stored only on the client, so any proxy can serve it.
/// </summary>
internal static class StickySessions
{
    /// <summary>
    /// Finds the endpoint of the client's session. The response gets a new token if the endpoint changes or the idle
    /// timeout must be renewed.
    /// </summary>
    /// <returns>
    /// The endpoint's backend, or null if there is no valid session or the endpoint no longer exists.
    /// </returns>
    public static WeightedBackend? Resume(
        Exchange exchange, ServedSnapshot snapshot, HttpRule rule, SessionRule session)
    {
        var request = exchange.Context.Request;
        var tokenText = session.CookiePath is null
            ? request.Headers[session.Name].ToString() : request.Cookies[session.Name];
        var now = exchange.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var previousToken = SessionToken.Decrypt(tokenText ?? "", session.Key);
        if (now - previousToken?.StartedAt > session.AbsoluteTimeout?.TotalMilliseconds
            || now - previousToken?.IssuedAt > session.IdleTimeout?.TotalMilliseconds)
            previousToken = null;
        exchange.Context.Response.OnStarting(() =>
        {
            var isSameEndpoint = exchange.EndpointAddress == previousToken?.EndpointAddress;
            if (exchange is { EndpointAddress: not null, Reason: null }
                && !(isSameEndpoint && session.IdleTimeout is null))
                SetToken(exchange.Context, session,
                    new SessionToken(exchange.EndpointAddress, isSameEndpoint ? previousToken!.StartedAt : now, now));
            return Task.CompletedTask;
        });
        if (previousToken is null)
            return null;
        foreach (var backend in rule.Backends)
        {
            exchange.SessionEndpoint = backend.Name is null
                ? null
                : snapshot.GetEndpoints(backend.Name).Find(previousToken.EndpointAddress);
            if (exchange.SessionEndpoint is not null)
                return backend;
        }

        return null;
    }

    private static void SetToken(HttpContext context, SessionRule session, SessionToken token)
    {
        var text = token.Encrypt(session.Key);
        if (session.CookiePath is null)
        {
            context.Response.Headers[session.Name] = text;
            return;
        }

        // Use Lax rather than Strict, so that a client that follows a link from another site keeps its endpoint.
        var attributes = session.Cookie ?? new CookieAttributes(SameSite: "Lax");
        var cookie = $"{session.Name}={text}; Path={session.CookiePath}; HttpOnly";
        if (attributes.SameSite is { } sameSite)
            cookie += $"; SameSite={sameSite}";
        if (context.Request.IsHttps || attributes.IsAlwaysSecure)
            cookie += "; Secure";
        if (attributes.Domain is { } domain)
            cookie += $"; Domain={domain}";
        if (attributes.MaxAge is { } maxAge)
        {
            cookie += string.Create(CultureInfo.InvariantCulture, $"; Max-Age={(long)maxAge.TotalSeconds}");
        }
        else if (session is { IsPermanent: true, AbsoluteTimeout: { } absoluteTimeout })
        {
            var remaining = absoluteTimeout - TimeSpan.FromMilliseconds(token.IssuedAt - token.StartedAt);
            cookie += string.Create(CultureInfo.InvariantCulture, $"; Max-Age={(long)remaining.TotalSeconds}");
        }

        context.Response.Headers.Append("Set-Cookie", cookie);
    }
}
