using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>
/// Finds the backend Services of Clarion's Gateways. It relies on the route status that the gateway controller wrote
/// instead of repeating the translation.
/// </summary>
internal static class GatewayBackends
{
    public static HashSet<ObjectKey> Find(
        IEnumerable<HttpRoute> httpRoutes, IEnumerable<GrpcRoute> grpcRoutes, IEnumerable<StreamRoute> streamRoutes) =>
    [
        .. httpRoutes.SelectMany(route => GetServices(
            route, route.Spec.Rules.SelectMany(rule => GetReferences(rule.BackendRefs, rule.Filters)))),
        .. grpcRoutes.SelectMany(route => GetServices(
            route, route.Spec.Rules.SelectMany(rule => GetReferences(rule.BackendRefs, rule.Filters)))),
        .. streamRoutes.SelectMany(route => GetServices(
            route, route.Spec.Rules.SelectMany(rule => rule.BackendRefs ?? []))),
    ];

    /// <summary>Returns a rule's backends, including those of its RequestMirror and ExternalAuth filters.</summary>
    private static IEnumerable<BackendReference> GetReferences(
        IReadOnlyList<BackendReference> backends, IReadOnlyList<HttpRouteFilter> ruleFilters)
    {
        var filters = ruleFilters.Concat(backends.SelectMany(backend => backend.Filters ?? []));
        var filterBackends = filters.Select(
            filter => filter.RequestMirror?.BackendRef ?? filter.ExternalAuth?.BackendRef);
        return backends.Concat(filterBackends.OfType<BackendReference>());
    }

    private static IEnumerable<ObjectKey> GetServices(IRoute route, IEnumerable<BackendReference> references)
    {
        var conditions = (route.Status.Parents ?? [])
            .Where(parent => parent.ControllerName == ControllerNames.Gateway)
            .SelectMany(parent => parent.Conditions)
            .Where(condition => condition.Status == ConditionTypes.True).ToList();
        if (!conditions.Exists(condition => condition.Type == "Accepted"))
            return [];

        // A reference to another namespace needs a ReferenceGrant. ResolvedRefs shows that all references have one.
        var areReferencesGranted = conditions.Exists(
            condition => condition.Type == "ResolvedRefs" && condition.ObservedGeneration == route.Metadata.Generation);
        var routeNamespace = route.Metadata.Key.Namespace;
        return references
            .Where(reference => reference is { Group: null or "", Kind: null or "Service" })
            .Select(reference => new ObjectKey(reference.Namespace ?? routeNamespace, reference.Name))
            .Where(service => areReferencesGranted || service.Namespace == routeNamespace);
    }
}
