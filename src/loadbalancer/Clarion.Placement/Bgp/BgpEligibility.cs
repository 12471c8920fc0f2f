using Clarion.Model.Advertisements;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Bgp;

/// <summary>
/// Determines which nodes are eligible to advertise a Service over BGP. In addition to the conditions in
/// <see cref="NodeEligibility{TRule}"/>, a node needs a matching BGPPeer.
/// </summary>
internal static class BgpEligibility
{
    public static NodeEligibility<BgpRule>? Compute(
        ClusterState cluster, ServiceFacts service, out PlacementReason reason) =>
        NodeEligibility<BgpRule>.Compute(
            cluster, cluster.BgpRules, service, isAnnouncing: _ => true, out reason,
            (rules, node) => HasPeer(cluster, service, rules, node) ? null : PlacementReason.NoPeer);

    /// <summary>
    /// Returns whether a node has stopped and must leave a Service to other nodes. A withdrawal resets connections, so
    /// it requires a node that passes kube-proxy's health check. Any other advertiser prevents a new route, which would
    /// otherwise appear whenever that node's kube-proxy or speaker restarts.
    /// </summary>
    /// <param name="isAdvertising">Whether the node advertises the Service now.</param>
    public static bool MustGiveWay(ClusterState cluster, ServiceFacts service, NodeName node, bool isAdvertising)
    {
        if (!cluster.StoppedNodes.Contains(node) || Compute(cluster, service, out _) is not { } eligibility)
            return false;
        var others = eligibility.FindEligible(cluster, cluster.ReadyNodes)
            .Where(other => !cluster.StoppedNodes.Contains(other));
        return isAdvertising ? others.Any(cluster.PassesHealthCheck) : others.Any();
    }

    private static bool HasPeer(
        ClusterState cluster, ServiceFacts service, ImmutableArray<BgpRule> rules, NodeFacts node)
    {
        foreach (var configuredPeer in cluster.Configuration.Peers)
        {
            // A peer with an invalid Node annotation still counts. Its session reports the error, which is more
            // specific than NoPeer.
            var peer = configuredPeer.ResolveForNode(node.Annotations, out _) ?? configuredPeer;
            if (!service.Addresses.Any(address => peer.CarriesFamily(address.Family)))
                continue;
            foreach (var rule in rules)
            {
                if (rule.SelectsPeer(peer.Name) && rule.SelectsNode(node.Labels) && peer.SelectsNode(node.Labels))
                    return true;
            }
        }

        return false;
    }
}
