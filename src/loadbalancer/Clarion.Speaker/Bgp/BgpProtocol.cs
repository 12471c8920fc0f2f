using System.Diagnostics.Metrics;
using Clarion.Api.Views;
using Clarion.Bgp.Session;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Events;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Speaker.Bfd;
using Clarion.Speaker.Bgp.Handover;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Lifecycle;
using Clarion.Speaker.Observers;
using Clarion.Speaker.Reporting;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Advertises load balancer IPs over BGP. Every eligible node advertises an IP, and the routers spread the traffic
/// across those nodes with ECMP.
/// </summary>
internal sealed class BgpProtocol : IAnnouncementProtocol
{
    /// <summary>
    /// The polling interval for the node lock. An old speaker that cannot hand its sessions over holds the lock until
    /// it exits, which is within seconds after the new speaker starts.
    /// </summary>
    private static readonly TimeSpan LockPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly ClusterInformers informers;
    private readonly SpeakerOptions options;
    private readonly RoutePlanner planner;
    private readonly BfdThread bfd;
    private readonly PeerSessionManager sessions;
    private readonly TimeProvider time;
    private readonly LoopSignal signal;
    private readonly BgpStatusReporter statusReporter;
    private readonly SessionEventReporter sessionReporter;
    private readonly UnservedPortFilter? unservedPortFilter;
    private readonly RoutingLoopDetector? loopDetector;
    private readonly SnapshotTracker snapshot;
    private readonly TakeoverTurn takeoverTurn;
    private readonly SessionOwnership ownership;
    private NodePlan? plan;
    private volatile bool mayTakeOver;
    private bool isStopping;
    private bool havePasswordsChanged;
    private NodeRoutes routes = NodeRoutes.None;

    public BgpProtocol(
        ClusterInformers informers,
        KubernetesClient client,
        EventRecorder events,
        SpeakerOptions options,
        TimeProvider time,
        ILogger logger)
    {
        this.informers = informers;
        this.options = options;
        this.time = time;
        planner = new RoutePlanner(options.Node, options.OrphanGrace, RoutePlanner.DefaultDrainDelay);
        takeoverTurn = new TakeoverTurn(options.Node);
        bfd = new BfdThread(time, logger);
        sessions = new PeerSessionManager(informers, bfd, options, time, logger);
        if (options.DropsUnservedPorts)
            unservedPortFilter = new UnservedPortFilter(logger);
        else
            loopDetector = new RoutingLoopDetector();
        snapshot = new SnapshotTracker([informers.Services, informers.EndpointSlices, .. informers.Configuration.All]);
        signal = new LoopSignal(time);
        var scope = new HandoverScope(
            options.Namespace, options.Node,
            () => new GossipKeys(informers.UserGossipSecret, informers.ManagedGossipSecret).Read());
        ownership = new SessionOwnership(scope, bfd, signal.Set, time, logger);
        informers.PeerPasswords.Changed += OnPasswordsChanged;
        statusReporter = new BgpStatusReporter(
            informers, events,
            new(client, StatusKinds.Bgp, informers.BgpStatuses, informers.Nodes, options, time, logger),
            options.Node, time);
        sessionReporter = new SessionEventReporter(informers.Configuration.BgpPeers, events, options);
        Loops =
        [
            new HostedLoop("BGP", RunAsync) { LastIteration = () => signal.LastIteration, StopsLast = true },
            new HostedLoop("BFD", bfd.RunAsync) { LastIteration = () => bfd.LastIteration, StopsLast = true },
            new HostedLoop(
                "BGP reports", statusReporter.RunAsync) { LastIteration = () => statusReporter.LastIteration },
        ];
    }

    public string Name => "bgp";

    public IEnumerable<(ServiceName Service, IpAddress Address)> Announced =>
        from service in Routes.Services.Keys
        from address in Volatile.Read(ref plan)?.Cluster.Services.GetValueOrDefault(service)?.Addresses ?? []
        select (service, address);

    public IReadOnlyList<HostedLoop> Loops { get; }

    /// <summary>
    /// Null except before this speaker's <see cref="TakeoverTurn"/>. The sessions do not affect readiness, because a
    /// node without a router still serves other protocols.
    /// </summary>
    public string? NotReadyReason => !mayTakeOver && Volatile.Read(ref plan)?.Cluster.Configuration.Peers is [_, ..]
        ? "waiting for this node's turn to take over the BGP sessions"
        : null;

    public string ViewPath => BgpView.Path;

    public SpeakerView View => BgpViewBuilder.Build(Statuses);

    public ImmutableArray<PeerStatus> Statuses => [.. sessions.Statuses.Select(AddRoutingLoop)];

    /// <summary>See <see cref="PeerSessionManager.ListenError"/>.</summary>
    public string? ListenError => sessions.ListenError;

