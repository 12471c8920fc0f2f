using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Ownership;
using Clarion.Placement.Readiness;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Computes which node announces each Service in layer 2 mode. The planner is incremental: it applies a batch of
/// inputs to its cluster snapshot, replans only the affected groups and reports the placements that changed.
/// </summary>
/// <remarks>
/// The dry runs of the CLI use a planner directly to predict placements. A speaker uses one through
/// <see cref="IpOwnership"/>, which adds claims, transfers and handovers.
/// </remarks>
public sealed class Planner
{
    /// <summary>How long a Service stays announced after it loses its pool or its advertisement.</summary>
    public static readonly TimeSpan DefaultOrphanGrace = TimeSpan.FromSeconds(10);

    /// <summary>The speaker's ownership rules, or null if the planner only predicts placements.</summary>
    private readonly OwnershipPolicy? policy;

    private readonly OrphanTracker<L2Rule> orphans;
    private readonly NodeLoads loads = new();
    private readonly PlacementByLoad placementByLoad;
    private readonly ReadyNodes readyNodes = new();
    private readonly Outbox<ReadinessChange> readinessChanges = new();
    private readonly Dictionary<ServiceName, ServicePlacement> placements = [];
    private readonly DirtySet dirty = new();
    private ImmutableSortedSet<NodeName> silentNodes = [];
    private NodeClasses classes = new(ClusterState.Empty);
    private bool isInitialized;

    /// <summary>Creates a planner that predicts placements and makes no claims.</summary>
    /// <param name="orphanGrace">Zero or more. See <see cref="DefaultOrphanGrace"/>.</param>
    public Planner(TimeSpan orphanGrace)
        : this(orphanGrace, policy: null)
    {
    }

    internal Planner(TimeSpan orphanGrace, OwnershipPolicy? policy)
    {
        this.policy = policy;
        orphans = new OrphanTracker<L2Rule>(orphanGrace, cluster => cluster.L2Rules);
        placementByLoad = new PlacementByLoad(loads, placements);
    }

    /// <summary>The cluster snapshot as of the last input.</summary>
    public ClusterState ClusterState { get; private set; } = ClusterState.Empty;

    /// <summary>The placement of every Service that has an address.</summary>
    public IReadOnlyDictionary<ServiceName, ServicePlacement> Placements => placements;

    /// <summary>When to call <see cref="Handle"/> even without new inputs, or null if no timer is running.</summary>
    public Instant? NextDeadline => Instant.Earliest(readyNodes.NextDeadline, orphans.NextDeadline);

    /// <summary>Returns the load of a node: the sum of the weights of the groups that it announces.</summary>
    public int GetLoad(NodeName node) => loads.GetLoad(node);

    /// <summary>Applies the inputs, runs the expired timers and updates the affected placements.</summary>
    /// <param name="inputs">Everything that changed since the last call.</param>
    /// <param name="now">The current time.</param>
    /// <param name="outbox">Receives each placement that changed.</param>
    public void Handle(IReadOnlyCollection<PlacementInput> inputs, Instant now, Outbox<ServicePlacement> outbox) =>
        Update(inputs, now, outbox);

    /// <summary>Does the work of <see cref="Handle"/> and reports what happened.</summary>
    internal (bool HaveReadyNodesChanged, bool HasPlannedGroups) Update(
        IReadOnlyCollection<PlacementInput> inputs, Instant now, Outbox<ServicePlacement> outbox)
    {
        ArgumentNullException.ThrowIfNull(inputs);
        ArgumentNullException.ThrowIfNull(outbox);

        var before = ClusterState;
        ApplyInputs(inputs, now);
        UpdateRules(before, now);
        policy?.ExpireTimers(ClusterState, dirty, now);
        var haveReadyNodesChanged = UpdateReadyNodes(inputs, now);
        if (!ReferenceEquals(before.Configuration, ClusterState.Configuration))
            classes = new NodeClasses(ClusterState);
        var hasPlannedGroups = ReplanDirtyGroups(now, outbox);
        return (haveReadyNodesChanged, hasPlannedGroups);
    }

    /// <summary>Records a decision for all Services of a group.</summary>
    internal void CommitPlacement(
        GroupEligibility eligibility, PlacementDecision decision, Instant now, Outbox<ServicePlacement> outbox)
    {
        policy?.OnGroupPlaced(ClusterState, eligibility, decision.Owner, now);

        // The group's load is counted once, on its first Service.
        var load = eligibility.Load;
        foreach (var included in eligibility.Included)
        {
            SetPlacement(CreatePlacement(included, decision), outbox);
            loads.Assign(included.Service.Name, decision.Owner, load);
            load = 0;
        }
    }

