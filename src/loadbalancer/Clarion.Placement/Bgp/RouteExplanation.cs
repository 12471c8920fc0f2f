using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Bgp;

/// <summary>Explains, for each node and each advertisement, why a Service is or is not advertised over BGP.</summary>
/// <param name="Advertisements">The verdict for each BGPAdvertisement, sorted by name.</param>
/// <param name="Nodes">
/// The reason for each node, sorted by name. Empty if the Service cannot be advertised regardless of the nodes.
/// </param>
public sealed record RouteExplanation(
    ImmutableArray<AdvertisementVerdict> Advertisements, ImmutableArray<(NodeName Node, NodeReason Reason)> Nodes)
{
    /// <summary>Explains a Service that is in the snapshot and has an address.</summary>
    public static RouteExplanation Create(ClusterState cluster, ServiceName name)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var advertisements = AdvertisementVerdict.EvaluateAll(cluster, cluster.BgpRules, cluster.Services[name]);
        return new RouteExplanation(advertisements, ExplainNodes(cluster, name));
    }

    /// <summary>Returns the reason for each node. See <see cref="Nodes"/>.</summary>
    public static ImmutableArray<(NodeName Node, NodeReason Reason)> ExplainNodes(
        ClusterState cluster, ServiceName name)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        if (BgpEligibility.Compute(cluster, cluster.Services[name], out _) is not { } eligibility)
            return [];
        return [.. cluster.Nodes.Values.Select(node => (node.Name, GetNodeReason(cluster, eligibility, node)))];
    }

    /// <summary>
    /// For a Service that no L2Advertisement covers, returns <c>AnnouncedByBgp</c> if at least one node advertises it,
    /// and otherwise the reason why no node does.
    /// </summary>
    internal static PlacementReason GetPlacementReason(ClusterState cluster, ServiceFacts service)
    {
        if (BgpEligibility.Compute(cluster, service, out var reason) is not { } eligibility)
            return reason;
        if (eligibility.FindEligible(cluster, cluster.ReadyNodes).Any())
            return PlacementReason.AnnouncedByBgp;
        var eligibleNodes = eligibility.FilterEligible([.. cluster.Nodes.Values], out reason);
        return eligibleNodes.IsEmpty ? reason : PlacementReason.NoSpeaker;
    }

    private static NodeReason GetNodeReason(
        ClusterState cluster, NodeEligibility<BgpRule> eligibility, NodeFacts node)
    {
        if (eligibility.FindIneligibilityReason(node) is { } ineligibilityReason)
            return NodeReasons.FromPlacementReason(ineligibilityReason);
        return cluster.ReadyNodes.Contains(node.Name) ? NodeReason.Owner : NodeReason.SpeakerNotReady;
    }
}
