using Clarion.Membership;
using Clarion.Membership.Interfaces;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Ownership;

/// <summary>
/// The rules that <see cref="IpOwnership"/> applies on top of the plan. The <see cref="Planner"/> computes the same
/// plan on every node. These rules cover what depends on this node's identity and history.
/// </summary>
internal sealed class OwnershipPolicy(NodeName self, MembershipTiming timing)
{
    /// <summary>
    /// How long this node must be stable before it uses its preference to take a group from a live owner. Without the
    /// delay, a flapping node would move the group repeatedly.
    /// </summary>
    private static readonly TimeSpan PreferenceDelay = TimeSpan.FromSeconds(30);

    private readonly ExpectedClaims expectedClaims = new(self, timing);
    private readonly YieldedAddresses yielded = new();
    private readonly Handovers handovers = new();
    private readonly ClaimTransfers transfers = new(self);
    private readonly List<ClaimedAddress> claimed = [];
    private readonly List<IpAddress> released = [];
    private Instant? preferenceDelayEnd;
    private NodeInterfaces? lastInterfaces;
    private bool hasStarted;
    private bool needsFullReplan;

    /// <summary>
    /// Whether the other speakers have reported their claims. If not, every node must reach the same placement on its
    /// own, so groups are placed by rank and never by load.
    /// </summary>
    public bool KnowsOtherSpeakers { get; private set; }

    /// <summary>
    /// Whether new claims reach this node promptly. If so, a missing claim means that the other node has not made it.
    /// </summary>
    public bool IsReceivingClaims { get; private set; }

    public NodeName Self => self;

    /// <inheritdoc cref="IpOwnership.OnProgress"/>
    public Action? OnProgress { get; set; }

    public bool HasHandovers => !handovers.IsEmpty;

    /// <summary>When <see cref="ExpireTimers"/> is due, or null if no timer is running.</summary>
    public Instant? NextDeadline
    {
        get
        {
            var deadline = Instant.Earliest(preferenceDelayEnd, expectedClaims.NextDeadline);
            deadline = Instant.Earliest(deadline, yielded.NextDeadline);
            deadline = Instant.Earliest(deadline, handovers.NextDeadline);
            return Instant.Earliest(deadline, transfers.NextDeadline);
        }
    }

    public void OnMembershipChanged(MembershipState membership)
    {
        expectedClaims.IsOverloaded = membership.IsOverloaded;
        var wasReceivingClaims = IsReceivingClaims;
        KnowsOtherSpeakers = membership.HasDiscoveredSpeakers;
        IsReceivingClaims = membership.HasDiscoveredSpeakers && membership.IsReceivingClaims;

        // No claim timeouts were running until now. Replanning starts them.
        if (IsReceivingClaims && !wasReceivingClaims)
            needsFullReplan = true;
    }

    /// <summary>Starts an update, and restarts the preference delay if this node's interfaces have changed.</summary>
    public void BeginUpdate(NodeInterfaces? interfaces, Instant now)
    {
        expectedClaims.BeginUpdate();
        if (!hasStarted || !Equals(interfaces, lastInterfaces))
            RestartPreferenceDelay(now);
        hasStarted = true;
        lastInterfaces = interfaces;
    }

    /// <summary>Ends an update and returns the changes that were collected during it.</summary>
    public OwnershipChanges EndUpdate()
    {
        var transferred = transfers.TakeRequests();
        if (claimed.Count == 0 && released.Count == 0 && transferred.IsEmpty)
            return OwnershipChanges.None;

        var changes = new OwnershipChanges([.. claimed], [.. released], transferred);
        claimed.Clear();
        released.Clear();
        return changes;
    }

    /// <inheritdoc cref="IpOwnership.RecordUpdateDuration"/>
    public void RecordUpdateDuration(TimeSpan duration) => expectedClaims.RecordUpdateDuration(duration);

    /// <summary>Releases this node's claims on addresses that no Service uses anymore.</summary>
    public void OnAddressesFreed(ClusterState cluster, IEnumerable<IpAddress> addresses) =>
        released.AddRange(addresses.Where(address => GetClaimant(cluster, address) == self));

    /// <summary>Starts to yield each address that another node has taken from this node.</summary>
    public void OnClaimsChanged(ClusterState before, ClusterState after, IEnumerable<IpAddress> addresses, Instant now)
    {
        foreach (var address in addresses)
        {
            yielded.Remove(address);
            var isLost = GetClaimant(before, address) == self && GetClaimant(after, address) is not null;
            if (!isLost)
                continue;
            yielded.Add(address, now);
            RestartPreferenceDelay(now);
        }
    }

    public void OnServiceRemoved(ServiceName service)
    {
        expectedClaims.Remove(service);
        transfers.Remove(service);
    }