    /// <summary>See <see cref="PeerSessionManager.ValidationErrors"/>.</summary>
    public IEnumerable<Diagnostic> ValidationErrors => sessions.ValidationErrors;

    /// <summary>The most recently planned routes of this node.</summary>
    public NodeRoutes Routes => Volatile.Read(ref routes);

    public void AddMetrics(Meter meter) => BgpMetrics.AddTo(meter, this, options.ExportsFrrK8sMetrics);

    public void ApplyPlan(NodePlan plan)
    {
        Volatile.Write(ref this.plan, plan);
        signal.Set();
    }

    public void PrepareStop(StopReason reason)
    {
        sessions.StopReason = reason;
        Volatile.Write(ref isStopping, true);
        signal.Set();
    }

    public void Dispose()
    {
        signal.Dispose();
        statusReporter.Dispose();
    }

    private void OnPasswordsChanged()
    {
        Volatile.Write(ref havePasswordsChanged, true);
        signal.Set();
    }

    private PeerStatus AddRoutingLoop(PeerStatus peer) =>
        peer.State == PeerState.Established && loopDetector?.Warning is { } warning
            ? peer with { Problems = peer.Problems.Add(warning) }
            : peer;

    private IEnumerable<RolloutPod> GetOtherPods()
    {
        foreach (var pod in informers.SpeakerPods.Store.Objects.Where(pod => pod.Metadata.Name != options.Pod))
        {
            if (FactsReader.Read(pod, time.GetUtcNow()) is { } facts)
                yield return new RolloutPod(facts.Node, facts.IsReady, pod.Metadata.DeletionTimestamp is not null);
        }
    }

    /// <summary>Returns whether this speaker may start its sessions, or must wait for its predecessor.</summary>
    private async Task<bool> TryTakeOverAsync(Instant now)
    {
        // If the lock was free, any other speaker on this node is MetalLB's.
        if (await ownership.TryAcquireAsync())
            return mayTakeOver || takeoverTurn.Update(GetOtherPods(), now);

        if (!sessions.IsSuccessor)
            planner.SkipJoinDelay(now);
        sessions.IsSuccessor = true;
        mayTakeOver = true;
        return false;
    }

    /// <summary>Hands the sessions to a waiting successor if the speaker is stopping, or else closes them.</summary>
    private async Task EndSessionsAsync()
    {
        // Remove the unreachable routes first. Once the next speaker has the lock, it may install its own.
        if (ownership.IsOwner)
            unservedPortFilter?.Apply([], Instant.Now(time));
        if (Volatile.Read(ref isStopping))
            await ownership.HandOverAsync(sessions.DetachAsync);
        await sessions.StopAsync();
        await ownership.ReleaseAsync();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        ClusterState? plannedState = null;
        try
        {
            var hasChanged = false;
            while (true)
            {
                // When the node leaves, end the sessions immediately so that routers fail over at once. Do not wait
                // for the layer 2 handover, which may take longer.
                if (Volatile.Read(ref isStopping) && sessions.StopReason == StopReason.Leaving)
                {
                    await EndSessionsAsync();
                    await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
                }

                hasChanged |= Interlocked.Exchange(ref havePasswordsChanged, false);
                var now = Instant.Now(time);
                if (Volatile.Read(ref plan)?.Cluster is { } clusterState
                    && (!ReferenceEquals(clusterState, plannedState) || planner.NextDeadline <= now))
                {
                    var plannedRoutes = planner.PlanRoutes(clusterState, now);
                    hasChanged |= plannedState is null || !ReferenceEquals(plannedRoutes, routes);
                    Volatile.Write(ref routes, plannedRoutes);
                    plannedState = clusterState;
                }

                hasChanged |= plannedState is not null && snapshot.Update(now);
                await ownership.InheritAsync(
                    inheritance => sessions.UpdateAsync(routes, plannedState!, snapshot.IsFromSnapshot, inheritance));
                if (hasChanged && routes.Peers.Any() && !await TryTakeOverAsync(now))
                {
                    await signal.WaitAsync(now + LockPollInterval, cancellationToken);
                    continue;
                }

                mayTakeOver |= plannedState is not null;
                if (plannedState is not null && (hasChanged || sessions.HasPostponedRestarts))
                    await sessions.UpdateAsync(routes, plannedState, snapshot.IsFromSnapshot);
                if (hasChanged)
                    statusReporter.SetRoutes(routes);
                if (plannedState is not null && (hasChanged || unservedPortFilter?.NextResync <= now))
                    unservedPortFilter?.Apply(routes.All.Select(route => route.Prefix), now);
                hasChanged = false;
                loopDetector?.Poll(now);
                sessionReporter.Report([.. sessions.Statuses]);
                await signal.WaitAsync(
                    Instant.Earliest(planner.NextDeadline, unservedPortFilter?.NextResync), cancellationToken);
            }
        }
        finally
        {
            await EndSessionsAsync();
        }
    }
}
