using Clarion.Announcing.Layer2;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Ownership;
using Clarion.Placement.Reasons;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker;

/// <summary>
/// The speaker's main loop. It collects changes from the API server and from gossip, updates the placement and passes
/// the resulting plan to the protocols. It owns <see cref="IpOwnership"/> and announces nothing before the initial
/// sync.
/// </summary>
internal sealed class SpeakerLoop : IDisposable
{
    private static readonly TimeSpan AnnouncersSyncTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The additional wait for each Service. Thousands of ServiceL2Statuses can arrive seconds after the other objects,
    /// and a plan without them would move most IPs after a restart of all speakers.
    /// </summary>
    private static readonly TimeSpan AnnouncersSyncTimeoutPerService = TimeSpan.FromMilliseconds(3);

    /// <summary>
    /// The maximum number of queued inputs. It exceeds the number of objects in a large cluster, so restarting the loop
    /// from the informer caches is cheaper than replaying a longer queue.
    /// </summary>
    private const int MaxQueuedInputs = 100_000;

    private readonly ClusterInformers informers;
    private readonly IReadOnlyList<IPlanConsumer> planConsumers;
    private readonly SpeakerOptions options;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly LoopSignal signal;
    private readonly ClusterInputSource inputSource;
    private readonly ListenerProber listenerProber;
    private readonly IGossip gossip;
    private readonly MemberDiscovery memberDiscovery;
    private readonly MembershipLogger membershipLogger;
    private readonly ClaimPublisher claimPublisher;
    private readonly ApiConnectivityMonitor connectivity;
    private readonly PreviousAnnouncers previousAnnouncers;
    private readonly ClusterTracker tracker;
    private readonly IpOwnership ownership;
    private readonly Outbox<ServicePlacement> changes = new();
    private readonly List<PlacementInput> inputs = [];
    private readonly DecisionLog decisions;
    private LocalAnnouncements owned = LocalAnnouncements.None;
    private NodePlan? publishedPlan;
    private Configuration configuration = Configuration.Empty;
    private bool hasInitialPlan;
    private bool isSuspended;
    private Instant? syncedSince;

    public SpeakerLoop(
        ClusterInformers informers,
        ConfigurationView configurations,
        IReadOnlyList<IPlanConsumer> planConsumers,
        IGossip gossip,
        SpeakerOptions options,
        TimeProvider time,
        ILogger logger)
    {
        this.informers = informers;
        this.planConsumers = planConsumers;
        this.options = options;
        this.time = time;
        this.logger = logger;
        signal = new LoopSignal(time);
        inputSource = new ClusterInputSource(informers, configurations, options, time, signal.Set);
        listenerProber = new ListenerProber(options.Node, time, signal.Set, logger);
        this.gossip = gossip;
        gossip.OnChange = signal.Set;
        memberDiscovery = new MemberDiscovery(gossip, informers, options, time, signal.Set);
        membershipLogger = new MembershipLogger(gossip.Statistics, options, logger);
        claimPublisher = new ClaimPublisher(gossip, logger);
        connectivity = new ApiConnectivityMonitor([informers.Nodes, informers.SpeakerPods]);
        previousAnnouncers = new PreviousAnnouncers(informers, options.Node, time);
        tracker = new ClusterTracker(options.OrphanGrace);
        ownership = new IpOwnership(options.Node, options.Timing, options.OrphanGrace, options.IsRebalancingEnabled)
        {
            OnProgress = signal.RecordHeartbeat,
        };
        decisions = new DecisionLog(time);
    }

    /// <summary>Called after a new membership snapshot has been applied. It must not block.</summary>
    public Action? OnMembershipChanged { get; init; }

    /// <summary>Whether the first plan has been computed from the initial sync.</summary>
    public bool HasInitialPlan => Volatile.Read(ref hasInitialPlan);

    /// <summary>The Services that this node owns according to the latest plan. Safe to read from any thread.</summary>
    public LocalAnnouncements Owned => Volatile.Read(ref owned);

    /// <summary>The most recent placement decisions that involved this node.</summary>
    public DecisionLog Decisions => decisions;

    /// <summary>When the loop last iterated.</summary>
    public Instant LastIteration => signal.LastIteration;

    /// <summary>Wakes the loop after a change that it does not subscribe to itself.</summary>
    public void Signal() => signal.Set();

