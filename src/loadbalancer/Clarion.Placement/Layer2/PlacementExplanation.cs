using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Explains, for each node and each advertisement, how <see cref="OwnerSelector"/> chose the node that announces a
/// Service.
/// </summary>
/// <param name="Advertisements">The verdict for each L2Advertisement, sorted by name.</param>
/// <param name="Nodes">
/// The verdict for each node: first the owner, then its successors in failover order, then the remaining nodes by name.
/// Empty if the Service cannot be announced regardless of the nodes.
/// </param>
public sealed record PlacementExplanation(
    ImmutableArray<AdvertisementVerdict> Advertisements, ImmutableArray<NodeVerdict> Nodes)
{
    /// <summary>Explains the placement of a Service in the snapshot.</summary>
    /// <param name="cluster">The cluster snapshot.</param>
    /// <param name="name">A Service that has an address.</param>
    /// <param name="owner">The node on which the Service is placed, or null if there is none.</param>
    public static PlacementExplanation Create(ClusterState cluster, ServiceName name, NodeName? owner)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var service = cluster.Services[name];
        return new PlacementExplanation(
            AdvertisementVerdict.EvaluateAll(cluster, cluster.L2Rules, service),
            InterfaceEligibility.Compute(cluster, service, out _) is { } eligibility
                ? ExplainNodes(cluster, eligibility, owner) : []);
    }

    private static ImmutableArray<NodeVerdict> ExplainNodes(
        ClusterState cluster, NodeEligibility<L2Rule> eligibility, NodeName? owner)
    {
        ImmutableArray<NodeFacts> nodes = [.. cluster.Nodes.Values];
        var group = GroupEligibility.Compute(cluster, cluster.GetGroup(eligibility.Service.Name), nodes);
        var isIncluded = group.Included.Any(included => included.Service.Name == eligibility.Service.Name);
        var failoverOrder = isIncluded ? OwnerSelector.GetFailoverOrder(group.Group, cluster.ReadyNodes, owner) : [];
        var verdicts = ImmutableArray.CreateBuilder<NodeVerdict>(nodes.Length);
        foreach (var node in failoverOrder)
        {
            var reason = node.Node == owner ? NodeReason.Owner : NodeReason.Successor;
            verdicts.Add(new NodeVerdict(node.Node, reason, node.Weight));
        }
        var orderedNodes = failoverOrder.Select(ordered => ordered.Node).ToHashSet();
        var eligibleNodes = group.Group.Eligible.Select(eligible => eligible.Node).ToHashSet();
        var commonNodes = group.CommonNodes.Select(common => common.Name).ToHashSet();
        var attachedNodes = group.AttachedNodes.Select(attached => attached.Name).ToHashSet();
        foreach (var node in nodes.Where(node => !orderedNodes.Contains(node.Name)))
        {
            var isEligibleForGroup = isIncluded && eligibleNodes.Contains(node.Name);
            var reason = isEligibleForGroup ? NodeReason.SpeakerNotReady : NodeReason.NoCommonNode;
            if (isIncluded && !isEligibleForGroup && attachedNodes.Contains(node.Name))
                reason = NodeReason.KubeProxyUnhealthy;
            else if (isIncluded && !isEligibleForGroup && commonNodes.Contains(node.Name))
                reason = group.HostNode is null ? NodeReason.NotOnSubnet : NodeReason.AddressOfOtherNode;
            if (eligibility.FindIneligibilityReason(node) is { } ineligibilityReason)
                reason = NodeReasons.FromPlacementReason(ineligibilityReason);
            verdicts.Add(new NodeVerdict(node.Name, reason, 0));
        }

        return verdicts.ToImmutable();
    }
}

/// <summary>Whether one node announces one Service.</summary>
/// <param name="Node">The node.</param>
/// <param name="Reason">Why the node does or does not announce the Service.</param>
/// <param name="Weight">
/// The node's total weight from preferredNodeSelectors, or 0 if the node cannot announce the Service.
/// </param>
public readonly record struct NodeVerdict(NodeName Node, NodeReason Reason, int Weight);
