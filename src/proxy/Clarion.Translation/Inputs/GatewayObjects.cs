using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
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
        FindService = _ => null, GetEndpointSlices = _ => [], FindTlsSecret = _ => null,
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
    /// Returns the content of a Secret of any type. A lookup makes the controller track the Secret for as long as
    /// the translation uses it, so look up only what a served object may reference.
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

    /// <summary>Parses a Secret of type <c>kubernetes.io/tls</c>, or returns null if there is none.</summary>
    public required Func<ObjectKey, TlsSecret?> FindTlsSecret { get; init; }

    /// <summary>
    /// Returns the PEM CA certificates in the <c>ca.crt</c> entry of a ConfigMap. An object key without a namespace
    /// refers to a ClusterTrustBundle instead. Returns null if the object or the entry does not exist.
    /// </summary>
    public required Func<ObjectKey, CaBundle?> FindCaCertificates { get; init; }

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

    /// <summary>
    /// Receives the ports of all Gateways and IngressClasses whenever they change, and updates the results of
    /// <see cref="FindProxyPort"/>.
    /// </summary>
    public Action<IReadOnlyCollection<PortRequest>> AllocateProxyPorts { get; init; } = _ => { };

    /// <summary>The time at which the validity periods of certificates are checked.</summary>
    public DateTimeOffset Now { get; init; }

    public IEnumerable<Node> Nodes { get; init; } = [];

    /// <summary>The secret from which the keys of sign-ins are derived, or null if no proxy gets the result.</summary>
    public byte[]? SessionSecret { get; init; }

    /// <summary>Whether every object can use backends by DNS name, such as ExternalName Services.</summary>
    public bool AllowsExternalNames { get; init; }

    /// <summary>Whether the API server and the kubelet's port can be backends.</summary>
    public bool AllowsControlPlaneBackends { get; init; }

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

    /// <summary>Returns the objects of all lists as the changes that add them, oldest first.</summary>
    /// <remarks>The number of Secrets that are read by name is limited, and older objects read theirs first.</remarks>
    internal TranslationChanges ListAll()
    {
        (string Kind, IEnumerable<IObject> Items)[] lists =
        [
            ("GatewayClass", Classes), ("Gateway", Gateways), ("ListenerSet", ListenerSets),
            ("BackendTLSPolicy", BackendTlsPolicies), ("TrafficPolicy", TrafficPolicies),
            ("ReferenceGrant", ReferenceGrants), ("IngressClass", Ingress.Classes), ("Ingress", Ingress.Ingresses),
        ];
        var all = lists.SelectMany(list => list.Items, (list, item) => (list.Kind, Item: item))
            .Concat(Routes.Select(route => (route.Kind, Item: (IObject)route.Route)))
            .OrderBy(entry => entry.Item.Metadata.CreationTimestamp).ThenBy(entry => entry.Item.Metadata.Key);
        var changes = new TranslationChanges();
        foreach (var (kind, item) in all)
            changes.Add(kind, item.Metadata.Key, item);
        return changes;
    }
}
