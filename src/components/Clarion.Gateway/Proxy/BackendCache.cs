using Clarion.Gateway.Proxy.Endpoints;
using Clarion.Routing.Snapshots;

namespace Clarion.Gateway.Proxy;

/// <summary>
/// Keeps endpoint state and upstream connections across snapshots, reusing whatever has not changed. Only the loop that
/// receives snapshots uses this class.
/// </summary>
internal sealed class BackendCache
{
    private IReadOnlyDictionary<string, IReadOnlyList<string>> previousEndpoints = RoutingSnapshot.Empty.Endpoints;
    private Dictionary<string, EndpointPool> pools = [];
    private Dictionary<(BackendTlsSettings Tls, TlsCertificate? ClientCertificate), Upstream> upstreams = [];

    /// <summary>
    /// Returns the endpoint pool of each backend, by backend name. An endpoint that belongs to several backends has
    /// separate health state in each.
    /// </summary>
    public IReadOnlyDictionary<string, EndpointPool> UpdateEndpointPools(RoutingSnapshot snapshot)
    {
        var endpoints = snapshot.Endpoints;
        if (ReferenceEquals(endpoints, previousEndpoints))
            return pools;
        pools = endpoints.ToDictionary(
            backend => backend.Key, backend => UpdatePool(backend.Key, backend.Value), StringComparer.Ordinal);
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
                var key = (tls,
                    certificateName is null ? null : snapshot.Certificates.GetValueOrDefault(certificateName));
                if (!nextUpstreams.TryGetValue(key, out var upstream))
                {
                    upstream = upstreams.GetValueOrDefault(key)
                        ?? new Upstream(
                            tls,
                            certificateName is null ? null : certificates.GetValueOrDefault(certificateName)?.Context);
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

    private EndpointPool UpdatePool(string backend, IReadOnlyList<string> addresses)
    {
        var pool = pools.GetValueOrDefault(backend) ?? new EndpointPool();
        if (addresses != previousEndpoints.GetValueOrDefault(backend))
            pool.SetAddresses(addresses);
        return pool;
    }
}
