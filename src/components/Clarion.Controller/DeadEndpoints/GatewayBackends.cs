using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Rules;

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
            route, route.Spec.Rules.SelectMany(rule => GetReferences(route, rule.BackendRefs, rule.Filters)))),
        .. grpcRoutes.SelectMany(route => GetServices(
            route, route.Spec.Rules.SelectMany(rule => GetReferences(route, rule.BackendRefs, rule.Filters)))),
        .. streamRoutes.SelectMany(route => GetServices(
            route, route.Spec.Rules.SelectMany(rule => rule.BackendRefs ?? []))),
    ];

    /// <summary>Returns whether the conditions include <c>Accepted=True</c>.</summary>
    public static bool IsAccepted(IEnumerable<Condition> conditions) =>
        conditions.Any(condition => condition is { Type: "Accepted", Status: ConditionTypes.True });

    /// <summary>
    /// Returns whether all references of an object to other namespaces have a ReferenceGrant, which a current
    /// <c>ResolvedRefs</c> condition shows.
    /// </summary>
    public static bool AreReferencesGranted(IEnumerable<Condition> conditions, ObjectMeta owner) => conditions.Any(
        condition => condition is { Type: "ResolvedRefs", Status: ConditionTypes.True }
            && condition.ObservedGeneration == owner.Generation);

    /// <summary>Returns the Services among an object's references that the object may use.</summary>
    public static IEnumerable<ObjectKey> ToServices(
        IEnumerable<BackendReference?> references, ObjectMeta owner, bool areReferencesGranted) => references
        .OfType<BackendReference>()
        .Where(reference => reference is { Group: null or "", Kind: null or "Service" })
        .Select(reference => new ObjectKey(reference.Namespace ?? owner.Key.Namespace, reference.Name))
        .Where(service => areReferencesGranted || service.Namespace == owner.Key.Namespace);

    /// <summary>
    /// Returns a rule's backends, including those of its RequestMirror and ExternalAuth filters and that of the route's
    /// external-auth annotation.
    /// </summary>
    private static IEnumerable<BackendReference?> GetReferences(
        IRoute route, IReadOnlyList<BackendReference> backends, IReadOnlyList<HttpRouteFilter> ruleFilters)
    {
        var filters = ruleFilters.Concat(backends.SelectMany(backend => backend.Filters ?? []));
        var filterBackends = filters.Select(
            filter => filter.RequestMirror?.BackendRef ?? filter.ExternalAuth?.BackendRef);
        return [.. backends, .. filterBackends, ExternalAuthAnnotation.FindBackend(route.Metadata)];
    }

    private static IEnumerable<ObjectKey> GetServices(IRoute route, IEnumerable<BackendReference?> references)
    {
        var conditions = (route.Status.Parents ?? [])
            .Where(parent => parent.ControllerName == ControllerNames.Gateway)
            .SelectMany(parent => parent.Conditions).ToList();
        return IsAccepted(conditions)
            ? ToServices(references, route.Metadata, AreReferencesGranted(conditions, route.Metadata))
            : [];
    }
}
