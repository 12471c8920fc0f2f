using Clarion.Proxy.Backends;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Selection;

/// <summary>
/// Applies <see cref="ProxyPolicy.Upstream"/>. It rejects upgrades that are not allowed, and passes the other settings
/// to the forwarder.
/// </summary>
internal sealed class UpstreamFilter(UpstreamRule settings, RequestRoute route) : IFilter
{
    public static UpstreamFilter? Create(EffectivePolicy policy, RequestRoute route) =>
        UpstreamRule.Merge(policy) is { } settings ? new UpstreamFilter(settings, route) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        if (settings.AllowedUpgrades is { } allowed && exchange.Upgrade?.TryRestrictTo(allowed) == false)
            return exchange.FailAsync(Failure.UpgradeNotAllowed);
        exchange.UpstreamSettings = settings;
        var backend = exchange.Backend!;
        var health = settings.HealthCheck is { } check
            ? route.Snapshot.FindHealth(
                HealthCheckTarget.Create(route.Port, route.Listener, route.Rule!.Route, backend.Reference, check))
            : null;
        var hashKey = ComputeHashKey(exchange);
        if (health is not null || hashKey is not null)
            exchange.EndpointSelector = new PolicySelector(backend.Endpoints, health, hashKey);
        return next.RunAsync(exchange);
    }

    private static ReadOnlySpan<char> GetValue(Exchange exchange, HashInput input) => input.Source switch
    {
        HashSource.ClientIP => exchange.Client.Text,
        HashSource.Host => exchange.RoutableRequest.Host,
        HashSource.Path => exchange.RoutableRequest.Path,
        HashSource.PathAndQuery => exchange.Target,
        HashSource.Header => exchange.RoutableRequest.GetHeader(input.Name ?? ""),
        HashSource.Cookie => exchange.Context.Request.Cookies[input.Name ?? ""],
        HashSource.QueryParameter => exchange.RoutableRequest.GetQueryParameter(input.Name ?? ""),
        _ => [],
    };

    /// <returns>The hash, or null if all parts are empty. One endpoint would otherwise get all such requests.</returns>
    private ulong? ComputeHashKey(Exchange exchange)
    {
        ulong? hash = null;
        foreach (var input in settings.HashBy ?? [])
        {
            foreach (var character in GetValue(exchange, input))
                hash = StableHash.Compute(hash ?? 0, character);
        }

        return hash;
    }
}
