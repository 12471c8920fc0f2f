using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>The input of a translation: all Kubernetes objects that affect Gateways, in any order.</summary>
/// <remarks><see cref="InputLoader"/> creates it.</remarks>
public sealed record GatewayObjects
{
    public static GatewayObjects Empty { get; } = new()
    {
        Classes = [], Gateways = [], ListenerSets = [], HttpRoutes = [], GrpcRoutes = [], TlsRoutes = [],
        TcpRoutes = [], UdpRoutes = [], BackendTlsPolicies = [], ReferenceGrants = [], GetNamespaceLabels = _ => null,
        FindService = _ => null, GetEndpointSlices = _ => [], FindCertificate = _ => null,
        FindCaCertificates = _ => null,
        FindProxyPort = (_, _) => null,
    };

    public required IEnumerable<GatewayClass> Classes { get; init; }

    public required IEnumerable<Gateway> Gateways { get; init; }

    /// <summary>The ListenerSets, which add listeners to Gateways.</summary>
    public required IEnumerable<ListenerSet> ListenerSets { get; init; }

    public required IEnumerable<HttpRoute> HttpRoutes { get; init; }

    public required IEnumerable<GrpcRoute> GrpcRoutes { get; init; }

    public required IEnumerable<StreamRoute> TlsRoutes { get; init; }

    public required IEnumerable<StreamRoute> TcpRoutes { get; init; }

    public required IEnumerable<StreamRoute> UdpRoutes { get; init; }

    /// <summary>The Ingresses and their classes. It is empty unless Ingress is enabled.</summary>
    public IngressObjects Ingress { get; init; } = IngressObjects.Empty;

    /// <summary>The routes of all kinds.</summary>
    public IEnumerable<(string Kind, IRoute Route)> Routes =>
        new (string Kind, IEnumerable<IRoute> Routes)[]
        {
            ("HTTPRoute", HttpRoutes), ("GRPCRoute", GrpcRoutes), ("TLSRoute", TlsRoutes), ("TCPRoute", TcpRoutes),
            ("UDPRoute", UdpRoutes),
        }.SelectMany(entry => entry.Routes, (entry, route) => (entry.Kind, route));

    public required IEnumerable<BackendTlsPolicy> BackendTlsPolicies { get; init; }

    public IEnumerable<TrafficPolicy> TrafficPolicies { get; init; } = [];

    /// <summary>The policies of other products, which Clarion reports but does not enforce.</summary>
    public IEnumerable<(ForeignPolicyKind Kind, ForeignPolicy Policy)> ForeignPolicies { get; init; } = [];

    /// <summary>
    /// Returns the content of a Secret of any type. A lookup makes the controller track the Secret until a full
    /// translation no longer looks it up, so look up only what a served object may reference.
    /// </summary>
    public Func<ObjectKey, ObjectContent> FindSecretContent { get; init; } = _ => ObjectContent.NotFound;

    /// <summary>Returns the content of a ConfigMap, in the same way as <see cref="FindSecretContent"/>.</summary>
    public Func<ObjectKey, ObjectContent> FindConfigMapContent { get; init; } = _ => ObjectContent.NotFound;

    /// <summary>The ReferenceGrants of all namespaces, which <see cref="ReferenceGrantValidator"/> enforces.</summary>
    public required IEnumerable<ReferenceGrant> ReferenceGrants { get; init; }

    /// <summary>Returns the labels of a namespace, or null if the namespace does not exist.</summary>
    public required Func<string, LabelSet?> GetNamespaceLabels { get; init; }

    /// <summary>Returns a Service, or null if it does not exist.</summary>
    public required Func<ObjectKey, Service?> FindService { get; init; }

    public required Func<ObjectKey, IEnumerable<EndpointSlice>> GetEndpointSlices { get; init; }

    /// <summary>
    /// Returns the certificate in a TLS Secret, or null if the Secret does not exist or has no valid certificate and
    /// key.
    /// </summary>
    public required Func<ObjectKey, TlsCertificate?> FindCertificate { get; init; }

    /// <summary>
    /// Returns whether a Secret of type <c>kubernetes.io/tls</c> exists. Error messages use this to distinguish a
    /// missing Secret from an invalid one.
    /// </summary>
    public Func<ObjectKey, bool> TlsSecretExists { get; init; } = _ => false;

    /// <summary>
    /// Returns the PEM CA certificates in the <c>ca.crt</c> entry of a ConfigMap. An object key without a namespace
    /// refers to a ClusterTrustBundle instead. Returns null if the object does not exist or has no valid certificates.
    /// </summary>
    public required Func<ObjectKey, string?> FindCaCertificates { get; init; }

    /// <summary>Returns the reason why a TLS Secret cannot be read, or null.</summary>
    public Func<ObjectKey, string?> FindTlsSecretError { get; init; } = _ => null;

