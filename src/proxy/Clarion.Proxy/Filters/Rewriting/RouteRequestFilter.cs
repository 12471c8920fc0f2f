using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>
/// Implements the HTTPRoute <c>RequestHeaderModifier</c> and <c>URLRewrite</c> filters: first those of the rule, then
/// those of its selected backend, each in the order of the route.
/// </summary>
internal sealed class RouteRequestFilter(HttpRule rule) : IFilter
{
    public static RouteRequestFilter? Create(HttpRule rule) => rule.Filters
        .Concat(rule.Backends.SelectMany(backend => backend.Filters))
        .Any(filter => filter.RequestHeaderModifier is not null || filter.UrlRewrite is not null)
            ? new RouteRequestFilter(rule)
            : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        Apply(rule.Filters, exchange);
        Apply(exchange.Backend!.Reference.Filters, exchange);
        return next.RunAsync(exchange);
    }

    private void Apply(IReadOnlyList<HttpRouteFilter> filters, Exchange exchange)
    {
        var headers = exchange.Context.Request.Headers;
        foreach (var filter in filters)
        {
            HeaderRules.Apply(filter.RequestHeaderModifier, headers);
            headers.Host = filter.UrlRewrite?.Hostname ?? headers.Host;
            exchange.UpstreamTarget = PathModifiers.Apply(filter.UrlRewrite?.Path, rule, exchange.UpstreamTarget);
        }
    }
}
