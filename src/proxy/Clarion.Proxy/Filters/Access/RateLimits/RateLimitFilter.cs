using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>
/// Implements the rate limits of all policies. A request takes a token from each limit, or from none if it is rejected.
/// </summary>
internal sealed class RateLimitFilter(List<(LimitKey Key, TokenBuckets Buckets)> limits) : IFilter
{
    public static RateLimitFilter? Create(EffectivePolicy policy, AccessState state)
    {
        var limits = policy.GetAll(entry => entry.RateLimits)
            .SelectMany(entry => entry.Value.Select(
                (rule, index) => (rule.Key, state.GetTokenBuckets(entry.Name, index, rule))))
            .ToList();
        return limits.Count > 0 ? new RateLimitFilter(limits) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        for (var i = 0; i < limits.Count; i++)
        {
            var (key, buckets) = limits[i];
            if (Identify(key, exchange) is not { } client || buckets.TryTake(client, out var retryAfter))
                continue;
            Refund(exchange, i);
            return RetryAfter.RejectAsync(exchange, Failure.RateLimited, retryAfter, key.StatusCode);
        }

        return next.RunAsync(exchange);
    }

    private static LimitedClient? Identify(LimitKey key, Exchange exchange) =>
        LimitedClient.Identify(key, exchange.Client, exchange.Context.Request.Headers);

    private void Refund(Exchange exchange, int limitCount)
    {
        foreach (var (key, buckets) in limits.Take(limitCount))
        {
            if (Identify(key, exchange) is { } client)
                buckets.Refund(client);
        }
    }
}