    /// <summary>Returns whether a TLS Secret is waiting to be parsed in a later translation.</summary>
    public Func<ObjectKey, bool> IsTlsSecretPending { get; init; } = _ => false;

    /// <summary>Returns whether a CA bundle is waiting to be parsed in a later translation.</summary>
    public Func<ObjectKey, bool> IsCaBundlePending { get; init; } = _ => false;

    /// <summary>
    /// Returns the key to pass to <see cref="FindCaCertificates"/>, or null if the reference has an unsupported kind.
    /// </summary>
    /// <param name="ns">The namespace of the object that contains the reference.</param>
    internal static ObjectKey? GetCaCertificateKey(CaCertificateReference reference, string ns) => reference switch
    {
        { Group: null or "", Kind: null or "ConfigMap" } => new ObjectKey(reference.Namespace ?? ns, reference.Name),
        { Group: "certificates.k8s.io", Kind: "ClusterTrustBundle" } => new ObjectKey("", reference.Name),
        _ => null,
    };

    /// <summary>
    /// Returns a sentence with the API server's error if it rejected a generated Service or its EndpointSlices, for
    /// example because of a quota. Otherwise returns null.
    /// </summary>
    public Func<ObjectKey, string?> FindServiceWriteError { get; init; } = _ => null;

    /// <summary>Returns the proxy port for a Gateway port, or null if none is allocated.</summary>
    public required Func<ObjectKey, int, int?> FindProxyPort { get; init; }

    /// <summary>The time at which the validity periods of certificates are checked.</summary>
    public DateTimeOffset Now { get; init; }

    /// <summary>Whether every object can use backends by DNS name, such as ExternalName Services.</summary>
    public bool AllowsExternalNames { get; init; }

    /// <summary>Whether the API server and the kubelet's port can be backends.</summary>
    public bool AllowsControlPlaneBackends { get; init; }

    /// <summary>Whether Ingresses can use backends by DNS name, and JWKS URLs can have private addresses.</summary>
    internal bool TrustsDestinations => AllowsExternalNames || !Tenancy.IsEnabled;

    /// <summary>
    /// The <c>loadBalancerClass</c> of the Services of Gateways and IngressClasses, unless a TrafficPolicy sets one.
    /// If it is null, new Services get no class, and existing Services may have any class.
    /// </summary>
    public string? DefaultLoadBalancerClass { get; init; }

    /// <summary>The domains of each namespace, if multi-tenancy is on.</summary>
    public Tenancy Tenancy { get; init; } = Tenancy.Off;

    /// <summary>The limits of each namespace.</summary>
    public NamespaceLimits Limits { get; init; } = NamespaceLimits.None;

    /// <summary>
    /// Returns the size of a TLS Secret's chain and key in bytes, without parsing them, or 0 if it does not exist.
    /// </summary>
    public Func<ObjectKey, int> GetTlsSecretSize { get; init; } = _ => 0;

    /// <summary>Returns the text that <see cref="FindCaCertificates"/> would parse, or null if there is none.</summary>
    public Func<ObjectKey, string?> FindCaBundleText { get; init; } = _ => null;

    /// <summary>The objects of any kind that exceed a limit. Null before <c>Admission</c>.</summary>
    internal IReadOnlyDictionary<RouteId, Rejection>? Rejections { get; init; }

    /// <summary>The usage of each namespace. Null before <c>Admission</c>.</summary>
    internal Dictionary<string, NamespaceUsage>? Usage { get; init; }

    /// <summary>The index of <see cref="ReferenceGrants"/>. Null before <c>Admission</c>.</summary>
    internal GrantIndex? Grants { get; init; }

    /// <summary>The ListenerSets of each Gateway. Null before <c>Admission</c>.</summary>
    internal ILookup<ObjectKey?, ListenerSet>? ListenerSetsByParent { get; init; }

    /// <summary>Returns the Gateways whose class Clarion manages.</summary>
    public IEnumerable<Gateway> GetManagedGateways()
    {
        var classNames = GetManagedClasses().Select(entry => entry.Metadata.Name).ToHashSet(StringComparer.Ordinal);
        return Gateways.Where(gateway => classNames.Contains(gateway.Spec.GatewayClassName));
    }

    internal Rejection? FindRejection(string kind, ObjectKey key) =>
        Rejections?.GetValueOrDefault(new RouteId(kind, key));

    internal NamespaceUsage GetUsage(string ns) =>
        Usage!.TryGetValue(ns, out var usage) ? usage : Usage[ns] = new NamespaceUsage(ns, Limits);

    internal ImmutableArray<GatewayClass> GetManagedClasses() =>
        [.. Classes.Where(entry => entry.Spec.ControllerName == ControllerNames.Gateway)];
}
