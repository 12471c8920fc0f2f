using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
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
        var set = view.ListenerSets.FirstOrDefault(
            entry => parent.Kind == "ListenerSet" && entry.Metadata.Key == parentKey);
        var selected = (
            from listener in set?.Spec.Listeners ?? gateway.Spec.Listeners
            where (parent.SectionName ?? listener.Name) == listener.Name
            where (parent.Port ?? listener.Port) == listener.Port
            select new ListenerName(set?.Metadata.Key, listener.Name).ToString()).ToList();
        var rules = view.Served.RulesByRoute[route.Metadata.Key.ToObjectId(kind)]
            .Where(rule => rule.Owner == gateway.Metadata.Key.ToObjectId("Gateway") && selected.Contains(rule.Listener))
            .ToList();

        // A rejected listener serves no rule, so all selected listeners count if there is none.
        return FindForListeners(view, gateway, rules.Count > 0 ? rules.Select(rule => rule.Listener) : selected)
            .Concat(TrafficPolicyFindings.FindDenials(view, rules));
    }

    /// <summary>Returns the findings of a Gateway that affect the traffic of some of its listeners.</summary>
    /// <param name="listenerNames">The names in the format of <see cref="ServedRule.Listener"/>.</param>
    public static IEnumerable<Diagnostic> FindForListeners(
        GatewayView view, Gateway gateway, IEnumerable<string> listenerNames)
    {
        var gatewayId = gateway.Metadata.Key.ToObjectId("Gateway");
        var fields = listenerNames.Distinct().Select(Locate).ToHashSet();
        var owners = fields.Select(entry => entry.Owner).Append(gatewayId).ToHashSet();

        // The findings of a TrafficPolicy have the cause of a denial.
        return from finding in GatewayFindings.FindForGateway(view, gateway)
               where finding.Effect != DiagnosticEffect.Ignored && finding.Related.Kind != "TrafficPolicy"
               where finding.Field.StartsWith("spec.listeners[", StringComparison.Ordinal)
                   ? fields.Contains((finding.Subject, finding.Field))
                   : owners.Contains(finding.Subject)
               select finding;

        (ObjectId Owner, string Field) Locate(string name)
        {
            if (ListenerName.Parse(name) is not ({ } setKey, var ownName))
                return (gatewayId, GetField(gateway.Spec.Listeners, name));

            var set = view.ListenerSets.FirstOrDefault(entry => entry.Metadata.Key == setKey);
            return (setKey.ToObjectId("ListenerSet"), GetField(set?.Spec.Listeners ?? [], ownName));
        }
    }

    private static string GetField(IEnumerable<Listener> listeners, string name) =>
        RoutingDiagnostics.GetListenerField(listeners.TakeWhile(listener => listener.Name != name).Count());
}