    private void ApplyInputs(IEnumerable<PlacementInput> inputs, Instant now)
    {
        var before = ClusterState;
        var update = new ClusterStateUpdate(before);
        var changedServices = new HashSet<ServiceName>();
        foreach (var input in inputs)
        {
            if (update.Apply(input))
                dirty.Mark(input, changedServices);
        }

        ClusterState = update.ToClusterState();
        dirty.Nodes.RemoveWhere(node => classes.IsChangeIrrelevant(node, before, ClusterState));
        dirty.Nodes.UnionWith(update.NodesWithChangedInterfaces);
        var reassignedAddresses = ClusterState.Owners.GetChangedKeys(before.Owners);
        dirty.Mark(reassignedAddresses, ClusterState);
        policy?.OnAddressesFreed(ClusterState, update.FreedAddresses);
        policy?.OnClaimsChanged(before, ClusterState, reassignedAddresses, now);

        // A Service whose addresses changed may have left a group, so its previous group is replanned too.
        dirty.Services.UnionWith(changedServices);
        foreach (var name in changedServices)
            dirty.Services.UnionWith(before.GetGroup(name));
    }

    /// <summary>Keeps the rules of orphaned Services in force until their grace period ends.</summary>
    private void UpdateRules(ClusterState before, Instant now)
    {
        if (!isInitialized)
            ClusterState = ClusterState with { L2Rules = orphans.Initialize(ClusterState) };
        else if (!ReferenceEquals(before.Configuration, ClusterState.Configuration))
            ClusterState = ClusterState with { L2Rules = orphans.OnConfigurationChanged(before, ClusterState, now) };
        isInitialized = true;

        if (orphans.NextDeadline <= now)
            ClusterState = ClusterState with { L2Rules = orphans.Expire(ClusterState, now, dirty.Services) };
    }

    /// <returns>Whether the ready, silent or stopped nodes changed.</returns>
    private bool UpdateReadyNodes(IReadOnlyCollection<PlacementInput> inputs, Instant now)
    {
        readyNodes.Handle(inputs, now, readinessChanges);
        if (readinessChanges.Count == 0 && ReferenceEquals(silentNodes, readyNodes.Silent)
            && ReferenceEquals(ClusterState.StoppedNodes, readyNodes.Stopped))
            return false;

        foreach (var change in readinessChanges.Items)
            dirty.Nodes.Add(change.Node);
        readinessChanges.Clear();
        dirty.Nodes.UnionWith(silentNodes.SymmetricExcept(readyNodes.Silent).Where(readyNodes.Current.Contains));
        silentNodes = readyNodes.Silent;
        dirty.Nodes.UnionWith(ClusterState.StoppedNodes.SymmetricExcept(readyNodes.Stopped));
        ClusterState = ClusterState.WithReadyNodes(readyNodes.Current, silentNodes) with
        {
            StoppedNodes = readyNodes.Stopped,
        };
        return true;
    }

    /// <returns>Whether any group was planned.</returns>
    private bool ReplanDirtyGroups(Instant now, Outbox<ServicePlacement> outbox)
    {
        if (dirty.NeedsFullReplan)
            dirty.Services.UnionWith(ClusterState.Services.Keys);

        var haveClassesChanged = classes.Update(ClusterState, dirty.Nodes);
        var planned = new HashSet<ServiceName>();
        if (dirty.Services.Count > 0)
            PlanDirtyServices(planned, now, outbox);
        if (dirty.Nodes.Count > 0 && !dirty.NeedsFullReplan)
            PlanForDirtyNodes(haveClassesChanged, planned, now, outbox);
        foreach (var (eligibility, decision) in placementByLoad.PlacePending())
            CommitPlacement(eligibility, decision, now, outbox);

        dirty.Clear();
        return planned.Count > 0;
    }

    private void PlanDirtyServices(HashSet<ServiceName> planned, Instant now, Outbox<ServicePlacement> outbox)
    {
        foreach (var name in dirty.Services)
        {
            if (planned.Contains(name))
                continue;
            if (ClusterState.Services.ContainsKey(name))
                PlanGroup(ClusterState.GetGroup(name), subset: null, planned, now, outbox);
            else
                RemoveService(name, outbox);
        }
    }

    /// <summary>
    /// Replans the remaining Services that a node change can affect. The change can only move a Service to or from a
    /// changed node, so a Service that was placed by rank compares only its node and the changed nodes.
    /// </summary>
    private void PlanForDirtyNodes(
        bool haveClassesChanged, HashSet<ServiceName> planned, Instant now, Outbox<ServicePlacement> outbox)
    {
        var nodes = ClusterState.Nodes;
        ImmutableArray<NodeFacts> changedNodes = [.. dirty.Nodes.Where(nodes.ContainsKey).Select(name => nodes[name])];
        var hasPreferences = ClusterState.L2Rules.Configured.Any(rule => !rule.Preferences.IsEmpty);
        var mayAffectAll = haveClassesChanged || hasPreferences || policy?.HasHandovers == true;
        foreach (var (name, service) in ClusterState.Services)
        {
            if (planned.Contains(name))
                continue;
            var placement = placements[name];
            var isClaimed = placement.Reason == PlacementReason.Claimed;
            var isOwnerUnchanged = placement.Owner is { } owner && !dirty.Nodes.Contains(owner);
            if (isClaimed && isOwnerUnchanged && !mayAffectAll && !DependsOnDirtyNodes(service))
                continue;

            var group = ClusterState.GetGroup(name);
            var canUseSubset = !isClaimed && isOwnerUnchanged && group.Count == 1 && policy?.HasHandovers != true;
            ImmutableArray<NodeFacts>? subset = canUseSubset ? changedNodes.Add(nodes[placement.Owner!.Value]) : null;
            PlanGroup(group, subset, planned, now, outbox);
        }
    }

