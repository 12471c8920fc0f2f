using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Caching;

namespace Clarion.Translation.Inputs;

/// <summary>
/// The <see cref="GatewayObjects"/> as the first tables of a <see cref="StepCache"/>. Steps read the cluster only
/// through this class, so the cache knows all their inputs. <see cref="GatewayObjects"/> describes each lookup.
/// </summary>
internal sealed class TrackedObjects
{
    private readonly InputTable<ObjectKey, ReferenceGrant> referenceGrants;
    private readonly Index<Grant, bool> grants;
    private readonly Step<string, ValueArray<(ForeignPolicyKind Kind, ForeignPolicy Policy)>> foreignPolicies;
    private readonly Step<string, LabelSet> namespaceLabels;
    private readonly Step<ObjectKey, Service> services;
    private readonly Step<ObjectKey, string> writeErrors;
    private readonly Step<ObjectKey, ValueArray<EndpointSlice>> slices;
    private readonly Step<ObjectKey, int> tlsSecretSizes;
    private readonly Step<ObjectKey, string> caBundleTexts;
    private readonly Step<ObjectKey, CaBundle> caCertificates;
    private readonly Step<DateTimeOffset, bool> hasPassed;
    private readonly Step<CertificateSource, CertificateLookup> certificates;
    private readonly Step<bool, ValueArray<Prefix>> nodeAddresses;
    private GatewayObjects current;

    public TrackedObjects(StepCache cache, GatewayObjects objects)
    {
        current = objects;
        Classes = new(cache);
        Gateways = new(cache);
        ListenerSets = new(cache);
        Routes = new(cache);
        BackendTlsPolicies = new(cache);
        TrafficPolicies = new(cache);
        IngressClasses = new(cache);
        Ingresses = new(cache);
        referenceGrants = new(cache);
        grants = cache.CreateIndex<Grant, bool>()
            .From(referenceGrants, grant => Grant.GetAll(grant).Select(entry => (entry, true)));

        foreignPolicies = cache.OnDemand((string ns) => ValueArray.Create(
            [.. current.ForeignPolicies.Where(entry => entry.Policy.Metadata.Key.Namespace == ns)]));
        namespaceLabels = cache.OnDemand((string ns) => current.GetNamespaceLabels(ns));
        services = cache.OnDemand((ObjectKey key) => current.FindService(key));
        writeErrors = cache.OnDemand((ObjectKey key) => current.FindServiceWriteError(key));
        slices = cache.OnDemand((ObjectKey key) => ValueArray.Create([.. current.GetEndpointSlices(key)]));
        tlsSecretSizes = cache.OnDemand((ObjectKey key) => current.GetTlsSecretSize(key));
        caBundleTexts = cache.OnDemand((ObjectKey key) => current.FindCaBundleText(key));
        caCertificates = cache.OnDemand((ObjectKey key) => current.FindCaCertificates(key));
        SecretContents = cache.OnDemand((ObjectKey key) => current.FindSecretContent(key));
        ConfigMapContents = cache.OnDemand((ObjectKey key) => current.FindConfigMapContent(key));
        ProxyPorts = cache.OnDemand(((ObjectKey Owner, int Port) key) => current.FindProxyPort(key.Owner, key.Port));
        nodeAddresses = cache.OnDemand((bool _) => NodeAddresses.Find(current.Nodes));
        hasPassed = cache.OnDemand((DateTimeOffset time) => current.Now > time);
        TlsSecrets = cache.OnDemand((CertificateSource source) => source.AcceptsAnyType
            ? (current.Ingress.FindTlsSecret ?? current.FindTlsSecret)(source.Secret)
            : current.FindTlsSecret(source.Secret));
        certificates = cache.OnDemand((CertificateSource source) =>
            CertificateLookup.Create(source, TlsSecrets.Find(source), hasPassed.Find));
    }

    public InputTable<ObjectKey, GatewayClass> Classes { get; }

    public InputTable<ObjectKey, Gateway> Gateways { get; }

    public InputTable<ObjectKey, ListenerSet> ListenerSets { get; }

    public InputTable<ResourceId, IRoute> Routes { get; }

    public InputTable<ObjectKey, BackendTlsPolicy> BackendTlsPolicies { get; }

    public InputTable<ObjectKey, TrafficPolicy> TrafficPolicies { get; }

    public InputTable<ObjectKey, IngressClass> IngressClasses { get; }

    public InputTable<ObjectKey, Ingress> Ingresses { get; }

    /// <summary>The chains and keys. Most steps need only <see cref="FindCertificate"/>.</summary>
    public Step<CertificateSource, TlsSecret> TlsSecrets { get; }

    public Step<ObjectKey, ObjectContent> SecretContents { get; }

    public Step<ObjectKey, ObjectContent> ConfigMapContents { get; }

    public Step<(ObjectKey Owner, int Port), int?> ProxyPorts { get; }

    public Tenancy Tenancy => current.Tenancy;

    public NamespaceLimits Limits => current.Limits;

    public bool AllowsExternalNames => current.AllowsExternalNames;

    public bool AllowsControlPlaneBackends => current.AllowsControlPlaneBackends;

    /// <summary>Whether Ingresses can use backends by DNS name, and JWKS URLs can have private addresses.</summary>
    public bool TrustsDestinations => AllowsExternalNames || !Tenancy.IsEnabled;

