using System.Diagnostics.Metrics;
using Clarion.Api.Vocabulary;
using Clarion.Controller.Allocation;
using Clarion.Controller.DeadEndpoints;
using Clarion.Controller.Gossip;
using Clarion.Controller.Pools;
using Clarion.Controller.StatusUpdates;
using Clarion.Controller.Webhook;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Metrics;
using Clarion.Inputs.Reporting;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Events;
using Clarion.Kubernetes.Informers;
using Clarion.Kubernetes.LeaderElection;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller;

/// <summary>
/// Runs the controller, which watches the API server and assigns load balancer IPs while it is the leader. A standby
/// keeps its caches synced, so that it can take over immediately.
/// </summary>
public sealed class ControllerComponent : IDisposable
{
    /// <summary>
    /// The time allowed for writing pending Events at shutdown. It is short because the earlier shutdown steps need
    /// most of the pod's 10s termination grace period.
    /// </summary>
    private static readonly TimeSpan EventDrainTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time allowed for the leader's writes in flight at shutdown. It leaves half of the termination grace period
    /// for releasing the Lease.
    /// </summary>
    private static readonly TimeSpan WriteDrainTimeout = TimeSpan.FromSeconds(5);

    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly ControllerInformers informers;
    private readonly ConfigurationMonitor configurations;
    private readonly ControllerOptions options;
    private readonly LeaderElector elector;
    private readonly EventRecorder events;
    private readonly CancellationTokenSource abortWrites;
    private readonly LeaderClient leaderClient;
    private readonly HostedLoop[] backgroundLoops;
    private readonly HostedLoop leaderLoop;
    private readonly CacheSync cacheSync;
    private readonly DefaultPoolReconciler defaultPool;
    private AllocationLoop? allocationLoop;

    public ControllerComponent(
        ControllerOptions options, KubernetesClient client, TimeProvider time, ILoggerFactory loggers)
    {
        this.options = options;
        this.time = time;
        logger = loggers.CreateLogger("Clarion.Controller");
        var kubernetesLogger = loggers.CreateLogger("Clarion.Kubernetes");
        informers = new ControllerInformers(client, options.Namespace, time, kubernetesLogger);
        configurations = new ConfigurationMonitor(informers, options.VipAddresses, time);
        cacheSync = new CacheSync(informers.Services, client, time, logger);
        var election = new LeaderElectionOptions(
            new Api.Meta.ObjectKey(options.Namespace, LeaseNames.Controller), options.Pod)
        {
            // A successor becomes leader at most 14s after a crash: the Lease duration (10s), the takeover delay (2s)
            // and the Lease polling delay (2s). That leaves 1s of the 15s failover target to list the Services.
            LeaseDuration = TimeSpan.FromSeconds(10),
            RenewDeadline = TimeSpan.FromSeconds(8),
        };
        elector = new LeaderElector(client, election, time, kubernetesLogger);
        events = new EventRecorder(
            client, new Api.Core.EventSource() { Component = "metallb-controller" }, time, kubernetesLogger);
        abortWrites = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        leaderClient = new LeaderClient(client, elector, abortWrites.Token);
        defaultPool = new DefaultPoolReconciler(informers, client, options, () => elector.IsLeader, time, logger);
        // Only the leader reports the configuration, because the result applies to the whole cluster.
        var stateWriter = new ConfigurationStateWriter(
            client, options.Namespace, options.Pod, node: null,
            () => elector.IsLeader ? configurations.Current : null, time, logger);
        var gossip = new GossipSecretReconciler(informers.GossipSecret, client, options.Namespace, time, logger);
        backgroundLoops =
        [
            .. informers.All.Select(CreateInformerLoop),
            .. CreateWebhookLoops(client),
            .. CreateDeadEndpointLoops(client),
            new HostedLoop(
                "configuration", configurations.RunAsync) { LastIteration = () => configurations.LastIteration },
            new HostedLoop("configuration state", stateWriter.RunAsync),
            new HostedLoop("gossip secret", gossip.RunAsync) { LastIteration = () => gossip.LastIteration },
            new HostedLoop("default pool", defaultPool.RunAsync),
            new HostedLoop("events", events.RunAsync),
        ];
        leaderLoop = new HostedLoop("leader election", token => elector.RunAsync(RunAsLeaderAsync, token))
        {
            // After its term, the loop only waits for its last writes.
            LastIteration = () => elector.IsLeader ? Volatile.Read(ref allocationLoop)?.LastIteration : null,
        };
        InformerMetrics.AddTo(Meter, [.. informers.All]);
        ProcessMetrics.AddTo(Meter);
        ControllerMetrics.RegisterUnannouncedGauge(
            Meter, () => elector.IsLeader ? informers.Services.Store.Objects : []);
        ControllerMetrics.RegisterHealthGauge(Meter, () => Volatile.Read(ref allocationLoop)?.Health);
        ControllerMetrics.RegisterStableFlowsGauge(
            Meter, () => elector.IsLeader ? informers.Services.Store.Objects : []);
        ControllerMetrics.RegisterAcknowledgmentGauge(
            Meter, () => leaderClient.IsLeader ? configurations.Current?.Pools ?? [] : []);
        ConfigurationMetrics.AddTo(Meter, () => configurations.Current);
        ControllerMetrics.Register(Meter, leaderClient, () => Volatile.Read(ref allocationLoop)?.Statistics);
    }

