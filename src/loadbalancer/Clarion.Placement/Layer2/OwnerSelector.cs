using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Selects the owner of a group. The selection is deterministic: every node gets the same result from the same inputs,
/// in any order.
/// </summary>
public static class OwnerSelector
{
    /// <summary>
    /// Selects the owner of a group. The current owner keeps the group while it is eligible. Otherwise, the eligible
    /// candidates are compared by highest weight, then lowest load, then lowest hash rank.
    /// </summary>
    /// <param name="group">The group to place.</param>
    /// <param name="candidates">The nodes that can be assigned a new group.</param>
    /// <param name="owner">The ready node that already announces the group, if any.</param>
    /// <param name="getLoad">Returns the load of a node. Pass null to ignore loads.</param>
    public static PlacementDecision SelectOwner(
        AddressGroup group, IReadOnlySet<NodeName> candidates, NodeName? owner, Func<NodeName, int>? getLoad = null)
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(candidates);
        if (group.Eligible.IsEmpty)
            return new PlacementDecision(null, group.NoEligibleNodeReason);
        if (owner is not null && group.Eligible.Any(eligible => eligible.Node == owner))
            return new PlacementDecision(owner, PlacementReason.Claimed);
        var address = group.RankAddress.ToString();
        (EligibleNode Node, int Load)? best = null;
        NodeRank? bestRank = null;
        var highestLoad = 0;
        foreach (var candidate in group.Eligible)
        {
            if (!candidates.Contains(candidate.Node))
                continue;
            var load = getLoad?.Invoke(candidate.Node) ?? 0;
            highestLoad = Math.Max(highestLoad, load);
            var comparison = best is not { } currentBest ? -1 : Compare((candidate, load), currentBest);
            NodeRank? rank = null;
            if (comparison == 0)
            {
                rank = NodeRank.Compute(candidate.Node, address);
                bestRank ??= NodeRank.Compute(best!.Value.Node.Node, address);
                comparison = rank.Value.CompareTo(bestRank.Value);
            }

            if (comparison < 0)
            {
                best = (candidate, load);
                bestRank = rank;
            }
        }

        if (best is not { } winner)
            return new PlacementDecision(null, PlacementReason.NoSpeaker);
        if (winner.Node.Weight > 0)
            return new PlacementDecision(winner.Node.Node, PlacementReason.Preferred);
        var reason = winner.Load < highestLoad ? PlacementReason.LeastLoaded : PlacementReason.Ranked;
        return new PlacementDecision(winner.Node.Node, reason);
    }

    /// <summary>Returns the ready and eligible nodes in failover order, starting with the current owner.</summary>
    public static ImmutableArray<EligibleNode> GetFailoverOrder(
        AddressGroup group, IReadOnlySet<NodeName> readyNodes, NodeName? owner)
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(readyNodes);
        var address = group.RankAddress.ToString();
        return
        [
            .. group.Eligible.Where(candidate => readyNodes.Contains(candidate.Node))
                .OrderByDescending(candidate => candidate.Node == owner)
                .ThenByDescending(candidate => candidate.Weight)
                .ThenBy(candidate => NodeRank.Compute(candidate.Node, address)),
        ];
    }

    private static int Compare((EligibleNode Node, int Load) left, (EligibleNode Node, int Load) right) =>
        left.Node.Weight != right.Node.Weight
            ? right.Node.Weight.CompareTo(left.Node.Weight) : left.Load.CompareTo(right.Load);
}

/// <summary>
/// A group of addresses that must be announced from the same node, and the nodes that are eligible for it.
/// </summary>
/// <param name="RankAddress">The address that is hashed to rank the nodes.</param>
/// <param name="Eligible">The eligible nodes, in any order.</param>
/// <param name="NoEligibleNodeReason">The reason to report if <paramref name="Eligible"/> is empty.</param>
public sealed record AddressGroup(
    IpAddress RankAddress, ImmutableArray<EligibleNode> Eligible, PlacementReason NoEligibleNodeReason);

/// <summary>A node that is eligible to own a group.</summary>
/// <param name="Node">The node.</param>
/// <param name="Weight">The node's total weight from preferredNodeSelectors, 0 or more.</param>
public readonly record struct EligibleNode(NodeName Node, int Weight);

/// <summary>
/// The node chosen to announce a group, and the reason. A null owner means that no node announces the group.
/// </summary>
public readonly record struct PlacementDecision(NodeName? Owner, PlacementReason Reason);
