using Clarion.Membership;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Ownership;

/// <summary>
/// Decides which load balancer IPs this node owns in layer 2 mode: when to claim, release, transfer or hand over an
/// address. The speaker and the simulator both drive this type.
/// </summary>
/// <remarks>
/// <para>
/// The owning loop repeats these steps whenever something changes or <see cref="NextDeadline"/> passes:
/// <list type="number">
/// <item>Pass the latest member statuses and claims from gossip to <see cref="Observe"/>.</item>
/// <item>Call <see cref="Update"/>, unless <see cref="MustNotAnnounce"/> is true. The <see cref="Planner"/> chooses a
/// node for each affected group of Services, subject to the rules in <see cref="OwnershipPolicy"/>.</item>
/// <item>Pass the returned requests to the <see cref="MembershipProtocol"/>, which replicates them as claims.</item>
/// <item>Announce the addresses that are placed on this node. No acknowledgment is needed.</item>
/// </list>
/// </para>
/// <para>
/// Invariants:
/// <list type="bullet">
/// <item>Every address that is placed on this node is either claimed by it already or claimed in the same update.
/// </item>
/// <item>A ready and eligible owner keeps its addresses, so there is no automatic failback. The exceptions are
/// preferred nodes and rebalancing. An owner that is outside the subnet of an address, or whose kube-proxy is
/// unhealthy, stops being eligible when a better node is available.</item>
/// <item>An ineligible owner transfers the addresses that no other node claims during the handover.</item>
/// <item>Every wait for another node has a timeout, and <see cref="NextDeadline"/> covers all of them.</item>
/// <item>This type does no I/O, reads no clock and is not thread-safe.</item>
/// </list>
/// </para>
/// <para>
/// Split brain: there is no quorum, so during a network partition each side may claim and announce the same address.
/// When the partition heals, the speakers exchange their claims, and the claim with the higher epoch wins on every node
/// (the lower node name breaks a tie). The losing node stops announcing and notifies the winner, which repeats its
/// gratuitous ARP or unsolicited neighbor advertisement to correct the clients' caches. The losing node then yields for
/// 10 s, so two nodes with different views of the cluster do not take the address from each other in a tight loop.
/// </para>
/// </remarks>
public sealed class IpOwnership
{
    private readonly NodeName self;
    private readonly OwnershipPolicy policy;
    private readonly Planner planner;

    /// <summary>The timer for rebalancing, or null if rebalancing is disabled.</summary>
    private readonly RebalancingTimer? rebalancing;

    private SnapshotDictionary<IpAddress, NodeName> observedOwners = SnapshotDictionary<IpAddress, NodeName>.Empty;
    private SnapshotDictionary<IpAddress, ImmutableSortedSet<ServiceName>>? reportedAddresses;

    /// <summary>Creates an instance that has no knowledge of the cluster.</summary>
    /// <param name="self">This node.</param>
    /// <param name="timing">The failure detector's timing, which determines how soon a successor must claim.</param>
    /// <param name="orphanGrace">Zero or more. See <see cref="Planner.DefaultOrphanGrace"/>.</param>
    /// <param name="isRebalancingEnabled">Whether this node takes groups from nodes with a higher load.</param>
    public IpOwnership(NodeName self, MembershipTiming timing, TimeSpan orphanGrace, bool isRebalancingEnabled = false)
    {
        this.self = self;
        policy = new OwnershipPolicy(self, timing);
        planner = new Planner(orphanGrace, policy);
        rebalancing = isRebalancingEnabled ? new RebalancingTimer() : null;
    }

    /// <summary>Called for each group that is placed, so that a long update is not mistaken for a hang.</summary>
    public Action? OnProgress
    {
        get => policy.OnProgress;
        init => policy.OnProgress = value;
    }

    /// <summary>The membership state from the last call to <see cref="Observe"/>.</summary>
    public MembershipState Membership { get; private set; } = MembershipState.Initial;

    /// <summary>
    /// Whether this node must announce nothing because it is still fetching the other nodes' claims. Keep collecting
    /// inputs during that time, and pass them to the first <see cref="Update"/> afterward.
    /// </summary>
    public bool MustNotAnnounce => Membership.MustNotAnnounce;

    /// <summary>The cluster snapshot as of the last update.</summary>
    public ClusterState ClusterState => planner.ClusterState;

    /// <summary>The placement of every Service that has an address, as of the last update.</summary>
    public IReadOnlyDictionary<ServiceName, ServicePlacement> Placements => planner.Placements;

