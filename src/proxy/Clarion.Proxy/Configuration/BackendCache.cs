using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Backends.Dns;
using Clarion.Routing.Collections;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Configuration;

/// <summary>
/// Keeps endpoint state and upstream connections across snapshots, reusing whatever has not changed. Only the loop that
/// receives snapshots uses this class.
/// </summary>
/// <param name="dnsBackends">Resolves the backends that are given by name, or null if there are none.</param>
internal sealed class BackendCache(TimeProvider time, DnsBackends? dnsBackends = null)
{
    private TrieDictionary<IReadOnlyList<string>> previousEndpoints = new();
    private TrieDictionary<EndpointPool> pools = new();

    /// <summary>
    /// Returns the endpoint pool of each backend, by backend name. An endpoint that belongs to several backends has
    /// separate health state in each.
    /// </summary>
    public TrieDictionary<EndpointPool> UpdateEndpointPools(RoutingSnapshot snapshot)
    {
        dnsBackends?.SetGateways(snapshot.Ports);
        var endpoints = TrieDictionary<IReadOnlyList<string>>.From(snapshot.Endpoints);
        pools = pools.Update(endpoints.FindChangedKeys(previousEndpoints)
            .Select(backend => (backend, UpdatePool(BackendId.Parse(backend), endpoints.Find(backend)))));
        previousEndpoints = endpoints;
        return pools;
    }

    /// <summary>The client for all backends that do not use TLS.</summary>
    public Upstream CleartextUpstream { get; } = new(null, null);

    /// <returns>The pool, or null if the backend was removed.</returns>
    private EndpointPool? UpdatePool(BackendId backend, IReadOnlyList<string>? addresses)
    {
        var previous = pools.Find(backend.Text);
        var pool = dnsBackends?.Update(backend, ExternalEndpoint.Find(addresses ?? []));
        if (pool is null && addresses is not null)
        {
            pool = previous is { Dns: null } ? previous : new EndpointPool();
            pool.SetAddresses(addresses, time);
        }

        if (pool != previous)
            previous?.RemovedAt = time.GetTimestamp();
        return pool;
    }
}
