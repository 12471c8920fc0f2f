using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>
/// Implements the HTTPRoute <c>ResponseHeaderModifier</c> filters of a rule and its selected backend.
/// </summary>
internal sealed class RouteResponseHeaderFilter(HttpRule rule) : IFilter
{
    public static RouteResponseHeaderFilter? Create(HttpRule rule) => rule.Filters
        .Concat(rule.Backends.SelectMany(backend => backend.Filters))
        .Any(filter => filter.ResponseHeaderModifier is not null)
            ? new RouteResponseHeaderFilter(rule)
            : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var response = exchange.Context.Response;
        var filters = rule.Filters.Concat(exchange.Backend!.Reference.Filters);
        response.OnStarting(() =>
        {
            foreach (var filter in filters)
                HeaderRules.Apply(filter.ResponseHeaderModifier, response.Headers);
            return Task.CompletedTask;
        });
        return next.RunAsync(exchange);
    }
}
