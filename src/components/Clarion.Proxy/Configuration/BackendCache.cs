using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Backends.Dns;
using Clarion.Proxy.Protocols.Tls;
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
    private Dictionary<(BackendTlsSettings Tls, TlsCertificate? ClientCertificate), Upstream> upstreams = [];

    /// <summary>
    /// Returns the endpoint pool of each backend, by backend name. An endpoint that belongs to several backends has
    /// separate health state in each.
    /// </summary>
    public TrieDictionary<EndpointPool> UpdateEndpointPools(RoutingSnapshot snapshot)
    {
        dnsBackends?.SetGateways(snapshot.Ports);
        var endpoints = snapshot.Endpoints as TrieDictionary<IReadOnlyList<string>>
            ?? new TrieDictionary<IReadOnlyList<string>>().Update(
                snapshot.Endpoints.Select(backend => (backend.Key, (IReadOnlyList<string>?)backend.Value)));
        pools = pools.Update(endpoints.FindChangedKeys(previousEndpoints)
            .Select(backend => (backend, UpdatePool(backend, endpoints.Find(backend)))));
        previousEndpoints = endpoints;
        return pools;
    }

    /// <summary>Returns the clients for TLS backends, by backend name and client certificate name.</summary>
    /// <param name="certificates">The snapshot's parsed certificates, by name.</param>
    public IReadOnlyDictionary<(string Backend, string? ClientCertificate), Upstream> UpdateUpstreams(
        RoutingSnapshot snapshot, IReadOnlyDictionary<string, ServedCertificate?> certificates)
    {
        var nextUpstreams = new Dictionary<(BackendTlsSettings, TlsCertificate?), Upstream>();
        var result = new Dictionary<(string, string?), Upstream>();
        foreach (var certificateName in snapshot.Ports.Select(port => port.BackendClientCertificate).Distinct())
        {
            foreach (var (backend, tls) in snapshot.BackendTls)
            {
                var name = tls.ClientCertificate ?? certificateName;
                var key = (tls, name is null ? null : snapshot.Certificates.GetValueOrDefault(name));
                if (!nextUpstreams.TryGetValue(key, out var upstream))
                {
                    upstream = upstreams.GetValueOrDefault(key)
                        ?? new Upstream(tls, name is null ? null : certificates.GetValueOrDefault(name)?.Context);
                    nextUpstreams.Add(key, upstream);
                }

                result.Add((backend, certificateName), upstream);
            }
        }

        upstreams = nextUpstreams;
        return result;
    }

    /// <summary>The client for all backends that do not use TLS.</summary>
    public Upstream CleartextUpstream { get; } = new(null, null);

    /// <returns>The pool, or null if the backend was removed.</returns>
    private EndpointPool? UpdatePool(string backend, IReadOnlyList<string>? addresses)
    {
        if (dnsBackends?.Update(backend, ExternalEndpoint.Find(addresses ?? [])) is { } resolvedPool)
            return resolvedPool;
        if (addresses is null)
            return null;
        var pool = pools.Find(backend) is { Dns: null } existing ? existing : new EndpointPool();
        pool.SetAddresses(addresses, time);
        return pool;
    }
}
