using Clarion.Api;
using Clarion.Api.Coordination;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Placement.DeadEndpoints;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>
/// Marks the pods of a dead node as not ready, so that they leave the EndpointSlices long before Kubernetes notices
/// the failure. It runs in every controller replica, because the leader may be on the dead node.
/// </summary>
/// <remarks>
/// <code>
/// SpeakerReports --+
///                  +--> DeadEndpointPlanner --> PodReadinessWriter --> pods/status --> EndpointSlices --> kube-proxy
/// Node Leases -----+
/// </code>
/// A changed report wakes the loop without a debounce delay. All other inputs are read on each iteration, which is at
/// least once per second and before each batch of patches.
/// </remarks>
internal sealed class DeadEndpointRemover
{
    /// <summary>The number of pods that are marked in parallel. A node with 110 pods takes four batches.</summary>
    private const int MaxBatchSize = 32;

    /// <summary>The kubelet's default <c>nodeLeaseDurationSeconds</c>.</summary>
    private const int DefaultLeaseDurationSeconds = 40;

    private static readonly Backoff RetryBackoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(1));

    private readonly ControllerInformers informers;
    private readonly DeadEndpointReporter reporter;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly Informer<Lease> leases;
    private readonly GatewayBackendInformers gateways;
    private readonly EndpointGroupReader groups;
    private readonly PodReadinessWriter writer;
    private LoopSignal? activeSignal;

    public DeadEndpointRemover(
        ControllerInformers informers, KubernetesClient client, DeadEndpointReporter reporter,
        ControllerOptions options, TimeProvider time, ILogger logger)
    {
        this.informers = informers;
        this.reporter = reporter;
        this.time = time;
        this.logger = logger;
        leases = new Informer<Lease>(client, Kinds.Lease, new InformerScope(LeaseNames.NodeNamespace), time, logger);
        gateways = new GatewayBackendInformers(client, options.GatewayNamespace ?? options.Namespace, time, logger)
        {
            WatchesIngresses = options.IsIngressEnabled,
        };
        groups = new EndpointGroupReader(informers, gateways, options.LoadBalancerClass);
        writer = new PodReadinessWriter(client, time);
    }

    /// <summary>Gets the loops that the caller must run.</summary>
    public IEnumerable<HostedLoop> Loops =>
    [
        new HostedLoop("node leases", leases.RunAsync) { LastIteration = () => leases.LastIteration },
        new HostedLoop("proxy pods", gateways.Proxies.RunAsync)
        {
            LastIteration = () => gateways.Proxies.LastIteration,
        },
        new HostedLoop("routes", gateways.WatchBackendsAsync),
        new HostedLoop("dead endpoints", RunAsync)
        {
            LastIteration = () => Volatile.Read(ref activeSignal)?.LastIteration,
        },
    ];

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        IInformer[] required =
        [
            leases, informers.SpeakerReports, informers.SpeakerPods, informers.Nodes, informers.Services,
            informers.EndpointSlices,
        ];
        await Task.WhenAll(required.Select(informer => informer.WaitForSyncAsync(cancellationToken)));
        using var signal = new LoopSignal(time);
        using var leaseChanges = leases.Subscribe(() => { });
        using var reportChanges = informers.SpeakerReports.Subscribe(signal.Set);
        Volatile.Write(ref activeSignal, signal);
        var planner = new DeadEndpointPlanner();
        ReadChanges(planner.Tracker, leaseChanges, reportChanges);
        Log.DeadEndpointRemovalActive(logger);
        using var nodeChanges = WatchNodes();
        Dictionary<NodeName, MonitoredNode> nodes = [];
        var failures = 0;
        while (true)
        {
            ReadChanges(planner.Tracker, leaseChanges, reportChanges);
            if (nodeChanges.ConsumeChanges())
                nodes = [];
            if (nodes.Count == 0 && planner.Tracker.HasVotes)
                nodes = ReadNodes();
            var plan = planner.Plan(nodes, groups.Read(planner.Tracker.HasIncident), Instant.Now(time));
            reporter.ReportPlan(plan);
            if (await RemoveBatchAsync(planner, plan, cancellationToken))
                failures = 0;
            else
                await Task.Delay(RetryBackoff.GetDelay(failures++), time, cancellationToken);
            if (plan.Removals.Count > 0)
                signal.Set();
            await signal.WaitAsync(null, cancellationToken);
        }
    }

    /// <summary>
    /// Passes the pending changes to the tracker. Leases come first, because a renewal that has waited in the queue is
    /// older than the report that woke the loop and must not refute it.
    /// </summary>
    private void ReadChanges(
        DeadNodeTracker tracker, Subscription<Lease> leaseChanges, Subscription<SpeakerReport> reportChanges)
    {
        var now = Instant.Now(time);
        if (leases.Error is not null)
            tracker.OnLeaseWatchFailed(now);
        while (leaseChanges.TryTake(out var change))
        {
            if (change.After is { } lease && lease.Spec.RenewTime != change.Before?.Spec.RenewTime)
                tracker.OnLeaseRenewed(new NodeName(change.Key.Name), now);
        }

        while (reportChanges.TryTake(out var change))
            tracker.OnReport(new NodeName(change.Key.Name), ReadPeers(change.After), now);
    }

    private static Dictionary<NodeName, KernelLiveness> ReadPeers(SpeakerReport? report)
    {
        var peers = new Dictionary<NodeName, KernelLiveness>();
        foreach (var peer in report?.Membership.Peers ?? [])
            peers[new NodeName(peer.Node)] = GetLiveness(peer);
        return peers;
    }

    private static KernelLiveness GetLiveness(MembershipPeer peer) => peer switch
    {
        { IsKernelDead: true } => KernelLiveness.Dead,
        { Icmp: "Reachable", Status: not "Gone" } => KernelLiveness.Alive,
        _ => KernelLiveness.Unknown,
    };

    /// <summary>Subscribes to the changes that affect the result of <see cref="ReadNodes"/>.</summary>
    private ChangeDetector WatchNodes()
    {
        var changes = new ChangeDetector(() => { });
        changes.Watch(informers.SpeakerPods);
        changes.Watch(informers.Nodes);
        changes.Watch(
            leases, change => change.Before?.Spec.LeaseDurationSeconds != change.After?.Spec.LeaseDurationSeconds);
        return changes;
    }

    private Dictionary<NodeName, MonitoredNode> ReadNodes()
    {
        var nodes = new Dictionary<NodeName, MonitoredNode>();
        foreach (var name in informers.SpeakerPods.Store.Objects.Select(pod => pod.Spec.NodeName).OfType<string>())
        {
            if (!informers.Nodes.Store.TryGet(new ObjectKey("", name), out var node))
                continue;
            leases.Store.TryGet(new ObjectKey(LeaseNames.NodeNamespace, name), out var lease);
            nodes[new NodeName(name)] = new MonitoredNode(
                PodReadinessWriter.HasReadyCondition(node.Status.Conditions),
                TimeSpan.FromSeconds(lease?.Spec.LeaseDurationSeconds ?? DefaultLeaseDurationSeconds));
        }

        return nodes;
    }

    /// <summary>Marks the first pods of the plan. Returns false if any of them must be retried.</summary>
    private async Task<bool> RemoveBatchAsync(
        DeadEndpointPlanner planner, DeadEndpointPlan plan, CancellationToken cancellationToken)
    {
        var batch = plan.Removals.Take(MaxBatchSize).ToList();
        var results = await Task.WhenAll(batch.Select(removal => writer.MarkNotReadyAsync(
            removal, plan.Nodes.First(decision => decision.Node == removal.Node).Detail, cancellationToken)));
        var isComplete = true;
        foreach (var (removal, result) in batch.Zip(results))
        {
            reporter.ReportResult(removal, result);
            if (result is RemovalResult.Conflict or RemovalResult.Failed { Error.IsTransient: true })
                isComplete = false;
            else
                planner.Exclude(removal.Node, result is RemovalResult.NotReady notReady ? notReady.Pod : removal.Pod);
        }

        return isComplete;
    }
}
