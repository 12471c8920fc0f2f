using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Applies <see cref="ProxyPolicy.BodyTimeout"/> and <see cref="ProxyPolicy.SendTimeout"/>.</summary>
internal sealed class ClientTimeoutFilter(TimeSpan? bodyTimeout, TimeSpan? sendTimeout) : IFilter
{
    public static ClientTimeoutFilter? Create(EffectivePolicy policy)
    {
        var bodyTimeout = policy.Find(entry => entry.BodyTimeout);
        var sendTimeout = policy.Find(entry => entry.SendTimeout);
        return (bodyTimeout ?? sendTimeout) is null ? null : new ClientTimeoutFilter(bodyTimeout, sendTimeout);
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.BodyTimeout = bodyTimeout ?? exchange.BodyTimeout;
        exchange.Transfer.SendTimeout = sendTimeout ?? exchange.Transfer.SendTimeout;
        return next.RunAsync(exchange);
    }
}
