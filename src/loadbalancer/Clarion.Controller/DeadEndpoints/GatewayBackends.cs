using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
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

    /// <summary>Returns the authorization servers and content servers of accepted TrafficPolicies.</summary>
    public static IEnumerable<ObjectKey> Find(IEnumerable<TrafficPolicy> policies) =>
        from policy in policies
        let conditions = (policy.Status.Ancestors ?? [])
            .Where(ancestor => ancestor.ControllerName == ControllerNames.Gateway)
            .SelectMany(ancestor => ancestor.Conditions).ToList()
        where IsAccepted(conditions)
        let references = (policy.Spec.ErrorPages ?? []).Select(page => page.Body?.BackendRef)
            .Append(policy.Spec.DirectResponse?.Body?.BackendRef).Append(policy.Spec.ExternalAuth?.BackendRef)
            .Select(reference => reference?.ToBackendReference())
        from service in ToServices(references, policy.Metadata, AreReferencesGranted(conditions, policy.Metadata))
        select service;

    /// <summary>Returns a rule's backends, including those of its RequestMirror and ExternalAuth filters.</summary>
    private static IEnumerable<BackendReference?> GetReferences(
        IReadOnlyList<BackendReference> backends, IReadOnlyList<HttpRouteFilter> ruleFilters)
    {
        var filters = ruleFilters.Concat(backends.SelectMany(backend => backend.Filters ?? []));
        var filterBackends = filters.Select(
            filter => filter.RequestMirror?.BackendRef ?? filter.ExternalAuth?.BackendRef);
        return [.. backends, .. filterBackends];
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
