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
    public static IEnumerable<Diagnostic> Find(GatewayView view, string kind, IRoute route, ParentReference parent)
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
        var gatewayTarget = new PolicyTarget("Gateway", gateway.Metadata.Key);
        PolicyTarget[] path =
        [
            new PolicyTarget("GatewayClass", new ObjectKey("", gateway.Spec.GatewayClassName)),
            gatewayTarget,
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
        var listenerFields = (set?.Spec.Listeners ?? gateway.Spec.Listeners).Index()
            .Where(entry => listeners.Contains(entry.Item))
            .Select(entry => RoutingDiagnostics.GetListenerField(entry.Index)).ToList();
        var foreignDenials = set is null
            ? FindForeignDenials(view, owner, gateway.Status.Conditions, listenerFields)
            : FindForeignDenials(view, gatewayTarget, gateway.Status.Conditions, [])
                .Concat(FindForeignDenials(view, owner, set.Status.Conditions, listenerFields));
        return FindPolicyDenials(view, gateway, path).Concat(foreignDenials).Concat(listenerFindings).Distinct();
    }

    private static ObjectId GetSubject(PolicyTarget target) => target.Key.ToObjectId(target.Kind);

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

    /// <summary>
    /// Returns the findings about the TrafficPolicies that make a target on the route's path fail closed. The Gateway's
    /// status stands in for them if the user cannot read the policies.
    /// </summary>
    private static List<Diagnostic> FindPolicyDenials(
        GatewayView view, Api.Gateways.Gateway gateway, PolicyTarget[] path)
    {
        var findings = TrafficPolicyFindings.FindDenials(view, path).ToList();
        if (findings.Count > 0)
            return findings;
        var target = new PolicyTarget("Gateway", gateway.Metadata.Key);
        return [.. FindRecorded(target, gateway.Status.Conditions, RoutingReason.PolicyNotEnforceable)];
    }

    /// <summary>Returns the findings about other products' policies that block a Gateway or ListenerSet.</summary>
    /// <param name="recorded">
    /// The object's conditions, which are used if the CLI found no policies. They do not identify a blocked listener.
    /// </param>
    /// <param name="listenerFields">The fields of the object's listeners that serve the route.</param>
    private static IEnumerable<Diagnostic> FindForeignDenials(
        GatewayView view, PolicyTarget target, IReadOnlyList<Condition>? recorded, List<string> listenerFields)
    {
        if (!view.Translation.ForeignPolicies.TryGetValue(target, out var report))
            return FindRecorded(target, recorded, RoutingReason.ForeignPolicyBlocksTraffic);
        return GatewayFindings.FromDiagnostics(view, report.Diagnostics.Where(diagnostic =>
            diagnostic.Effect == DiagnosticEffect.FailsClosed
            && (diagnostic.Field.Length == 0 || listenerFields.Contains(diagnostic.Field))));
    }

    private static IEnumerable<Diagnostic> FindRecorded(
        PolicyTarget target, IReadOnlyList<Condition>? conditions, RoutingReason reason) =>
        from condition in conditions ?? []
        where condition.Reason == reason.ToString()
        select GatewayFindings.FromCondition(GetSubject(target), condition);
}
