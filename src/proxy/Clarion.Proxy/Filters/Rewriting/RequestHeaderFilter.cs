using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Applies the request headers of all policies, the least specific first.</summary>
internal sealed class RequestHeaderFilter(List<ProxyPolicy> policies) : IFilter
{
    public static RequestHeaderFilter? Create(EffectivePolicy policy)
    {
        var policies = policy.Policies.Select(entry => entry.Policy)
            .Where(entry => entry.RequestHeaders is not null).ToList();
        return policies.Count > 0 ? new RequestHeaderFilter(policies) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        foreach (var policy in policies)
        {
            var modifier = policy.HasHeaderVariables
                ? RequestVariables.Expand(policy.RequestHeaders!, exchange)
                : policy.RequestHeaders;
            if (modifier is null)
                return exchange.FailAsync(Failure.BadRequest);
            HeaderRules.Apply(modifier, exchange.Context.Request.Headers);
        }

        return next.RunAsync(exchange);
    }
}