    /// <summary>Returns whether a changed node may matter to a claimed Service individually.</summary>
    private bool DependsOnDirtyNodes(ServiceFacts service)
    {
        foreach (var address in service.Addresses)
        {
            if (ClusterState.Configuration.FindHost(address) is not null)
                return true;
        }

        return service.TrafficPolicy == ExternalTrafficPolicy.Local
            && ClusterState.Endpoints[service.Name].Values.Any(slice => dirty.Nodes.Overlaps(slice.Nodes));
    }

    /// <param name="subset">The only nodes to consider, or null for all nodes.</param>
    private void PlanGroup(
        ImmutableSortedSet<ServiceName> services,
        ImmutableArray<NodeFacts>? subset,
        HashSet<ServiceName> planned,
        Instant now,
        Outbox<ServicePlacement> outbox)
    {
        var eligibility = subset is { } nodes
            ? GroupEligibility.Compute(ClusterState, services, nodes)
            : ComputeEligibility(services);
        planned.UnionWith(services);
        foreach (var (name, reason) in eligibility.Excluded)
        {
            SetPlacement(new ServicePlacement(name, null, reason), outbox);
            loads.Assign(name, null, 0);
        }

        if (policy?.TryContinueHandover(ClusterState, eligibility, placements, now) == true)
            return;
        if (Decide(eligibility) is { } decision)
            CommitPlacement(eligibility, decision, now, outbox);
    }

    /// <summary>Computes the eligibility of a group, and lists its candidates only if one must be chosen.</summary>
    private GroupEligibility ComputeEligibility(ImmutableSortedSet<ServiceName> services)
    {
        var eligibility = classes.ComputeEligibility(ClusterState, services, policy?.Self);
        var eligible = eligibility.Group.Eligible;
        var owner = eligible.FirstOrDefault(node => node.Node == eligibility.Owner);
        var isSettled = owner.Node == eligibility.Owner
            && !eligible.Any(node => node.Node == policy?.Self && node.Weight > owner.Weight);
        if (!isSettled)
        {
            var maxPerClass = IsPlacedByLoad(eligibility) ? PlacementByLoad.MaxComparedNodes : int.MaxValue;
            eligibility.Group = classes.Expand(ClusterState, eligibility, maxPerClass);
        }

        return eligibility;
    }

    private bool IsPlacedByLoad(GroupEligibility eligibility) =>
        policy?.KnowsOtherSpeakers != false && PlacementByLoad.AppliesTo(eligibility);

    /// <returns>The decision, or null if the group was queued to be placed by load at the end of the batch.</returns>
    private PlacementDecision? Decide(GroupEligibility eligibility)
    {
        if (policy?.ShouldYield(eligibility) == true)
            return new PlacementDecision(eligibility.Owner, PlacementReason.Claimed);

        var candidates = policy?.GetCandidates(ClusterState, eligibility) ?? ClusterState.Candidates;
        if (!IsPlacedByLoad(eligibility))
        {
            var decision = OwnerSelector.SelectOwner(eligibility.Group, candidates, eligibility.Owner);
            return policy?.ApplyPreference(ClusterState, eligibility, decision) ?? decision;
        }

        if (placementByLoad.FindPreviousDecision(eligibility, candidates) is { } previousDecision)
            return previousDecision;
        placementByLoad.Enqueue(eligibility, candidates);
        return null;
    }

    private ServicePlacement CreatePlacement(NodeEligibility<L2Rule> included, PlacementDecision decision)
    {
        var placement = new ServicePlacement(included.Service.Name, decision.Owner, decision.Reason);
        if (decision.Owner is not { } owner)
            return placement;

        return placement with
        {
            Addresses = included.Service.Addresses,
            NewAddresses =
                [.. included.Service.NewAddresses.Where(ip => !ClusterState.Configuration.IgnoresConflicts(ip))],
            Interfaces = L2Rule.GetInterfaces(included.Rules, ClusterState.Nodes[owner].Labels),
        };
    }

    private void RemoveService(ServiceName name, Outbox<ServicePlacement> outbox)
    {
        if (!placements.Remove(name))
            return;

        loads.Assign(name, null, 0);
        policy?.OnServiceRemoved(name);
        outbox.Add(new ServicePlacement(name, null, PlacementReason.NoAddress));
    }

    private void SetPlacement(ServicePlacement placement, Outbox<ServicePlacement> outbox)
    {
        if (placement.Equals(placements.GetValueOrDefault(placement.Service)))
            return;

        placements[placement.Service] = placement;
        outbox.Add(placement);
    }
}
