using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Rejects a request whose <c>Content-Length</c> exceeds the limit with 413. <see cref="ClientBody"/> enforces the
/// same limit for a body of unknown length.
/// </summary>
internal sealed class BodyLimitFilter(long maxBytes) : IFilter
{
    public static BodyLimitFilter? Create(EffectivePolicy policy)
    {
        var smallestLimit = policy.Policies.Min(entry => entry.Policy.MaxBodyBytes);
        return smallestLimit is { } maxBytes ? new BodyLimitFilter(maxBytes) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.MaxBodyLength = maxBytes;
        return exchange.Framing.Length > maxBytes
            ? exchange.FailAsync(Failure.BodyTooLarge)
            : next.RunAsync(exchange);
    }
}
