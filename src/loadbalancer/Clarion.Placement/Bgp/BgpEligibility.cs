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
