using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Readiness;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Keeps the plan of the whole cluster up to date: takes what changed, plans again what that can concern and nothing
/// else, and tells each Service whose placement is another one. Owns the snapshot and the members.
/// </summary>
public sealed class Planner
{
    /// <summary>How long a Service stays announced that lost its pool or its advertisement.</summary>
    public static readonly TimeSpan DefaultOrphanGrace = TimeSpan.FromSeconds(10);

    /// <summary>
    /// So long a node must have been there before it takes what it is preferred for from a node that lives: one that
    /// comes and goes would move it again and again.
    /// </summary>
    private static readonly TimeSpan PreferenceDelay = TimeSpan.FromSeconds(30);

    private readonly NodeName? self;
    private readonly OrphanGrace<L2Rule> orphans;
    private readonly OwnClaims own;
    private readonly ClaimTransfers transfers;
    private readonly NodeLoads loads = new();
    private readonly PlacementByLoad byLoad;
    private readonly AwaitedClaims awaited;
    private readonly RebalancingTimer? rebalancing;
    private readonly Handovers handovers = new();
    private readonly ReadyNodes readyNodes = new();
    private readonly Outbox<ReadinessChange> memberChanges = new();
    private readonly Dictionary<ServiceName, ServicePlacement> placements = [];
    private readonly DirtySet dirty = new();
    private ImmutableSortedSet<NodeName> silent = [];
    private bool hadFirstView;
    private Instant? settlesAt;

    /// <summary>Knows nothing yet.</summary>
    /// <param name="orphanGrace">0 or more; see <see cref="DefaultOrphanGrace"/>.</param>
    /// <param name="self">Who claims its part of the plan; null: it is only looked at.</param>
    /// <param name="rebalances">Whether it takes groups from nodes that announce more.</param>
    public Planner(TimeSpan orphanGrace, NodeName? self = null, bool rebalances = false)
    {
        (this.self, own, awaited, transfers) = (self, new(self), new(self), new(self));
        orphans = new(orphanGrace, cluster => cluster.L2Rules);
        byLoad = new(self, loads, placements);
        rebalancing = rebalances ? new() : null;
    }

    /// <summary>The snapshot as of the last input.</summary>
    public ClusterState ClusterState { get; private set; } = ClusterState.Empty;

    /// <summary>The plan: every Service that has an address.</summary>
    public IReadOnlyDictionary<ServiceName, ServicePlacement> Placements => placements;

    /// <summary>When <see cref="Handle"/> is due, also with nothing to tell.</summary>
    public Instant? NextDeadline => Instant.Earlier(
        Instant.Earlier(Instant.Earlier(readyNodes.NextDeadline, orphans.NextDeadline), rebalancing?.NextDeadline),
        Instant.Earlier(
            Instant.Earlier(own.NextDeadline, awaited.NextDeadline),
            Instant.Earlier(Instant.Earlier(handovers.NextDeadline, transfers.NextDeadline), settlesAt)));

    /// <summary>
    /// Addresses that this node is to claim, as it owns them by the plan. The loop that owns this takes and clears
    /// them.
    /// </summary>
    public Outbox<IpAddress> Unclaimed => own.Unclaimed;

    /// <summary>
    /// Addresses of this node that no Service has any more: who claims them next is chosen afresh. The loop that owns
    /// this takes and clears them.
    /// </summary>
    public Outbox<IpAddress> Released => own.Released;

    /// <summary>Addresses that this node cannot serve. The loop that owns this takes and clears them.</summary>
    public Outbox<ClaimTransfer> Transfers => transfers.Transfers;

    /// <summary>How much a node announces: the sum of the weights of its groups.</summary>
    public int LoadOf(NodeName node) => loads.Of(node);

    /// <summary>Takes everything that changed since the last call, and places whose time is up.</summary>
    public void Handle(
        IReadOnlyCollection<PlacementInput> inputs, Instant now, Outbox<ServicePlacement> outbox)
    {
        ArgumentNullException.ThrowIfNull(inputs);
        ArgumentNullException.ThrowIfNull(outbox);
        var before = ClusterState;
        Apply(inputs, now);
        if (!hadFirstView && self is not null)
            settlesAt = now + PreferenceDelay;
        if (!hadFirstView || !ReferenceEquals(before.Configuration, ClusterState.Configuration))
        {
            ClusterState = ClusterState with
            {
                L2Rules = hadFirstView ? orphans.Keep(before, ClusterState, now) : orphans.Begin(ClusterState),
            };
        }

        hadFirstView = true;
        readyNodes.Handle(inputs, now, memberChanges);
        PlanAgain(now, outbox);
        if (rebalancing?.NextDeadline <= now)
            Rebalance(rebalancing, now, outbox);
    }

