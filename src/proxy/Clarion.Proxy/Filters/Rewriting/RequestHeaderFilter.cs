using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Applies the request headers of all policies, the least specific first.</summary>
internal sealed class RequestHeaderFilter(List<HttpHeaderFilter> modifiers) : IFilter
{
    public static RequestHeaderFilter? Create(EffectivePolicy policy)
    {
        var modifiers = policy.GetAll(entry => entry.RequestHeaders).ConvertAll(entry => entry.Value);
        return modifiers.Count > 0 ? new RequestHeaderFilter(modifiers) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        foreach (var modifier in modifiers)
            HeaderRules.Apply(modifier, exchange.Context.Request.Headers);
        return next.RunAsync(exchange);
    }
}
