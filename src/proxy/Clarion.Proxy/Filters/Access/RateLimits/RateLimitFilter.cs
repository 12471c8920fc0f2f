using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>
/// Implements the rate limits of all policies at one stage. A request takes a token from each limit, or from none if it
/// is rejected.
/// </summary>
internal sealed class RateLimitFilter(List<(LimitSubject Subject, TokenBuckets Buckets)> limits) : IFilter
{
    public static RateLimitFilter? Create(EffectivePolicy policy, HttpRule? rule, AccessState state, LimitStage stage)
    {
        List<(LimitSubject, TokenBuckets)> limits =
        [
            .. from entry in policy.GetAll(entry => entry.RateLimits)
               from limit in entry.Value.Index()
               let subject = LimitSubject.Create(limit.Item.Key, policy, rule)
               where subject.Stage == stage
               select (subject, state.GetTokenBuckets(entry.Name, limit.Index, limit.Item)),
        ];
        return limits.Count > 0 ? new RateLimitFilter(limits) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.Authentication?.RejectionLimit = null;
        return FindExceeded(exchange, isRejected: false) is var (key, retryAfter)
            ? RetryAfter.RejectAsync(exchange, Failure.RateLimited, retryAfter, key.StatusCode)
            : next.RunAsync(exchange);
    }

    /// <inheritdoc cref="Authentication.RejectionLimit"/>
    public bool TryLimitRejected(Exchange exchange)
    {
        if (FindExceeded(exchange, isRejected: true) is not var (key, retryAfter))
            return false;
        exchange.Context.Response.Clear();
        _ = RetryAfter.RejectAsync(exchange, Failure.RateLimited, retryAfter, key.StatusCode);
        return true;
    }

    /// <summary>Takes the tokens for a request, or returns the first limit that has none.</summary>
    private (LimitKey Key, TimeSpan RetryAfter)? FindExceeded(Exchange exchange, bool isRejected)
    {
        for (var i = 0; i < limits.Count; i++)
        {
            var (subject, buckets) = limits[i];
            if (Identify(subject) is not { } client || buckets.TryTake(client, out var retryAfter))
                continue;
            foreach (var (earlier, earlierBuckets) in limits.Take(i))
            {
                if (Identify(earlier) is { } counted)
                    earlierBuckets.Refund(counted);
            }

            return (subject.Key, retryAfter);
        }

        return null;

        LimitedClient? Identify(LimitSubject subject) =>
            subject.Identify(exchange.Client, isRejected ? null : exchange);
    }
}