    private void Apply(IEnumerable<PlacementInput> inputs, Instant now)
    {
        var before = ClusterState;
        var change = new ClusterStateUpdate(before);
        var readdressed = new HashSet<ServiceName>();
        foreach (var input in inputs)
        {
            if (change.Apply(input))
                dirty.Mark(input, readdressed);
            if (input is PlacementInput.MembersHeard heard)
                Hear(heard);
            else if (input is PlacementInput.HealthSeen health)
                (transfers.Health, dirty.IsAll, settlesAt) = (health, true, now + PreferenceDelay);
        }

        ClusterState = change.ToClusterState();
        own.Release(ClusterState, change.Freed);
        dirty.Mark(own.Hear(before.Owners, ClusterState.Owners, now, out var hasLost), ClusterState);
        if (hasLost)
            settlesAt = now + PreferenceDelay;
        // A Service that changes its addresses may leave a group; the one that it is in now is planned with it.
        dirty.Services.UnionWith(readdressed);
        foreach (var name in readdressed)
            dirty.Services.UnionWith(before.GroupOf(name));
    }

    private void Hear(PlacementInput.MembersHeard heard)
    {
        var areHeard = heard is { HearsSpeakers: true, HearsClaims: true };
        // Nobody was waited for until now.
        dirty.IsAll |= areHeard && !awaited.AreHeard;
        (awaited.AreHeard, awaited.SuccessorPatience) = (areHeard, heard.SuccessorPatience);
        byLoad.HearsSpeakers = heard.HearsSpeakers;
    }

    private void PlanAgain(Instant now, Outbox<ServicePlacement> outbox)
    {
        if (orphans.NextDeadline <= now)
            ClusterState = ClusterState with { L2Rules = orphans.Expire(ClusterState, now, dirty.Services) };
        dirty.Mark(own.Expire(now), ClusterState);
        dirty.Mark(handovers.Expire(now), ClusterState);
        dirty.Services.UnionWith(awaited.Expire(now));
        dirty.Services.UnionWith(transfers.Expire(now));
        ApplyMembers(now);
        if (settlesAt <= now)
            (settlesAt, dirty.IsAll) = (null, true);
        if (dirty.IsAll)
            dirty.Services.UnionWith(ClusterState.Services.Keys);
        var done = new HashSet<ServiceName>();
        if (dirty.Services.Count > 0)
            PlanServices(done, now, outbox);
        if (dirty.Nodes.Count > 0 && !dirty.IsAll)
            PlanForNodes(done, now, outbox);
        foreach (var (coverage, decision) in byLoad.Place())
            Settle(coverage, decision, now, outbox);
        if (done.Count > 0)
            rebalancing?.Start(now);
        dirty.Clear();
    }

    private void ApplyMembers(Instant now)
    {
        if (memberChanges.Count == 0 && ReferenceEquals(silent, readyNodes.Silent))
            return;
        foreach (var change in memberChanges.Items)
            dirty.Nodes.Add(change.Node);
        memberChanges.Clear();
        dirty.Nodes.UnionWith(silent.SymmetricExcept(readyNodes.Silent).Where(readyNodes.Current.Contains));
        silent = readyNodes.Silent;
        ClusterState = ClusterState.WithReadyNodes(readyNodes.Current, silent);
        rebalancing?.Restart(now);
    }

    private void PlanServices(HashSet<ServiceName> done, Instant now, Outbox<ServicePlacement> outbox)
    {
        ImmutableArray<NodeFacts> nodes = [.. ClusterState.Nodes.Values];
        foreach (var name in dirty.Services)
        {
            if (done.Contains(name))
                continue;
            if (ClusterState.Services.ContainsKey(name))
                PlanGroup(ClusterState.GroupOf(name), nodes, done, now, outbox);
            else if (placements.Remove(name))
                Forget(name, outbox);
        }
    }

    /// <summary>
    /// A change of nodes can only take a Service from one of them, or give it to one of them: where the owner is
    /// another, it is compared with these alone, so that the cost does not grow with the cluster.
    /// </summary>
    private void PlanForNodes(HashSet<ServiceName> done, Instant now, Outbox<ServicePlacement> outbox)
    {
        ImmutableArray<NodeFacts> all = [.. ClusterState.Nodes.Values];
        var nodes = ClusterState.Nodes;
        ImmutableArray<NodeFacts> changed = [.. dirty.Nodes.Where(nodes.ContainsKey).Select(name => nodes[name])];
        foreach (var name in ClusterState.Services.Keys)
        {
            if (done.Contains(name))
                continue;
            var group = ClusterState.GroupOf(name);
            var isUntouched = group.Count == 1 && handovers.IsEmpty && placements[name].Owner is { } last
                && !dirty.Nodes.Contains(last);
            var inQuestion = isUntouched ? changed.Add(nodes[placements[name].Owner!.Value]) : all;
            PlanGroup(group, inQuestion, done, now, outbox);
        }
    }

