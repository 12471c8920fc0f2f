using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Tls;
using Clarion.Routing.Collections;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Clarion.Tls;

namespace Clarion.Proxy.Configuration;

/// <summary>
/// An immutable routing snapshot that is indexed for lookups. A request keeps the snapshot that it started with.
/// </summary>
internal sealed class ServedSnapshot
{
    private readonly Dictionary<(int Port, bool IsUdp), (GatewayPort Port, RouteTable Table)> ports = [];
    private readonly List<ProxyError> errors = [];

    /// <summary>The TLS errors of the hosts of each IngressClass, by proxy port and hostname.</summary>
    private readonly Dictionary<int, TrieDictionary<ProxyError>> hostErrors = [];

    private readonly TrieDictionary<ServedCertificate> certificates;
    private readonly TrieDictionary<EndpointPool> endpointPools;
    private readonly TlsUpstreams tlsUpstreams;
    private readonly Upstream cleartextUpstream;

    /// <param name="previous">
    /// The previous snapshot, whose unchanged route tables are reused, or null for the first one.
    /// </param>
    public ServedSnapshot(
        RoutingSnapshot snapshot,
        CertificateCache certificates,
        BackendCache backends,
        ServedSnapshot? previous = null)
    {
        Generation = (previous?.Generation ?? 0) + 1;
        Source = snapshot;
        var pathTables = new PathTableCache();
        foreach (var port in snapshot.Ports)
            AddPort(port, previous, pathTables);
        this.certificates = certificates.Update(snapshot);
        if (certificates.Errors.Count > 0)
            errors.AddRange(GetCertificateErrors(snapshot, certificates));
        errors.AddRange(GetTlsErrors(snapshot));
        TrustedCas.Preload(snapshot.Ports.SelectMany(port => port.Listeners)
            .Select(listener => listener.ClientValidation?.CaCertificates));
        foreach (var port in snapshot.Ports.Where(port => port is { Protocol: PortProtocol.Tls, Hosts: not null }))
            UpdateHosts(port, previous);
        endpointPools = backends.UpdateEndpointPools(snapshot);
        cleartextUpstream = backends.CleartextUpstream;
        tlsUpstreams = TlsUpstreams.Update(previous?.tlsUpstreams, snapshot, this.certificates);
    }

    /// <summary>A number that identifies the snapshot in this process without keeping it in memory.</summary>
    public long Generation { get; }

    public RoutingSnapshot Source { get; }

    /// <summary>The ports and certificates that are not in effect.</summary>
    public IReadOnlyList<ProxyError> Errors => errors;

    /// <summary>Returns the results of a health check, or null if the check is not running.</summary>
    public Func<HealthCheckTarget, BackendHealth?> FindHealth { get; init; } = _ => null;

    /// <inheritdoc cref="RoutingSnapshot.Policies"/>
    public IReadOnlyDictionary<string, ProxyPolicy> Policies => Source.Policies;

    public IEnumerable<(int Port, bool IsUdp)> ProxyPorts => ports.Keys;

    /// <summary>Returns the Gateway port and its route table, or null if no Gateway uses the proxy port.</summary>
    public (GatewayPort Port, RouteTable Table)? FindPort(int proxyPort, bool isUdp = false) =>
        ports.TryGetValue((proxyPort, isUdp), out var entry) ? entry : null;

    /// <summary>
    /// Returns the certificate, versions and cipher suites for a client's handshake with a listener, or null if the
    /// listener has no usable certificate or unusable TLS settings. The listener must then reject the handshake.
    /// </summary>
    public TlsServerOptions? CreateTlsOptions(
        GatewayPort port, GatewayListener listener, ClientHello hello, DateTimeOffset now)
    {
        var requirements = TlsRequirements.Get(listener.Tls);
        if (!hello.SupportsTls13)
            hello = hello with { KeyTypes = hello.KeyTypes & requirements.Tls12KeyTypes };
        var selected = ServedCertificate.Select(GetUsableCertificates(port, listener), hello, now);
        return selected is null ? null : requirements.CreateOptions(selected);
    }

    /// <inheritdoc cref="EffectivePolicy.Create"/>
    public EffectivePolicy GetPolicy(
        GatewayPort port, GatewayListener? listener, IReadOnlyList<string>? rulePolicies, bool isForSolver = false) =>
        EffectivePolicy.Create(Policies, port, listener, rulePolicies, isForSolver);

    /// <summary>Returns whether the snapshot contains a policy.</summary>
    public bool HasPolicy(string name) => Policies.ContainsKey(name);

    /// <summary>Returns the ready endpoints of a backend. The pool can be empty.</summary>
    public EndpointPool GetEndpoints(BackendId backend) => endpointPools.Find(backend.Text) ?? EndpointPool.Empty;

