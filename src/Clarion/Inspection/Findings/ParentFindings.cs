using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>
/// Finds the problems of a route's Gateway, ListenerSet and listeners that keep traffic from reaching the route. The
/// route's own conditions do not report them.
/// </summary>
internal static class ParentFindings
{
    /// <summary>Returns the findings for one parentRef. A parent that Clarion does not manage has none.</summary>
    public static IEnumerable<Finding> Find(GatewayView view, string kind, IRoute route, ParentReference parent)
    {
        if (view.FindParent(route, parent) is not { } gateway || !view.Gateways.Contains(gateway))
            return [];
        var parentKey = new ObjectKey(parent.Namespace ?? route.Metadata.Namespace ?? "", parent.Name);
        var set = parent.Kind is null or "Gateway"
            ? null
            : view.Objects.ListenerSets.First(entry => entry.Metadata.Key == parentKey);
        var owner = new PolicyTarget(set is null ? "Gateway" : "ListenerSet", parentKey);
        var selected = (set?.Spec.Listeners ?? gateway.Spec.Listeners).Where(listener =>
            (parent.SectionName ?? listener.Name) == listener.Name && (parent.Port ?? listener.Port) == listener.Port);
        var listeners = KeepAttached(view, kind, route, gateway, set, [.. selected]);
        PolicyTarget[] path =
        [
            new PolicyTarget("GatewayClass", new ObjectKey("", gateway.Spec.GatewayClassName)),
            new PolicyTarget("Gateway", gateway.Metadata.Key),
            owner,
            .. listeners.Select(listener => owner with { Section = listener.Name }),
        ];
        var statuses = set is null ? gateway.Status.Listeners : set.Status.Listeners;
        var listenerFindings =
            from listener in listeners
            from status in statuses ?? []
            where status.Name == listener.Name
            from condition in status.Conditions ?? []
            where StopsTraffic(listener, condition)
            select GatewayFindings.FromCondition(GetSubject(owner), condition);
        return FindDenials(view, gateway, path).Concat(listenerFindings).DistinctBy(finding => finding.Message);
    }

    private static string GetSubject(PolicyTarget target) => $"{target.Kind}/{target.Key}";

    /// <summary>A stale proxy still serves traffic, and an unresolved authorization server fails closed.</summary>
    private static bool StopsTraffic(Listener listener, Condition condition) => condition switch
    {
        { Type: "Programmed", Status: "False" } => condition.Reason != nameof(RoutingReason.ProxyStale),
        { Type: "ResolvedRefs", Status: "False" } => listener.Filters?.Requests is { Count: > 0 },
        _ => false,
    };

    /// <summary>
    /// Returns the listeners that serve the route. If there are none, all selected listeners are returned, because a
    /// rejected listener is not in the snapshot.
    /// </summary>
    private static List<Listener> KeepAttached(
        GatewayView view, string kind, IRoute route, Api.Gateways.Gateway gateway, ListenerSet? set,
        List<Listener> selected)
    {
        var servingNames = view.Translation.Snapshot.Ports
            .Where(port => port.Gateway == gateway.Metadata.Key.ToString())
            .SelectMany(port => port.Listeners.Where(listener => Serves(port, listener, kind, route)))
            .Select(listener => listener.Name).ToHashSet();
        var prefix = set is null ? "" : $"{set.Metadata.Key}/";
        var attached = selected.FindAll(listener => servingNames.Contains(prefix + listener.Name));
        return attached.Count > 0 ? attached : selected;
    }

    private static bool Serves(GatewayPort port, GatewayListener listener, string kind, IRoute route)
    {
        var name = route.Metadata.Key.ToString();
        if (kind is "HTTPRoute" or "GRPCRoute")
            return listener.Rules.Any(rule => rule.Route == name && rule.IsGrpc == (kind == "GRPCRoute"));
        return kind.Equals($"{port.Protocol}Route", StringComparison.OrdinalIgnoreCase)
            && listener.Streams?.Any(rule => rule.Route == name) == true;
    }

    /// <summary>Returns the findings about the policies that make a target on the route's path fail closed.</summary>
    /// <remarks>
    /// The Gateway's status is also used, because the user may be unable to read the policies or their Secrets. Only
    /// the message of a condition identifies the blocked listener.
    /// </remarks>
    private static IEnumerable<Finding> FindDenials(GatewayView view, Api.Gateways.Gateway gateway, PolicyTarget[] path)
    {
        var findings = new List<Finding>();
        foreach (var target in path.Where(target => target.Section is null).Distinct())
        {
            findings.AddRange(TrafficPolicyFindings.FindForTarget(view, target.Kind, target.Key));
            if (view.Translation.ForeignPolicies.TryGetValue(target, out var notice))
                findings.Add(GatewayFindings.FromMessage(GetSubject(target), notice.Reason, notice.Message));
        }

        return findings.Concat(GatewayFindings.FindForGateway(view, gateway)).Where(finding => path.Any(target =>
            finding.Message.Contains($"all traffic of {target} is rejected", StringComparison.OrdinalIgnoreCase)));
    }
}
