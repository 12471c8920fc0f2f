using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>
/// Applies the response headers of all policies, the least specific first, to every response including local replies.
/// </summary>
internal sealed class ResponseHeaderFilter : IFilter
{
    private readonly List<HttpHeaderFilter> modifiers;
    private readonly Func<object, Task> onStarting;

    private ResponseHeaderFilter(List<HttpHeaderFilter> modifiers)
    {
        this.modifiers = modifiers;
        onStarting = context => ApplyAsync((HttpContext)context);
    }

    public static ResponseHeaderFilter? Create(EffectivePolicy policy)
    {
        var modifiers = policy.GetAll(entry => entry.ResponseHeaders).ConvertAll(entry => entry.Value);
        return modifiers.Count > 0 ? new ResponseHeaderFilter(modifiers) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.Context.Response.OnStarting(onStarting, exchange.Context);
        return next.RunAsync(exchange);
    }

    private Task ApplyAsync(HttpContext context)
    {
        var headers = context.Response.Headers;
        var backendHsts = headers.StrictTransportSecurity;
        foreach (var modifier in modifiers)
            HeaderRules.Apply(modifier, headers);
        // A policy must not send HSTS over cleartext (RFC 6797, section 7.2). The backend's own header is kept, because
        // a CDN that is not a trusted proxy may have terminated TLS.
        if (!context.Request.IsHttps && headers.StrictTransportSecurity.Count > 0)
            headers.StrictTransportSecurity = backendHsts;
        return Task.CompletedTask;
    }
}
