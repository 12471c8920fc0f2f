using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;
using Clarion.Routing.Distribution;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.GatewayController;

/// <summary>
/// Provides the Warning Events for the errors that proxies report about routes, Ingresses, IngressClasses and
/// TrafficPolicies. A Gateway's errors are in its <c>Programmed</c> condition instead.
/// </summary>
internal static class ProxyErrorEvents
{
    /// <summary>Returns at most one problem for each object, however many proxies report it.</summary>
    public static IEnumerable<(ObjectReference Target, Diagnostic Problem)> Find(
        ProxyHealth health, GatewayInformers informers) =>
        from proxy in health.Stale.DistinctBy(proxy => proxy.Subject)
        let target = FindTarget(proxy.Subject, informers)
        where target is not null
        select (target, RoutingReason.ProxyStale.ToDiagnostic(proxy.Detail, "See the proxy's log for further errors."));

    private static ObjectReference? FindTarget(string? subject, GatewayInformers informers)
    {
        var name = new QualifiedName(subject ?? "");
        var key = new ObjectKey(name.Namespace.ToString(), name.Name.ToString());
        return name.Kind switch
        {
            "HTTPRoute" => Find(informers.HttpRoutes, key),
            "GRPCRoute" => Find(informers.GrpcRoutes, key),
            "TLSRoute" => Find(informers.TlsRoutes, key),
            "TCPRoute" => Find(informers.TcpRoutes, key),
            "UDPRoute" => Find(informers.UdpRoutes, key),
            "Ingress" => Find(informers.Ingress.Ingresses, key),
            "IngressClass" => Find(informers.Ingress.Classes, key with { Namespace = "" }),
            nameof(PartKind.Policy) => Find(informers.TrafficPolicies, key),
            _ => null,
        };
    }

    private static ObjectReference? Find<T>(Informer<T> informer, ObjectKey key)
        where T : class, IObject => informer.Store.TryGet(key, out var target)
            ? ObjectReference.Create(informer.Kind, target) with { ResourceVersion = null }
            : null;
}
