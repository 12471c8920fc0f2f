using Clarion.Flows.Planning;
using Clarion.Placement.Layer2;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the report sections that show each node's share of a Service's flows, or why the flows are not stable.
/// </summary>
internal static class FlowSections
{
    public static IEnumerable<Section> Create(ClusterView cluster, ServiceView service)
    {
        if (service.Health.Flows is not { Plan: var plan } flows)
            yield break;
        var state = new Cell(flows.Cause?.Diagnostic.Message ?? plan.Detail, flows.Reason.Code);
        List<Fact> facts = [new("State", "state", state.WithTone(flows.Cause is null ? Tone.Good : Tone.Warning))];
        if (plan.Service.IsSpread)
        {
            var nodes = SpreadNodes.Find(cluster.State, service.Name).Where(plan.IsActiveOn);
            facts.Add(new Fact("Spread over", "spreadOver", Cell.FromList(nodes.Select(node => node.Value))));
        }

        yield return new FactsSection("stableFlows", facts) { Title = "Stable flows" };
        if (plan.LeavesNewFlowsToKubeProxy)
            yield break;
        yield return new TableSection(
            "flowShares", [new Column("NODE", "node"), new Column("SHARE", "percent"), new Column("PORTS", "ports"),
                new Column("TABLE", "table")],
            [.. plan.Ports.GroupBy(port => port.Slots.Version).SelectMany(group => CreateRows(plan, [.. group]))])
        {
            Title = "New flows",
        };
    }

    private static IEnumerable<Cell[]> CreateRows(FlowPlan plan, List<PlannedPort> ports)
    {
        var table = ports[0].Slots;
        var owners = table.GetOwners().ToList();
        var names = ports.Select(entry => $"{entry.Port.Address} {entry.Port.Protocol}/{entry.Port.Port}");
        foreach (var carrier in table.Carriers.Where(entry => plan.IsActiveOn(entry.Node)))
        {
            var percent = (int)Math.Round(100.0 * owners.Count(owner => owner == carrier) / owners.Count);
            yield return [carrier.Node.Value, new Cell($"{percent} %", percent), Cell.FromList(names), table.Version];
        }
    }
}