    public Meter Meter { get; } = new("Clarion.Controller");

    /// <summary>
    /// Gets the reason why the controller is not ready, or null if it is ready. A standby can be ready too.
    /// </summary>
    public string? NotReadyReason
    {
        get
        {
            var unsyncedReasons = informers.Required.Where(informer => !informer.IsSynced).Select(DescribeUnsynced)
                .ToList();
            if (unsyncedReasons.Count > 0)
                return string.Join("; ", unsyncedReasons);
            if (configurations.Current is null)
            {
                return informers.VipAgents.IsSynced
                    ? "waiting for the initial sync"
                    : DescribeUnsynced(informers.VipAgents);
            }

            if (defaultPool.FindError() is { } poolError)
                return $"cannot apply the Helm value \"addresses\": {poolError}";
            return cacheSync.LastError is { } error ? $"waiting for the list of all Services: {error}" : null;
        }
    }

    /// <summary>Gets a description of a stalled loop, or null if all loops are making progress.</summary>
    public string? NotLiveReason => backgroundLoops.Append(leaderLoop).FindStuck(time);

    /// <summary>
    /// Runs until canceled, and then releases the Lease so that a successor does not have to wait for it to expire.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using var onShutdown = cancellationToken.Register(() => abortWrites.CancelAfter(WriteDrainTimeout));

        // The background loops have a separate token, so that they keep running until the Lease is released and the
        // pending Events are written.
        using var backgroundCancellation = new CancellationTokenSource();
        var backgroundTask = backgroundLoops.RunAsync(time, logger, backgroundCancellation.Token);
        await new[] { leaderLoop }.RunAsync(time, logger, cancellationToken);
        await events.DrainAsync(EventDrainTimeout, backgroundCancellation.Token);
        await backgroundCancellation.CancelAsync();
        await backgroundTask;
    }

    public void Dispose()
    {
        Meter.Dispose();
        configurations.Dispose();
        abortWrites.Dispose();
    }

    private static string DescribeUnsynced(IInformer informer) => informer.ErrorMessage is { } error
        ? $"waiting for {informer.Resource}: {error}"
        : $"waiting for {informer.Resource}";

    private static HostedLoop CreateInformerLoop(IInformer informer) =>
        new HostedLoop(informer.Resource, informer.RunAsync) { LastIteration = () => informer.LastIteration };

    /// <summary>
    /// Creates the webhook's loops. They also run on a standby, and readiness does not depend on them.
    /// </summary>
    private HostedLoop[] CreateWebhookLoops(KubernetesClient client)
    {
        if (options.WebhookPort is not { } port)
            return [];
        var certificates = new WebhookCertificateReconciler(client, options.Namespace, time, logger);
        var server = new WebhookServer(
            port, certificates, new AdmissionReviewer(informers, client, options, time), logger);
        return
        [
            .. certificates.Informers.Select(CreateInformerLoop),
            new HostedLoop(
                "webhook certificate", certificates.RunAsync) { LastIteration = () => certificates.LastIteration },
            new HostedLoop("webhook", server.RunAsync),
        ];
    }

    /// <summary>Creates the loops that remove dead endpoints. They also run on a standby.</summary>
    private IEnumerable<HostedLoop> CreateDeadEndpointLoops(KubernetesClient client)
    {
        var reporter = new DeadEndpointReporter(informers.Nodes, events, logger);
        reporter.RegisterMetrics(Meter);
        if (!options.ShouldRemoveDeadEndpoints)
            return [];
        informers.EndpointSlices.SetTransform(new Inputs.ObjectCompactor { KeepsPodReferences = true }.Compact);
        return new DeadEndpointRemover(informers, client, reporter, options, time, logger).Loops
            .Append(CreateInformerLoop(informers.ControllerPods));
    }

    private async Task RunAsLeaderAsync(CancellationToken cancellationToken)
    {
        Log.BecameLeader(logger);
        await Supervisor.RunAsync("allocation", RunTermAsync, time, logger, cancellationToken);
        cacheSync.LastError = null;
        Log.LostLeadership(logger);
    }

    private async Task RunTermAsync(CancellationToken cancellationToken)
    {
        await cacheSync.WaitForCatchUpAsync(cancellationToken);
        using var loop = new AllocationLoop(informers, configurations, leaderClient, events, options, time, logger);
        Volatile.Write(ref allocationLoop, loop);
        try
        {
            await loop.RunAsync(cancellationToken);
        }
        finally
        {
            Volatile.Write(ref allocationLoop, null);
        }
    }
}