    /// <summary>Runs the expired timers and marks the affected Services for replanning.</summary>
    public void ExpireTimers(ClusterState cluster, DirtySet dirty, Instant now)
    {
        if (!IsReceivingClaims)
            expectedClaims.CancelTimeouts();
        dirty.Mark(yielded.Expire(now), cluster);
        dirty.Mark(handovers.Expire(now), cluster);
        dirty.Services.UnionWith(expectedClaims.Expire(now));
        dirty.Services.UnionWith(transfers.Expire(now));
        if (preferenceDelayEnd <= now)
        {
            preferenceDelayEnd = null;
            needsFullReplan = true;
        }

        dirty.NeedsFullReplan |= needsFullReplan;
        needsFullReplan = false;
    }

    /// <summary>
    /// Starts, continues or ends the handover of a group. A handover is needed when this node owns a group, is no
    /// longer eligible for it, and another node could take it.
    /// </summary>
    /// <returns>True if this node must keep announcing the group for now.</returns>
    public bool TryContinueHandover(
        ClusterState cluster,
        GroupEligibility eligibility,
        IReadOnlyDictionary<ServiceName, ServicePlacement> placements,
        Instant now)
    {
        var group = eligibility.Group;
        var needsHandover = eligibility.Owner == self
            && KnowsOtherSpeakers
            && !IsEligible(group, self)
            && group.Eligible.Any(eligible => cluster.Candidates.Contains(eligible.Node));
        if (!needsHandover)
        {
            handovers.End(group.RankAddress);
            return false;
        }

        // A speaker that has restarted announces nothing yet, but its claim must still be transferred after a timeout.
        var isAnnouncing =
            eligibility.Included.All(included => placements.GetValueOrDefault(included.Service.Name)?.Owner == self);
        // No other node learns that the pods on this node refuse connections, so none would claim the group.
        var isRefusing = eligibility.Included.SelectMany(included => cluster.Endpoints[included.Service.Name].Values)
            .Any(slice => slice.NodeWithClosedListeners == self);
        return handovers.StartOrContinue(group.RankAddress, isUrgent: isRefusing, now) && isAnnouncing;
    }

    /// <summary>Returns whether a group must stay with the node that recently took it from this node.</summary>
    public bool ShouldYield(GroupEligibility eligibility) =>
        eligibility.Owner is { } owner
        && owner != self
        && yielded.ShouldYield(eligibility.Group.RankAddress, IsEligible(eligibility.Group, owner));

    /// <summary>Returns the nodes that may get a group, without those that failed to claim it in time.</summary>
    public ImmutableSortedSet<NodeName> GetCandidates(ClusterState cluster, GroupEligibility eligibility) =>
        expectedClaims.FilterCandidates(eligibility, cluster.Candidates);

    /// <summary>
    /// Overrides a decision to keep the current owner if preferredNodeSelectors give this node a higher weight. Only
    /// the preferred node overrides the decision. All other nodes follow its claim.
    /// </summary>
    public PlacementDecision ApplyPreference(
        ClusterState cluster, GroupEligibility eligibility, PlacementDecision decision)
    {
        var isClaimedByOtherNode = decision.Reason == PlacementReason.Claimed && decision.Owner != self;
        if (!isClaimedByOtherNode || preferenceDelayEnd is not null || !cluster.MayPreempt(self))
            return decision;

        var group = eligibility.Group;
        if (GetWeight(group, self) <= GetWeight(group, decision.Owner))
            return decision;

        var best = OwnerSelector.SelectOwner(group, cluster.Candidates, owner: null);
        return best.Owner == self ? best : decision;
    }

    /// <summary>
    /// Acts on the final placement of a group. If another node was chosen, this node waits for its claim. If this node
    /// was chosen, it claims the addresses.
    /// It also transfers a group that no other node has claimed by the end of a handover.
    /// </summary>
    public void OnGroupPlaced(ClusterState cluster, GroupEligibility eligibility, NodeName? chosenNode, Instant now)
    {
        OnProgress?.Invoke();
        expectedClaims.OnGroupPlaced(eligibility, chosenNode, IsReceivingClaims, now);
        if (IsReceivingClaims && handovers.HasTimedOut(eligibility.Group.RankAddress, now))
            transfers.OnHandoverTimeout(cluster, eligibility, now);
        else if (IsReceivingClaims)
            transfers.OnGroupPlaced(cluster, eligibility, chosenNode);
        if (chosenNode != self)
            return;

        foreach (var address in eligibility.Included.SelectMany(included => included.Service.Addresses))
        {
            var claimant = GetClaimant(cluster, address);
            if (claimant != self)
                claimed.Add(new ClaimedAddress(address, claimant));
        }
    }

    private void RestartPreferenceDelay(Instant now) => preferenceDelayEnd = now + PreferenceDelay;

    private static NodeName? GetClaimant(ClusterState cluster, IpAddress address) =>
        cluster.Owners.TryGetValue(address, out var owner) ? owner : null;

    private static bool IsEligible(AddressGroup group, NodeName node) =>
        group.Eligible.Any(eligible => eligible.Node == node);

    private static int GetWeight(AddressGroup group, NodeName? node) =>
        group.Eligible.FirstOrDefault(eligible => eligible.Node == node).Weight;
}