    /// <summary>When to call <see cref="Update"/> even without new inputs, or null if no timer is running.</summary>
    public Instant? NextDeadline =>
        Instant.Earliest(Instant.Earliest(planner.NextDeadline, policy.NextDeadline), rebalancing?.NextDeadline);

    /// <summary>Records the latest snapshots from gossip. Unchanged snapshots are ignored.</summary>
    /// <param name="membership">The status of every member.</param>
    /// <param name="owners">The claimed owner of each address. Must not be older than the membership state.</param>
    /// <param name="pendingInputs">The inputs for the next <see cref="Update"/>. Changes are appended.</param>
    public void Observe(
        MembershipState membership,
        SnapshotDictionary<IpAddress, NodeName> owners,
        ICollection<PlacementInput> pendingInputs)
    {
        if (!ReferenceEquals(membership, Membership))
        {
            if (!ReferenceEquals(membership.Interfaces, Membership.Interfaces))
                pendingInputs.Add(new PlacementInput.InterfacesUpdated(membership.Interfaces));
            Membership = membership;
            policy.OnMembershipChanged(membership);
            pendingInputs.Add(new PlacementInput.MembersUpdated(membership.Members));
        }

        if (!ReferenceEquals(owners, observedOwners))
        {
            observedOwners = owners;
            pendingInputs.Add(new PlacementInput.OwnersUpdated(owners));
        }
    }

    /// <summary>Applies the inputs, runs the expired timers and updates the affected placements.</summary>
    /// <param name="inputs">Everything that changed since the last update.</param>
    /// <param name="now">The current time.</param>
    /// <param name="changedPlacements">Receives each placement that changed.</param>
    /// <returns>The claims, releases and transfers that the caller must publish.</returns>
    public OwnershipChanges Update(
        IReadOnlyCollection<PlacementInput> inputs, Instant now, Outbox<ServicePlacement> changedPlacements)
    {
        policy.BeginUpdate(Membership.Interfaces.GetValueOrDefault(self), now);
        var result = planner.Update(inputs, now, changedPlacements);
        if (rebalancing is not null)
        {
            if (result.HaveReadyNodesChanged)
                rebalancing.Restart(now);
            else if (result.HasPlannedGroups)
                rebalancing.Start(now);
            if (rebalancing.NextDeadline <= now)
                Rebalance(rebalancing, now, changedPlacements);
        }

        return policy.EndUpdate() with { AddressesInUse = GetAddressesInUseChange() };
    }

    /// <summary>
    /// Extends the claim timeouts that the last update started, because the chosen nodes must compute the same update
    /// before they claim. Otherwise, the fastest node would take all addresses of a large failover.
    /// </summary>
    public void RecordUpdateDuration(TimeSpan duration) => policy.RecordUpdateDuration(duration);

    private MembershipInput.AddressesInUseChanged? GetAddressesInUseChange()
    {
        var addresses = ClusterState.ServicesByAddress;
        if (ReferenceEquals(addresses, reportedAddresses))
            return null;

        var changed = reportedAddresses is null ? null : addresses.GetChangedKeys(reportedAddresses).ToList();
        reportedAddresses = addresses;
        return new MembershipInput.AddressesInUseChanged(addresses.ContainsKey, changed);
    }

    /// <summary>
    /// Carries out the next rebalancing move if this node is its destination. Every speaker computes the same move.
    /// </summary>
    private void Rebalance(RebalancingTimer timer, Instant now, Outbox<ServicePlacement> changedPlacements)
    {
        // The other nodes' loads are unknown without their claims.
        GroupMove? nextMove = null;
        if (policy.IsReceivingClaims)
        {
            var groups = PlacedGroup.GetAll(ClusterState, Placements).Select(group => group with
            {
                StandbyNodes = group.StandbyNodes.RemoveAll(standby => !ClusterState.MayPreempt(standby.Node)),
            });
            nextMove = Rebalancing.GetMoves([.. groups]).Cast<GroupMove?>().FirstOrDefault();
        }

        timer.ScheduleNext(nextMove, now);
        if (nextMove is not { } move || move.To != self)
            return;

        var eligibility = GroupEligibility.Compute(
            ClusterState, [.. move.Group.Services], [.. ClusterState.Nodes.Values]);
        planner.CommitPlacement(
            eligibility, new PlacementDecision(self, PlacementReason.Rebalanced), now, changedPlacements);
    }
}
