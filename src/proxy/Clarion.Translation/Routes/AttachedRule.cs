using Clarion.Routing.Snapshots;
using Clarion.Translation.Gateways;
using Clarion.Translation.Policies;

namespace Clarion.Translation.Routes;

/// <summary>A rule of an attached route on one listener.</summary>
/// <param name="Policies">The policies that its traffic passes, from the lowest precedence to the highest.</param>
internal sealed record AttachedRule(
    ListenerState Listener, IReadOnlyList<PolicyPart> Policies, IReadOnlyList<WeightedBackend> Backends)
{
    /// <summary>Returns the rules of a route, for each listener on which any policy affects the route.</summary>
    public static IEnumerable<AttachedRule> FindWithPolicies(RouteState route)
    {
        if (route.Part is not { } part)
            return [];
        var routePolicies = route.PolicyParts.ToList();
        return
            from listener in route.Listeners
            where listener.Error is null
                && routePolicies.Count + listener.Policies.Inherited.Count + listener.Policies.Own.Count > 0
            let inherited = listener.Policies.Inherited.Concat(listener.Policies.Own).Select(entry => entry.Part!)
            from rule in part.Rules.Select(rule => (rule.Policies, rule.Backends))
                .Concat(part.Streams.Select(rule => (rule.Policies, rule.Backends)))
            let own = (rule.Policies ?? []).Select(name => routePolicies.First(entry => entry.Name == name))
            select new AttachedRule(listener, [.. inherited, .. own], rule.Backends);
    }
}
