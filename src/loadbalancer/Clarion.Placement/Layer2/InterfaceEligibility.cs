using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Placement.Cluster;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Applies the nodes' usable interfaces to layer 2 placement (docs/decisions/0401). A node whose interfaces are
/// unknown, such as a node that still runs MetalLB, is never excluded and never excludes another node.
/// </summary>
internal static class InterfaceEligibility
{
    /// <summary>The subnet outweighs the beacons, which a switch can drop while clients still connect.</summary>
    private const int OnSubnetScore = 2;

    private const int ConnectedScore = 1;

    /// <summary>Computes the nodes that are eligible for one Service in layer 2 mode.</summary>
    public static NodeEligibility<L2Rule>? Compute(
        ClusterState cluster, ServiceFacts service, out PlacementReason reason) =>
        NodeEligibility<L2Rule>.Compute(
            cluster, cluster.L2Rules, service,
            isAnnouncing: node => service.Addresses.Any(address => cluster.FindOwner(address) == node),
            out reason, CheckListedInterfaces);

    /// <summary>
    /// Keeps the nodes that are in the subnets of as many of a group's addresses as the best candidate. If no candidate
    /// is in any of the subnets, all nodes remain: the pool may be routed, or the interface may have no address.
    /// Among equal nodes, those whose interface seems to be disconnected are a last resort.
    /// </summary>
    /// <param name="services">The Services of the group.</param>
    /// <param name="nodes">The nodes that are eligible for all of the Services.</param>
    /// <param name="candidates">The nodes that can be assigned new addresses.</param>
    public static ImmutableArray<NodeFacts> KeepNodesOnSubnet(
        List<NodeEligibility<L2Rule>> services, ImmutableArray<NodeFacts> nodes, IReadOnlySet<NodeName> candidates)
    {
        var bestScore = 0;
        var worstScore = int.MaxValue;
        foreach (var node in nodes)
        {
            if (node.Interfaces is null)
                continue;
            var score = GetScore(services, node);
            worstScore = Math.Min(worstScore, score);
            if (score > bestScore && candidates.Contains(node.Name))
                bestScore = score;
        }

        if (worstScore >= bestScore)
            return nodes;
        return nodes.RemoveAll(
            node => node.Interfaces is not null && GetScore(services, node) < bestScore);
    }

    /// <summary>
    /// Avoids the nodes that fail kube-proxy's health check, if there is an alternative. Such a node may still forward
    /// traffic and a move resets connections, so an unhealthy owner gives way only to a node that passes the check.
    /// </summary>
    public static ImmutableArray<NodeFacts> KeepHealthyNodes(
        ClusterState cluster, ImmutableArray<NodeFacts> nodes, NodeName? owner)
    {
        var isOwnerUnhealthy = owner is { } name && cluster.FailsHealthCheck(name);
        var healthyNodes = isOwnerUnhealthy
            ? nodes.RemoveAll(node => !cluster.PassesHealthCheck(node.Name))
            : nodes.RemoveAll(node => cluster.FailsHealthCheck(node.Name));
        foreach (var node in healthyNodes)
        {
            if (cluster.Candidates.Contains(node.Name))
                return healthyNodes;
        }

        return nodes;
    }

    /// <summary>Rejects a node that has none of the interfaces in <c>spec.interfaces</c>.</summary>
    private static PlacementReason? CheckListedInterfaces(ImmutableArray<L2Rule> rules, NodeFacts node)
    {
        if (node.Interfaces is null)
            return null;
        foreach (var rule in rules)
        {
            // Gossip already removes a node that has no usable interface at all.
            if (rule.Interfaces.IsEmpty && rule.SelectsNode(node.Labels))
                return null;
        }

        foreach (var item in node.Interfaces.Items)
        {
            if (IsSelected(rules, node, item))
                return null;
        }

        return PlacementReason.NoListedInterface;
    }

    private static int GetScore(List<NodeEligibility<L2Rule>> services, NodeFacts node)
    {
        var score = 0;
        foreach (var eligibility in services)
        {
            foreach (var address in eligibility.Service.Addresses)
                score += GetScore(eligibility.Rules, node, address);
        }

        return score;
    }

    /// <summary>
    /// Rates a node's best selected interface for an address. This runs for every node and Service, so it must not
    /// allocate.
    /// </summary>
    private static int GetScore(ImmutableArray<L2Rule> rules, NodeFacts node, IpAddress address)
    {
        var bestScore = 0;
        foreach (var item in node.Interfaces!.Items)
        {
            var score = item.IsDisconnected ? 0 : ConnectedScore;
            if (item.IsOnLink(address))
                score += OnSubnetScore;
            if (score > bestScore && IsSelected(rules, node, item))
                bestScore = score;
        }

        return bestScore;
    }

    private static bool IsSelected(ImmutableArray<L2Rule> rules, NodeFacts node, UsableInterface item)
    {
        foreach (var rule in rules)
        {
            if ((rule.Interfaces.IsEmpty || rule.Interfaces.Contains(item.Name)) && rule.SelectsNode(node.Labels))
                return true;
        }

        return false;
    }
}