    /// <summary>Returns the client that connects from a Gateway port to a backend's endpoints.</summary>
    public Upstream GetUpstream(BackendId backend, GatewayPort port) =>
        GetUpstream(backend, port.BackendClientCertificate);

    /// <param name="clientCertificate">The <see cref="GatewayPort.BackendClientCertificate"/> of a port.</param>
    public Upstream GetUpstream(BackendId backend, string? clientCertificate) =>
        tlsUpstreams.Find(backend, clientCertificate) ?? cleartextUpstream;

    /// <summary>
    /// Returns a listener's own certificates or, if it has none, the default. A guard has no default.
    /// </summary>
    public List<ServedCertificate> GetUsableCertificates(GatewayPort port, GatewayListener listener)
    {
        var usable = (listener.Certificates ?? []).Select(name => certificates.GetValueOrDefault(name))
            .OfType<ServedCertificate>().ToList();
        if (usable.Count == 0 && !listener.IsGuard && port.DefaultCertificate is { } defaultName
            && certificates.GetValueOrDefault(defaultName) is { } defaultCertificate)
            usable.Add(defaultCertificate);
        return usable;
    }

    private static IEnumerable<ProxyError> GetCertificateErrors(RoutingSnapshot snapshot, CertificateCache cache) => (
        from port in snapshot.Ports
        from name in port.AllListeners.SelectMany(listener => listener.Certificates ?? [])
            .Concat(port.AllListeners.SelectMany(listener => listener.Rules).SelectMany(rule => rule.Backends)
                .Select(backend => snapshot.BackendTls.GetValueOrDefault(backend.Name?.Text ?? "")?.ClientCertificate))
            .Append(port.BackendClientCertificate).Append(port.DefaultCertificate).OfType<string>()
        let error = cache.Errors.GetValueOrDefault(name)
        where error is not null
        select new ProxyError(port.Gateway, $"Cannot load certificate {name}: {error.TrimEnd('.')}.")).Distinct();

    private IEnumerable<ProxyError> GetTlsErrors(RoutingSnapshot snapshot) =>
        from port in snapshot.Ports
        from listener in port.Listeners.Where(listener => listener.Tls is not null)
        let error = FindTlsError(port, listener)
        where error is not null
        select error;

    private ProxyError? FindTlsError(GatewayPort port, GatewayListener? listener) => listener?.Tls is { } settings
        && TlsRequirements.Get(settings).FindError(GetUsableCertificates(port, listener)) is { } error
            ? new ProxyError(port.Gateway, $"Listener {listener.Name} {error}")
            : null;

    /// <summary>Loads the CAs and checks the TLS settings of the hosts that have changed.</summary>
    private void UpdateHosts(GatewayPort port, ServedSnapshot? previous)
    {
        var hosts = port.Hosts!;
        var previousErrors = previous?.hostErrors.GetValueOrDefault(port.ProxyPort);
        var previousHosts = previousErrors is null ? null : previous!.FindPort(port.ProxyPort)?.Port.Hosts;
        var names = hosts.FindChangedKeys(previousHosts ?? new TrieDictionary<GatewayListener>()).ToList();
        TrustedCas.Preload(names.Select(name => hosts.Find(name)?.ClientValidation?.CaCertificates));

        // Only a list of cipher suites depends on the key types of the certificates.
        if (!ReferenceEquals(certificates, previous?.certificates)
            && port.Listeners.Any(listener => listener.Tls?.CipherSuites is not null))
            names = [.. names.Union(hosts.Keys)];
        var currentErrors = (previousHosts is null ? new TrieDictionary<ProxyError>() : previousErrors!)
            .Update(names.Select(name => (name, FindTlsError(port, hosts.Find(name)))));
        hostErrors[port.ProxyPort] = currentErrors;
        errors.AddRange(currentErrors.Values);
    }

    /// <summary>Indexes a port. If that fails, the port is closed, because its old rules may allow too much.</summary>
    private void AddPort(GatewayPort port, ServedSnapshot? previous, PathTableCache pathTables)
    {
        var key = (port.ProxyPort, port.Protocol == PortProtocol.Udp);
        try
        {
            var (oldPort, oldTable) = previous?.ports.GetValueOrDefault(key) ?? default;
            var table = ReferenceEquals(oldPort, port) ? oldTable : new RouteTable(port, oldTable, pathTables);
            ports.Add(key, (port, table));
        }
        catch (Exception exception)
        {
            errors.Add(new ProxyError(
                port.Gateway, $"Port {port.Port} is closed because of an error: {exception.Message.TrimEnd('.')}."));
        }
    }
}
