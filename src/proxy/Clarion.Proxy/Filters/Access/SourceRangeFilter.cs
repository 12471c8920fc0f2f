using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Rejects a client with 403 unless the source ranges of all policies allow it.</summary>
internal sealed class SourceRangeFilter(List<SourceRangeRule> rules) : IFilter
{
    public static SourceRangeFilter? Create(EffectivePolicy policy)
    {
        var rules = policy.GetAll(entry => entry.SourceRanges).ConvertAll(entry => entry.Value);
        return rules.Count > 0 ? new SourceRangeFilter(rules) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        foreach (var rule in rules)
        {
            if (!rule.Allows(exchange.Client.Value))
                return exchange.FailAsync(Failure.SourceNotAllowed);
        }

        return next.RunAsync(exchange);
    }
}
