using Clarion.Api;
using Clarion.Flows.Planning;
using Clarion.Inputs.Flows;
using Clarion.Placement.Layer2;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the report sections that show each node's share of a Service's flows, or why the flows are not stable.
/// </summary>
internal static class FlowSections
{
    /// <summary>Computes the stable flows plan for a Service.</summary>
    /// <returns>
    /// The plan, or null if the Service does not use stable flows or the required objects cannot be read.
    /// <c>ReadError</c> is set if the speakers' ConfigurationStates cannot be read.
    /// </returns>
    public static async Task<(FlowPlan? Plan, string? ReadError)> ReadAsync(
        ClusterSession session, DryRun dryRun, ServiceView service, CancellationToken cancellationToken)
    {
        var snapshot = dryRun.Snapshot;
        if (!FlowServices.IsOptedIn(service.Object) || !snapshot.CanComputePlacement)
            return default;
        var result = await session.Client.ListAsync(
            Kinds.ConfigurationState, new Kubernetes.Client.ListQuery(snapshot.Namespace), cancellationToken);
        if (!result.TryGet(out var states, out var error))
            return (null, $"Stable flows were not checked: {error.Message}");
        var nodes = new FlowNodes(
            [.. snapshot.ClarionPods.Items.Where(pod => new ComponentPod(pod).IsSpeaker)], states.Items);
        var flowService =
            FlowServices.Read(snapshot.Services.Items, snapshot.EndpointSlices.Items, dryRun.LoadBalancerClass)
            .FirstOrDefault(entry => service.Name == new Model.Services.ServiceName(entry.Namespace, entry.Name));
        return (flowService is null ? null : FlowPlan.Create(flowService, nodes.GetRunningNodes(snapshot.Nodes.Items)),
            null);
    }

    public static IEnumerable<Section> Create(DryRun dryRun, ServiceView service, FlowPlan? plan)
    {
        if (plan is null)
            yield break;
        var reason = FlowReasons.Catalog[plan.Reason];
        var state = new Cell(reason.FormatMessage(plan.Detail), reason.Code);
        List<Fact> facts = [new("State", "state", state.WithTone(plan.Problems.Count == 0 ? Tone.Good : Tone.Warning))];
        if (plan.Service.IsSpread)
        {
            var nodes = SpreadNodes.Find(dryRun.Planner.ClusterState, service.Name).Where(plan.IsActiveOn);
            facts.Add(new Fact("Spread over", "spreadOver", Cell.FromList(nodes.Select(node => node.Value))));
        }

        yield return new FactsSection("stableFlows", facts) { Title = "Stable flows" };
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
