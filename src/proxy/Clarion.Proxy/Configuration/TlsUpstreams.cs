using System.Collections.Concurrent;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Tls;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Configuration;

/// <summary>
/// Provides the clients for the TLS backends of a snapshot, and is thread-safe. A client is created on first use,
/// because every backend can be combined with the client certificate of every Gateway.
/// </summary>
internal sealed class TlsUpstreams
{
    private readonly IReadOnlyDictionary<string, BackendTlsSettings> settings;
    private readonly IReadOnlyDictionary<string, ServedCertificate> certificates;

    /// <summary>The clients of all snapshots, so that connections outlive a change.</summary>
    private readonly ConcurrentDictionary<(BackendTlsSettings Tls, ServedCertificate? Certificate), Upstream> shared;

    /// <summary>The results of earlier lookups. Hashing the settings, which include CAs, takes much longer.</summary>
    private readonly ConcurrentDictionary<(BackendId Backend, string? Certificate), Upstream> byName = [];

    private TlsUpstreams(
        IReadOnlyDictionary<string, BackendTlsSettings> settings,
        IReadOnlyDictionary<string, ServedCertificate> certificates,
        TlsUpstreams? previous)
    {
        this.settings = settings;
        this.certificates = certificates;
        shared = previous?.shared ?? [];
        TrustedCas.Preload(settings.Values.Select(tls => tls.CaCertificates));
        var usedSettings = settings.Values.ToHashSet();
        var usedCertificates = new Lazy<HashSet<ServedCertificate>>(() => [.. certificates.Values]);
        foreach (var key in shared.Keys)
        {
            var hasOldCertificate = key.Certificate is not null && !usedCertificates.Value.Contains(key.Certificate);
            if (hasOldCertificate || !usedSettings.Contains(key.Tls))
                shared.TryRemove(key, out _);
        }
    }

    /// <summary>Returns the instance for a snapshot, which is the previous one if nothing has changed.</summary>
    /// <param name="certificates">The snapshot's parsed certificates, by name.</param>
    public static TlsUpstreams Update(
        TlsUpstreams? previous, RoutingSnapshot snapshot, IReadOnlyDictionary<string, ServedCertificate> certificates)
    {
        var isUnchanged = ReferenceEquals(snapshot.BackendTls, previous?.settings)
            && ReferenceEquals(certificates, previous?.certificates);
        return isUnchanged ? previous! : new TlsUpstreams(snapshot.BackendTls, certificates, previous);
    }

    /// <summary>Returns the client for a backend, or null if the backend does not use TLS.</summary>
    /// <param name="gatewayCertificate">The <see cref="GatewayPort.BackendClientCertificate"/> of a port.</param>
    public Upstream? Find(BackendId backend, string? gatewayCertificate)
    {
        if (!settings.TryGetValue(backend.Text, out var tls))
            return null;
        var name = tls.ClientCertificate ?? gatewayCertificate;
        if (byName.TryGetValue((backend, name), out var known))
            return known;
        var certificate = name is null ? null : certificates.GetValueOrDefault(name);
        var upstream = shared.GetOrAdd(
            (tls, certificate), key => new Upstream(key.Tls, key.Certificate?.ClientContext));
        return byName.GetOrAdd((backend, name), upstream);
    }
}
