using Clarion.Model.Services;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>Places a new Service, or a Service whose node is being drained, on the least loaded node.</summary>
/// <param name="loads">The load of each node.</param>
/// <param name="placements">The current placements.</param>
/// <remarks>
/// Nodes may receive the same changes in a different order and compute different loads, so each node may expect another
/// node to claim a group. <see cref="Ownership.ExpectedClaims"/> resolves this by skipping the expected node after a
/// timeout. A node never skips itself, so some node eventually claims the group.
/// </remarks>
internal sealed class PlacementByLoad(NodeLoads loads, IReadOnlyDictionary<ServiceName, ServicePlacement> placements)
{
    /// <summary>
    /// The number of interchangeable nodes whose loads are compared. A sample of this size almost always contains one
    /// of the least loaded nodes.
    /// </summary>
    public const int MaxComparedNodes = 64;

    private readonly List<(GroupEligibility Eligibility, ImmutableSortedSet<NodeName> Candidates)> pending = [];

    /// <summary>Returns whether a group should be placed by load.</summary>
    public static bool AppliesTo(GroupEligibility eligibility) =>
        (eligibility.IsUnclaimed || eligibility.IsOwnerDraining) && !eligibility.Group.Eligible.IsEmpty;

    /// <summary>
    /// Returns the previous decision for a group that its chosen node has not claimed yet. The decision stands while
    /// that node is still a candidate with the highest weight. Returns null if a new decision is needed.
    /// </summary>
    public PlacementDecision? FindPreviousDecision(GroupEligibility eligibility, IReadOnlySet<NodeName> candidates)
    {
        var previous = eligibility.Included.Select(included => placements.GetValueOrDefault(included.Service.Name))
            .FirstOrDefault(placement => placement?.Owner is not null);
        if (previous?.Owner is not { } owner)
            return null;
        var eligible = eligibility.Group.Eligible;
        var chosen = eligible.FirstOrDefault(node => node.Node == owner);
        if (chosen.Node != owner || !candidates.Contains(owner)
            || eligible.Any(node => node.Weight > chosen.Weight && candidates.Contains(node.Node)))
            return null;
        if (chosen.Weight > 0)
            return new PlacementDecision(owner, PlacementReason.Preferred);
        var wasLeastLoaded = previous.Reason == PlacementReason.LeastLoaded;
        return new PlacementDecision(owner, wasLeastLoaded ? PlacementReason.LeastLoaded : PlacementReason.Ranked);
    }

    /// <summary>Queues a group for <see cref="PlacePending"/>.</summary>
    public void Enqueue(GroupEligibility eligibility, ImmutableSortedSet<NodeName> candidates) =>
        pending.Add((eligibility, candidates));

    /// <summary>
    /// Places all queued groups in address order, so that all nodes compute the same loads. Each placement counts
    /// toward the loads used for the next group.
    /// </summary>
    public IReadOnlyList<(GroupEligibility Eligibility, PlacementDecision Decision)> PlacePending()
    {
        foreach (var included in pending.SelectMany(entry => entry.Eligibility.Included))
            loads.Assign(included.Service.Name, null, 0);
        var placed = new List<(GroupEligibility, PlacementDecision)>(pending.Count);
        foreach (var (eligibility, candidates) in pending.OrderBy(entry => entry.Eligibility.Group.RankAddress))
        {
            var decision = OwnerSelector.SelectOwner(eligibility.Group, candidates, null, loads.GetLoad);
            loads.Assign(eligibility.Included[0].Service.Name, decision.Owner, eligibility.Load);
            placed.Add((eligibility, decision));
        }

        pending.Clear();
        return placed;
    }
}