    private void PlanGroup(
        ImmutableSortedSet<ServiceName> services,
        ImmutableArray<NodeFacts> nodes,
        HashSet<ServiceName> done,
        Instant now,
        Outbox<ServicePlacement> outbox)
    {
        var coverage = GroupCoverage.Of(ClusterState, services, nodes);
        done.UnionWith(services);
        foreach (var (name, reason) in coverage.LeftOut)
        {
            Put(new(name, null, reason), outbox);
            loads.Put(name, null, 0);
        }

        if (IsHandingOver(coverage, now))
            return;
        if (IsYielded(coverage) || !byLoad.Include(coverage))
            Settle(coverage, Decide(coverage), now, outbox);
        else if (byLoad.Keep(coverage, awaited.Narrow(coverage, ClusterState.Candidates)) is { } kept)
            Settle(coverage, kept, now, outbox);
        else
            byLoad.Add(coverage, awaited.Narrow(coverage, ClusterState.Candidates));
    }

    /// <summary>What this node announces and must give to another one stays until that one has claimed it.</summary>
    private bool IsHandingOver(GroupCoverage coverage, Instant now)
    {
        var group = coverage.Group;
        var mustGive = self is not null && coverage.Owner == self && byLoad.HearsSpeakers
            && coverage.Taken.All(taken => placements.GetValueOrDefault(taken.Service.Name)?.Owner == self)
            && group.Eligible.All(node => node.Node != self)
            && group.Eligible.Any(node => ClusterState.Candidates.Contains(node.Node));
        if (mustGive)
            return handovers.GoesOn(group.RankAddress, now);
        handovers.End(group.RankAddress);
        return false;
    }

    private void Settle(GroupCoverage coverage, Decision decision, Instant now, Outbox<ServicePlacement> outbox)
    {
        awaited.Await(coverage, decision.Owner, now);
        if (awaited.AreHeard)
            transfers.Consider(ClusterState, coverage, decision.Owner, now);
        var load = coverage.Load;
        foreach (var taken in coverage.Taken)
        {
            Put(Describe(taken, decision), outbox);
            loads.Put(taken.Service.Name, decision.Owner, load);
            load = 0;
            foreach (var address in taken.Service.Addresses)
                own.Compare(ClusterState, decision.Owner, address);
        }
    }

    private void Rebalance(RebalancingTimer timer, Instant now, Outbox<ServicePlacement> outbox)
    {
        // Without the others' claims nobody knows what they announce.
        var next = !awaited.AreHeard ? null
            : Rebalancing.MovesFor(PlacedGroup.AllIn(ClusterState, placements)).Cast<Move?>().FirstOrDefault();
        timer.Continue(next, now);
        if (next is not { Group: var group } move || move.To != self)
            return;
        var coverage = GroupCoverage.Of(ClusterState, [.. group.Services], [.. ClusterState.Nodes.Values]);
        if (transfers.CanServe(ClusterState, coverage))
            Settle(coverage, new(self, PlacementReason.Rebalanced), now, outbox);
    }

    private Decision Decide(GroupCoverage coverage)
    {
        var group = coverage.Group;
        if (IsYielded(coverage))
            return new(coverage.Owner, PlacementReason.Claimed);
        var decision = Plan.Decide(group, awaited.Narrow(coverage, ClusterState.Candidates), coverage.Owner);
        var isOthers = decision.Reason == PlacementReason.Claimed && decision.Owner != self;
        if (!isOthers || self is null || settlesAt is not null)
            return decision;
        // Only who is preferred takes a group from a node that lives: for the others its claim decides.
        var preferred = Plan.Decide(group, ClusterState.Candidates, null);
        var isPreferred = preferred is { Reason: PlacementReason.Preferred } && preferred.Owner == self
            && WeightOf(group, self.Value) > WeightOf(group, decision.Owner!.Value);
        return isPreferred && transfers.CanServe(ClusterState, coverage) ? preferred : decision;
    }

    private bool IsYielded(GroupCoverage coverage) => coverage.Owner is { } other && other != self
        && own.YieldsTo(
            coverage.Group.RankAddress, isEligible: coverage.Group.Eligible.Any(each => each.Node == other));

    private static int WeightOf(Group group, NodeName node) =>
        group.Eligible.FirstOrDefault(eligible => eligible.Node == node).Weight;

    private ServicePlacement Describe(Coverage<L2Rule> taken, Decision decision)
    {
        var placement = new ServicePlacement(taken.Service.Name, decision.Owner, decision.Reason);
        return decision.Owner is not { } owner ? placement : placement with
        {
            Addresses = taken.Service.Addresses,
            Interfaces = L2Rule.InterfacesOn(taken.Rules, ClusterState.Nodes[owner].Labels),
        };
    }

    private void Forget(ServiceName name, Outbox<ServicePlacement> outbox)
    {
        loads.Put(name, null, 0);
        awaited.End(name);
        transfers.Forget(name);
        outbox.Add(new(name, null, PlacementReason.NoAddress));
    }

    private void Put(ServicePlacement placement, Outbox<ServicePlacement> outbox)
    {
        if (placement.Equals(placements.GetValueOrDefault(placement.Service)))
            return;
        placements[placement.Service] = placement;
        outbox.Add(placement);
    }
}
