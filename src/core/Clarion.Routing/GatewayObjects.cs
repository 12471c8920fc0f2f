using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Model.Selectors;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing;

/// <summary>All objects that decide what Gateways do, as the API server has them, in any order.</summary>
/// <remarks>Required, so that neither the controller nor the command line can forget a kind.</remarks>
public sealed record GatewayObjects
{
    public static GatewayObjects None { get; } = new()
    {
        Classes = [], Gateways = [], ListenerSets = [], HttpRoutes = [], GrpcRoutes = [], TlsRoutes = [],
        TcpRoutes = [], UdpRoutes = [], BackendTlsPolicies = [], Grants = [], LabelsOfNamespace = _ => null,
        FindService = _ => null, SlicesOfService = _ => [], FindCertificate = _ => null, FindAuthorities = _ => null,
        ProxyPortOf = (_, _) => null,
    };

    public required IEnumerable<GatewayClass> Classes { get; init; }

    public required IEnumerable<Gateway> Gateways { get; init; }

    /// <summary>More listeners for them.</summary>
    public required IEnumerable<ListenerSet> ListenerSets { get; init; }

    public required IEnumerable<HttpRoute> HttpRoutes { get; init; }

    public required IEnumerable<GrpcRoute> GrpcRoutes { get; init; }

    public required IEnumerable<StreamRoute> TlsRoutes { get; init; }

    public required IEnumerable<StreamRoute> TcpRoutes { get; init; }

    public required IEnumerable<StreamRoute> UdpRoutes { get; init; }

    /// <summary>Those of all kinds.</summary>
    public IEnumerable<(string Kind, IRoute Route)> Routes =>
        new (string Kind, IEnumerable<IRoute> Routes)[]
        {
            ("HTTPRoute", HttpRoutes), ("GRPCRoute", GrpcRoutes), ("TLSRoute", TlsRoutes), ("TCPRoute", TcpRoutes),
            ("UDPRoute", UdpRoutes),
        }.SelectMany(one => one.Routes, (one, route) => (one.Kind, route));

    public required IEnumerable<BackendTlsPolicy> BackendTlsPolicies { get; init; }

    public required IEnumerable<ReferenceGrant> Grants { get; init; }

    /// <summary>
    /// While it equals that of the last time, all Services, EndpointSlices, ReferenceGrants, BackendTLSPolicies and
    /// their authorities are as they were; null: nobody knows.
    /// </summary>
    public object? VersionOfBackends { get; init; }

    /// <summary>Whether an object may name another one; across namespaces a ReferenceGrant must say so.</summary>
    /// <param name="kind">Of core.</param>
    internal bool IsPermitted((string Group, string Kind, string Namespace) from, string kind, ObjectKey to) =>
        to.Namespace == from.Namespace || Grants.Any(grant => grant.Metadata.Namespace == to.Namespace
            && grant.Spec.From.Any(one => (one.Group, one.Kind, one.Namespace) == from)
            && grant.Spec.To.Any(one => one.Kind == kind && one.Group.Length == 0
                && (string.IsNullOrEmpty(one.Name) || one.Name == to.Name)));

    /// <summary>Labels of a namespace; null: it does not exist.</summary>
    public required Func<string, LabelSet?> LabelsOfNamespace { get; init; }

    /// <summary>Null: it does not exist.</summary>
    public required Func<ObjectKey, Service?> FindService { get; init; }

    public required Func<ObjectKey, IEnumerable<EndpointSlice>> SlicesOfService { get; init; }

    /// <summary>What a Secret has for TLS; null: it does not exist, or has no certificate with its key.</summary>
    public required Func<ObjectKey, TlsCertificate?> FindCertificate { get; init; }

    /// <summary>
    /// Authorities in <c>ca.crt</c> of a ConfigMap or, without a namespace, in a ClusterTrustBundle, as PEM; null: it
    /// does not exist, or has none.
    /// </summary>
    public required Func<ObjectKey, string?> FindAuthorities { get; init; }

    /// <summary>What to ask <see cref="FindAuthorities"/> for; null: its kind has none.</summary>
    /// <param name="space">That of the object with the reference.</param>
    internal static ObjectKey? KeyOf(AuthorityReference reference, string space) => reference switch
    {
        { Group: null or "", Kind: null or "ConfigMap" } => new ObjectKey(reference.Namespace ?? space, reference.Name),
        { Group: "certificates.k8s.io", Kind: "ClusterTrustBundle" } => new ObjectKey("", reference.Name),
        _ => null,
    };

    /// <summary>Why the API server does not take a Gateway's Service, as for a quota; null: it does.</summary>
    public Func<ObjectKey, string?> RefusalOf { get; init; } = _ => null;

    /// <summary>On which port the proxies listen for a port of a Gateway; null: there is none left.</summary>
    public required Func<ObjectKey, int, int?> ProxyPortOf { get; init; }
}