    /// <summary>
    /// Runs until cancellation. Returns early if <see cref="MaxQueuedInputs"/> is reached while announcements are
    /// suspended. The caller then starts a new loop.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (inputs.Count < MaxQueuedInputs)
        {
            Iterate();
            var deadline = isSuspended
                ? null
                : Instant.Earliest(ownership.NextDeadline, previousAnnouncers.NextDeadline);
            deadline = Instant.Earliest(deadline, listenerProber.NextDeadline);
            await signal.WaitAsync(Instant.Earliest(deadline, tracker.NextDeadline), cancellationToken);
        }
    }

    public void Dispose()
    {
        memberDiscovery.Dispose();
        inputSource.Dispose();
        signal.Dispose();
    }

    private void Iterate()
    {
        var now = Instant.Now(time);
        CheckApiConnectivity(now);
        var newInputs = listenerProber.AddResults(inputSource.Drain());
        inputs.AddRange(newInputs);
        memberDiscovery.Update();
        var previousMembership = ownership.Membership;
        ObserveGossip();
        // Clients may learn another owner during a suspension, so the addresses that remain need cache updates.
        if (ownership.MustNotAnnounce && !isSuspended)
            Volatile.Write(ref owned, owned.MarkMoved(owned.Addresses.Values));
        // While other nodes may have taken over this node's addresses, announcements and planning are suspended and the
        // inputs stay queued.
        isSuspended = ownership.MustNotAnnounce;
        if (!isSuspended && inputSource.IsSynced && (HasInitialPlan || IsAnnouncerWaitOver(now)))
            UpdatePlacement(now);
        tracker.Handle(newInputs, ownership.ClusterState, now);
        listenerProber.StartProbes(tracker.ClusterState, now);
        PublishPlan();
        claimPublisher.OnAnnounced(Instant.Now(time));
        if (!ReferenceEquals(previousMembership, ownership.Membership))
            OnMembershipChanged?.Invoke();
    }

    private void ObserveGossip()
    {
        // Read the state before the owners. The gossip thread writes the state last, so the owners are at least as
        // recent as the state.
        var membership = gossip.State;
        var owners = gossip.Owners;
        membershipLogger.LogChanges(membership);
        ownership.Observe(membership, owners, inputs);
    }

    /// <summary>Returns whether the previous announcers are known, or the short wait for them has timed out.</summary>
    private bool IsAnnouncerWaitOver(Instant now)
    {
        syncedSince ??= now;
        var timeout = AnnouncersSyncTimeout + (AnnouncersSyncTimeoutPerService * informers.Services.Store.Count);
        return informers.StartupOwners.IsSynced || now - syncedSince >= timeout;
    }

    private void PublishPlan()
    {
        if (!inputSource.IsSynced || (!isSuspended && !HasInitialPlan))
            return;
        var plan = new NodePlan(tracker.ClusterState, isSuspended ? null : owned);
        if (ReferenceEquals(plan.Cluster, publishedPlan?.Cluster) && ReferenceEquals(plan.Owned, publishedPlan.Owned))
            return;
        publishedPlan = plan;
        foreach (var consumer in planConsumers)
            consumer.ApplyPlan(plan);
    }

    private void UpdatePlacement(Instant now)
    {
        if (!HasInitialPlan)
            previousAnnouncers.Restore(inputs, ownership.Membership.HasDiscoveredSpeakers, now);
        previousAnnouncers.Expire(inputs, ownership.Membership, now);
        var ownershipChanges = ownership.Update(inputs, now, changes);
        ownership.RecordUpdateDuration(Instant.Now(time) - now);
        inputs.Clear();
        claimPublisher.Publish(ownershipChanges, ownership.Membership, ownership.ClusterState.Owners);
        LogNewValidationErrors();
        ApplyPlacementChanges();
        changes.Clear();
    }

    private void ApplyPlacementChanges()
    {
        var nextOwned = owned.Apply(changes.Items, options.Node);
        var gained = nextOwned.Addresses.GetChangedKeys(owned.Addresses)
            .Where(key => !owned.Addresses.ContainsKey(key));
        nextOwned = nextOwned.MarkMoved([.. gained.Select(address => nextOwned.Addresses[address]).Where(HasMoved)]);
        if (!HasInitialPlan)
        {
            var serviceCount = ownership.ClusterState.Services.Count;
            var nodeCount = ownership.ClusterState.Nodes.Count;
            Log.InitialSyncComplete(logger, serviceCount, nodeCount, nextOwned.Placements.Count);
        }
        else
        {
            LogPlacementChanges();
        }

        Volatile.Write(ref owned, nextOwned);
        Volatile.Write(ref hasInitialPlan, true);
    }

    /// <summary>
    /// Returns whether an address that this node gains may come from another node. The exceptions are a new address,
    /// and one that this node announced before the speaker started, as in a rollout.
    /// </summary>
    private bool HasMoved(AnnouncedAddress gained)
    {
        if (ownership.ClusterState.FindLastOwner(gained.Address) is not { } lastOwner)
            return !gained.IsNew;
        var isFromPreviousSpeaker = lastOwner == options.Node && !HasInitialPlan;
        return !isFromPreviousSpeaker;
    }

    private void LogPlacementChanges()
    {
        foreach (var placement in changes.Items)
        {
            // Do not log an already announced Service again just because its claim was confirmed.
            if (owned.Placements.TryGetValue(placement.Service, out var previous)
                && placement.Equals(previous with { Reason = PlacementReason.Claimed }))
                continue;
            var reason = PlacementReasons.Catalog[placement.Reason].Sentence;
            if (placement.Owner == options.Node || owned.Placements.ContainsKey(placement.Service))
                decisions.Add(placement);
            if (placement.Owner == options.Node)
                Log.Announcing(logger, placement.Service, string.Join(", ", placement.Addresses), reason);
            else if (owned.Placements.ContainsKey(placement.Service))
                Log.Withdrawn(logger, placement.Service, placement.Owner?.Value ?? "none", reason);
        }
    }

    private void LogNewValidationErrors()
    {
        var current = ownership.ClusterState.Configuration;
        if (ReferenceEquals(current, configuration))
            return;
        foreach (Diagnostic error in current.Errors.Except(configuration.Errors))
            Log.InvalidConfiguration(logger, error.ToString());
        configuration = current;
    }

    private void CheckApiConnectivity(Instant now)
    {
        if (connectivity.Check(now) is not { } change)
            return;
        inputs.Add(change);
        if (connectivity.Error is { } error)
            Log.ApiServerUnreachable(logger, error);
        else
            Log.ApiServerReachable(logger);
    }
}
