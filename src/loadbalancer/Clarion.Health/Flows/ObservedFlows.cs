using Clarion.Api.Reports;
using Clarion.Flows.Planning;
using Clarion.Health.Facts;
using Clarion.Model.Services;

namespace Clarion.Health.Flows;

/// <summary>The flow plans that follow from the speakers' reports, and the nodes that take part in them.</summary>
internal sealed class ObservedFlows
{
    public ObservedFlows(HealthInput input, IReadOnlyDictionary<NodeName, ObservedNode> nodes)
    {
        NodesWithoutSpeaker = nodes.Values.SelectMany(node => node.Report?.StableFlows.NodesWithoutSpeaker ?? [])
            .Select(name => new NodeName(name))
            .ToHashSet();
        NotReadyNodes = (
            from node in nodes.Values
            where node.State == ReportState.NodeNotReady
            from address in IpAddress.ParseDistinct((node.Resource.Status.Addresses ?? []).Select(item => item.Address))
            select (Address: address, node.Name)).ToLookup(entry => entry.Address, entry => entry.Name);
        Nodes =
        [
            .. input.FlowNodes
                .Where(node => nodes[node.Name].State is not (ReportState.NodeDead or ReportState.NodeNotReady))
                .Select(node => Observe(node, nodes[node.Name].Report?.StableFlows)),
        ];
        var flowNodes = Nodes.Select(node => node.Node).ToList();
        // Without the nodes and endpoints, every Service would appear to have no carrier.
        Plans = (input.ObjectsError is null ? input.FlowServices : []).ToDictionary(
            service => new ServiceName(service.Namespace, service.Name),
            service => FlowPlan.Create(service, flowNodes));
    }

    /// <summary>The live nodes, or no nodes if no Service requests stable flows.</summary>
    public IReadOnlyList<ObservedFlowNode> Nodes { get; }

    /// <summary>The nodes that a speaker has excluded from its plans because it reaches no speaker there.</summary>
    public IReadOnlySet<NodeName> NodesWithoutSpeaker { get; }

    /// <summary>The NotReady nodes by address. The speakers use them as carriers while they respond.</summary>
    public ILookup<IpAddress, NodeName> NotReadyNodes { get; }

    /// <summary>The plan of each Service that has an IP and requests stable flows.</summary>
    public IReadOnlyDictionary<ServiceName, FlowPlan> Plans { get; }

    private ObservedFlowNode Observe(FlowNode node, StableFlowsSection? section)
    {
        if (NodesWithoutSpeaker.Contains(node.Name))
            return new ObservedFlowNode(node with { Report = new NodeFlowReport(FlowReason.PodsWithoutSpeaker) }, null);
        if (node.Report.Reason != FlowReason.Stable || section is null or { IsEnabled: true, Reason: null })
            return new ObservedFlowNode(node, null);
        if (!section.IsEnabled)
            return new ObservedFlowNode(node with { Report = new NodeFlowReport(FlowReason.NotEnabled) }, null);

        var report = NodeFlowReport.Parse(section.Reason, section.Detail);
        return new ObservedFlowNode(node with { Report = report }, section);
    }
}

/// <summary>A live node with the stable flows section of its current report, or null if there is none.</summary>
internal sealed record ObservedFlowNode(FlowNode Node, StableFlowsSection? Section)
{
    /// <summary>The IPs for which the node reports rules and probe results.</summary>
    public HashSet<IpAddress> Addresses { get; } = [.. IpAddress.ParseDistinct(Section?.Addresses ?? [])];
}
