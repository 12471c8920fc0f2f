using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Passes <see cref="ProxyPolicy.BodyTimeout"/> to <see cref="ClientBody"/>.</summary>
internal sealed class BodyTimeoutFilter(TimeSpan timeout) : IFilter
{
    public static BodyTimeoutFilter? Create(EffectivePolicy policy) =>
        policy.Find(entry => entry.BodyTimeout) is { } timeout ? new BodyTimeoutFilter(timeout) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.BodyTimeout = timeout;
        return next.RunAsync(exchange);
    }
}
