using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Limits;

/// <summary>
/// Decides which objects of a namespace fit into its <see cref="NamespaceLimits"/>. Gateways and ListenerSets come
/// first, then policies, and then routes and Ingresses, each from the oldest to the newest.
/// </summary>
internal static class Admission
{
    /// <summary>The limit for the guards of one namespace's rejected routes and Ingresses.</summary>
    private const long MaxGuardBytes = 8 * NamespaceLimits.Mebibyte;

    /// <summary>Returns the Gateways, ListenerSets and policies that do not fit.</summary>
    public static List<(ResourceId Id, Rejection Rejection)> RejectParents(
        string ns, NamespaceLimits limits, IEnumerable<SizedObject> parents) =>
        [.. AddAll(new NamespaceUsage(ns, limits), parents).Select(entry => (entry.Object.Id, entry.Rejection))];

    /// <summary>Returns the routes and Ingresses that do not fit into what the other objects leave.</summary>
    public static List<(ResourceId Id, Rejection Rejection)> RejectRoutes(
        string ns, NamespaceLimits limits, IEnumerable<SizedObject> parents, IReadOnlyCollection<SizedObject> routes)
    {
        var usage = new NamespaceUsage(ns, limits);
        AddAll(usage, parents);
        var rejections = new List<(ResourceId Id, Rejection Rejection)>();
        var guardBytes = 0L;
        foreach (var (route, rejection) in AddAll(usage, routes))
        {
            guardBytes += route.GuardBytes;
            var allowsGuard = guardBytes <= MaxGuardBytes || limits == NamespaceLimits.None;
            rejections.Add((route.Id, rejection with { AllowsGuard = allowsGuard }));
        }

        if (rejections.TrueForAll(entry => entry.Rejection.AllowsGuard))
            return rejections;

        // Fail closed: without a guard, protected requests could reach the same backends through another route.
        // The routes that fit can keep guards, because a guard is no larger than the route.
        var suspension = new Rejection(RoutingReason.LimitExceeded.ToDiagnostic(
            $"No route or Ingress in namespace {ns} is served, because too many of them exceed its limit.",
            "Delete the routes and Ingresses that do not fit."));
        return [.. rejections.UnionBy(routes.Select(route => (route.Id, suspension)), entry => entry.Id)];
    }

    /// <returns>The objects that do not fit, in the order of their precedence.</returns>
    private static List<(SizedObject Object, Rejection Rejection)> AddAll(
        NamespaceUsage usage, IEnumerable<SizedObject> candidates)
    {
        var sorted = candidates.OrderBy(GetStage).ThenBy(entry => entry.CreatedAt)
            .ThenBy(entry => entry.Id.Kind == "ListenerSet").ThenBy(entry => entry.Id.Key)
            .ThenBy(entry => entry.Id.Kind, StringComparer.Ordinal);
        var rejected = new List<(SizedObject Object, Rejection Rejection)>();
        foreach (var candidate in sorted)
        {
            if (usage.TryAdd(candidate) is { } error)
                rejected.Add((candidate, new Rejection(error)));
        }

        return rejected;
    }

    private static int GetStage(SizedObject candidate) => candidate.Id.Kind switch
    {
        "Gateway" or "ListenerSet" => 0,
        "TrafficPolicy" => 1,
        _ => 2,
    };
}
