using System.Globalization;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>
/// Keeps clients with the pods that answered them first (<c>sessionPersistence</c>). Only clients remember it, so that
/// any proxy can serve them.
/// </summary>
internal static class StickySessions
{
    /// <summary>Finds the pod of the client's session, and tells the client if it becomes another one.</summary>
    /// <returns>The pod's backend; null: there is no session, or the pod is gone.</returns>
    public static WeightedBackend? Resume(
        Exchange exchange, ServedSnapshot snapshot, HttpRule rule, SessionRule session)
    {
        var request = exchange.Context.Request;
        var told = session.CookiePath is null
            ? request.Headers[session.Name].ToString() : request.Cookies[session.Name];
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        var last = SessionToken.Open(told ?? "", session.Key);
        if (now - last?.Begin > session.AbsoluteTimeout?.TotalMilliseconds
            || now - last?.Last > session.IdleTimeout?.TotalMilliseconds)
            last = null;
        exchange.Context.Response.OnStarting(() =>
        {
            var isSame = exchange.Pod == last?.Pod;
            if (exchange is { Pod: not null, Reason: null } && !(isSame && session.IdleTimeout is null))
                Tell(exchange.Context, session, new(exchange.Pod, isSame ? last!.Begin : now, now));
            return Task.CompletedTask;
        });
        if (last is null)
            return null;
        foreach (var backend in rule.Backends)
        {
            exchange.Partner = backend.Name is null ? null : snapshot.PodsOf(backend.Name).Find(last.Pod);
            if (exchange.Partner is not null)
                return backend;
        }

        return null;
    }

    private static void Tell(HttpContext context, SessionRule session, SessionToken token)
    {
        var text = token.Seal(session.Key);
        if (session.CookiePath is null)
        {
            context.Response.Headers[session.Name] = text;
            return;
        }

        // Not Strict: whoever follows a link from another site is to stay with the pod, too.
        var cookie = $"{session.Name}={text}; Path={session.CookiePath}; HttpOnly; SameSite=Lax";
        if (context.Request.IsHttps)
            cookie += "; Secure";
        if (session is { IsPermanent: true, AbsoluteTimeout: { } limit })
        {
            var left = limit - TimeSpan.FromMilliseconds(token.Last - token.Begin);
            cookie += string.Create(CultureInfo.InvariantCulture, $"; Max-Age={(long)left.TotalSeconds}");
        }

        context.Response.Headers.Append("Set-Cookie", cookie);
    }
}
