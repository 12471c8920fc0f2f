using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>
/// Applies the response headers of all policies, the least specific first, to every response including local replies.
/// </summary>
internal sealed class ResponseHeaderFilter : IFilter
{
    private readonly List<Modifier> modifiers;
    private readonly bool redirects;
    private readonly Func<object, Task> onStarting;

    private ResponseHeaderFilter(List<Modifier> modifiers, bool redirects)
    {
        this.modifiers = modifiers;
        this.redirects = redirects;
        onStarting = exchange => ApplyAsync((Exchange)exchange, modifiers);
    }

    public static ResponseHeaderFilter? Create(EffectivePolicy policy, HttpRule? rule)
    {
        var modifiers = new List<Modifier>();
        foreach (var (_, entry) in policy.Policies)
        {
            if (entry.ResponseHeaders is { } always)
                modifiers.Add(new Modifier(always, entry.HasHeaderVariables, NeedsSuccess: false));
            if (entry.SuccessHeaders is { } onSuccess)
                modifiers.Add(new Modifier(onSuccess, entry.HasHeaderVariables, NeedsSuccess: true));
        }

        var redirects = rule is { Backends.Count: 0 } && policy.Find(entry => entry.RegexRedirect) is not null;
        return modifiers.Count > 0 ? new ResponseHeaderFilter(modifiers, redirects) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        if (modifiers.Exists(modifier => modifier.HasVariables))
            return InvokeWithVariablesAsync(exchange, next);
        exchange.Context.Response.OnStarting(onStarting, exchange);
        return next.RunAsync(exchange);
    }

    private Task InvokeWithVariablesAsync(Exchange exchange, FilterChain next)
    {
        var expanded = new List<Modifier>();
        foreach (var entry in modifiers)
        {
            var changes = entry.HasVariables ? RequestVariables.Expand(entry.Changes, exchange) : entry.Changes;
            if (changes is null)
                return exchange.FailAsync(Failure.BadRequest);
            expanded.Add(entry with { Changes = changes });
        }

        exchange.Context.Response.OnStarting(() => ApplyAsync(exchange, expanded));
        return next.RunAsync(exchange);
    }

    private Task ApplyAsync(Exchange exchange, List<Modifier> expanded)
    {
        var context = exchange.Context;
        var headers = context.Response.Headers;
        var backendHsts = headers.StrictTransportSecurity;

        // A redirect to a sign-in page is not a success, because the headers can be meant only for users.
        var isIntended = redirects || exchange.Reason == LocalReplyReason.DirectResponse;
        var isSuccess = (isIntended || exchange.Backend is not null)
            && context.Response.StatusCode is 200 or 201 or 204 or 206 or (>= 301 and <= 304) or 307 or 308;
        foreach (var modifier in expanded)
        {
            if (isSuccess || !modifier.NeedsSuccess)
                HeaderRules.Apply(modifier.Changes, headers);
        }

        // A policy must not send HSTS over cleartext (RFC 6797, section 7.2). The backend's own header is kept, because
        // a CDN that is not a trusted proxy may have terminated TLS.
        if (!context.Request.IsHttps && headers.StrictTransportSecurity.Count > 0)
            headers.StrictTransportSecurity = backendHsts;
        return Task.CompletedTask;
    }

    private sealed record Modifier(HttpHeaderFilter Changes, bool HasVariables, bool NeedsSuccess);
}
