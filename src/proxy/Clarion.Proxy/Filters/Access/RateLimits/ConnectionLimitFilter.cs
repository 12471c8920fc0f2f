using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>Limits the concurrent requests of a client. A WebSocket counts until it is closed.</summary>
internal sealed class ConnectionLimitFilter(ConnectionLimits limits) : IFilter
{
    public static ConnectionLimitFilter? Create(
        EffectivePolicy policy, HttpRule? rule, AccessState state, LimitStage stage) =>
        ConnectionLimits.Create(policy, state, rule, stage) is { } limits ? new ConnectionLimitFilter(limits) : null;

    public async Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        using var reservation = limits.Reserve(exchange.Client, exchange);
        if (reservation.ReachedLimit is { } limit)
            await RetryAfter.RejectAsync(exchange, Failure.ConnectionLimited, status: limit.Key.StatusCode);
        else
            await next.RunAsync(exchange);
    }
}