    public string? DefaultLoadBalancerClass => current.DefaultLoadBalancerClass;

    public string ComponentNamespace => current.Ingress.ComponentNamespace;

    /// <summary>When a certificate's validity or a session key changes next, or null. Not for steps.</summary>
    public DateTimeOffset? ValidUntil { get; private set; }

    public bool HasGrant(Grant grant) => grants[grant].Count > 0;

    public ValueArray<(ForeignPolicyKind Kind, ForeignPolicy Policy)> GetForeignPolicies(string ns) =>
        foreignPolicies.Find(ns);

    public LabelSet? GetNamespaceLabels(string ns) => namespaceLabels.Find(ns);

    public Service? FindService(ObjectKey key) => services.Find(key);

    public string? FindServiceWriteError(ObjectKey key) => writeErrors.Find(key);

    public IReadOnlyList<EndpointSlice> GetEndpointSlices(ObjectKey service) => slices.Find(service);

    public int GetTlsSecretSize(ObjectKey key) => tlsSecretSizes.Find(key);

    public CertificateLookup FindCertificate(CertificateSource source) => certificates.Find(source)!;

    public string? FindCaBundleText(ObjectKey key) => caBundleTexts.Find(key);

    public CaBundle? FindCaCertificates(ObjectKey key) => caCertificates.Find(key);

    public ObjectContent FindSecretContent(ObjectKey key) => SecretContents.Find(key)!;

    public ObjectContent FindConfigMapContent(ObjectKey key) => ConfigMapContents.Find(key)!;

    public int? FindProxyPort(ObjectKey owner, int port) => ProxyPorts.Find((owner, port));

    /// <summary>Returns the exception for some clients of a login, or null if there are no ranges.</summary>
    public LoginSkip? CreateLoginSkip(IReadOnlyList<Prefix>? ranges) =>
        ranges is null ? null : new LoginSkip(ranges, nodeAddresses.Find(true));

    /// <inheritdoc cref="SessionKeys.Derive"/>
    public IReadOnlyList<SessionKey> GetSessionKeys(params string[] owner)
    {
        if (current.SessionSecret is not { } secret)
            return [];
        var start = SessionKeys.GetPeriodStart(current.Now);

        // The read makes the step run again in the next period.
        hasPassed.Find(start + SessionKeys.Period);
        return SessionKeys.Derive(secret, start, owner);
    }

    public CaBundle ParseCaBundle(string text) => current.Ingress.ParseCaBundle(text);

    public TlsSecret ParseCertificate(ObjectContent secret) => current.Ingress.ParseCertificate(secret);

    /// <summary>Makes the next run of the cache read the changed objects.</summary>
    /// <param name="objects">The objects after the changes. They must have the same options as before.</param>
    public void Apply(GatewayObjects objects, IEnumerable<KeyValuePair<ResourceId, IObject?>> changes)
    {
        current = objects;
        if (objects.Now > ValidUntil)
            hasPassed.RefreshAll();
        foreach (var (id, version) in changes)
            Apply(id, version);
    }

    /// <summary>Updates <see cref="ValidUntil"/> after a run of the cache.</summary>
    public void UpdateValidity() =>
        ValidUntil = hasPassed.Keys.Where(time => time >= current.Now).Min(time => (DateTimeOffset?)time);

    private void Apply(ResourceId id, IObject? version)
    {
        var key = id.Key;
        switch (id.Kind)
        {
            case "GatewayClass":
                Classes.Set(key, (GatewayClass?)version);
                break;
            case "Gateway":
                Gateways.Set(key, (Gateway?)version);
                break;
            case "ListenerSet":
                ListenerSets.Set(key, (ListenerSet?)version);
                break;
            case "HTTPRoute" or "GRPCRoute" or "TLSRoute" or "TCPRoute" or "UDPRoute":
                Routes.Set(id, (IRoute?)version);
                break;
            case "BackendTLSPolicy":
                BackendTlsPolicies.Set(key, (BackendTlsPolicy?)version);
                break;
            case "TrafficPolicy":
                TrafficPolicies.Set(key, (TrafficPolicy?)version);
                break;
            case "IngressClass":
                IngressClasses.Set(key, (IngressClass?)version);
                break;
            case "Ingress":
                Ingresses.Set(key, (Ingress?)version);
                break;
            case "ReferenceGrant":
                referenceGrants.Set(key, (ReferenceGrant?)version);
                break;
            case TranslationChanges.ForeignPolicyKind:
                foreignPolicies.Refresh(key.Namespace);
                break;
            case "Namespace":
                namespaceLabels.Refresh(key.Name);
                break;
            case "Node":
                nodeAddresses.RefreshAll();
                break;
            case "Service":
                services.Refresh(key);
                writeErrors.Refresh(key);
                break;
            case "EndpointSlice":
                slices.Refresh(key);
                break;
            case "Secret":
                tlsSecretSizes.Refresh(key);
                TlsSecrets.Refresh(new CertificateSource(key, AcceptsAnyType: false));
                TlsSecrets.Refresh(new CertificateSource(key, AcceptsAnyType: true));
                SecretContents.Refresh(key);
                break;
            case "ConfigMap" or "ClusterTrustBundle":
                caBundleTexts.Refresh(key);
                caCertificates.Refresh(key);
                ConfigMapContents.Refresh(key);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(id), id.Kind, "The translation does not read this kind.");
        }
    }
}
