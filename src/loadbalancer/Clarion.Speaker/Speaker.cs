using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;
using Clarion.Api.Reports;
using Clarion.Api.Views;
using Clarion.Checks.Planning;
using Clarion.Checks.Probes;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Metrics;
using Clarion.Inputs;
using Clarion.Inputs.Reporting;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Lifecycle;
using Clarion.Speaker.Observers;
using Clarion.Speaker.Probing;
using Clarion.Speaker.Reporting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker;

/// <summary>
/// The speaker component. It watches the API server, computes the same placement as all other speakers, announces this
/// node's addresses and reports their status. It hosts its loops and restarts any loop that fails.
/// </summary>
public sealed class Speaker : IDisposable
{
    private readonly ClusterInformers informers;
    private readonly IReadOnlyList<IAnnouncementProtocol> protocols;
    private readonly IReadOnlyList<IPlanConsumer> planConsumers;
    private readonly IGossip gossip;
    private readonly KubernetesClient client;
    private readonly SpeakerOptions options;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly ConfigurationView configurations;
    private readonly ShutdownHandover handover;
    private readonly ProbeEndpoint probes;
    private readonly List<HostedLoop> loops = [];
    private SpeakerLoop? planningLoop;

    internal Speaker(
        ClusterInformers informers,
        IReadOnlyList<IPlanConsumer> planConsumers,
        IGossip gossip,
        KubernetesClient client,
        SpeakerOptions options,
        TimeProvider time,
        ILogger logger)
    {
        this.informers = informers;
        this.planConsumers = planConsumers;
        this.gossip = gossip;
        this.client = client;
        this.options = options;
        this.time = time;
        this.logger = logger;
        Ports = new PortMonitor(time);
        protocols = [.. planConsumers.OfType<IAnnouncementProtocol>()];
        handover = new ShutdownHandover(gossip, informers.SpeakerPods, options, time, logger);
        probes = new ProbeEndpoint(
            () => informers.Services.Store.Objects.Where(service => service.Spec.Type == "LoadBalancer"
                && ServiceParser.IsManaged(service, options.LoadBalancerClass)),
            () => CheckInputReader.ReadPeerAddresses(Configuration?.Peers ?? [], informers.Nodes.Store.Objects),
            () => informers.Nodes.Store.Objects.SelectMany(node => CheckInputReader.ReadNodeAddresses(node)),
            () => Links?.Current,
            time,
            logger);
        void WakePlanningLoop() => Volatile.Read(ref planningLoop)?.Signal();
        configurations = new ConfigurationView(informers.Configuration, WakePlanningLoop);
        AddLoop("previous owners", token => informers.StartupOwners.RunAsync(WakePlanningLoop, token));
        foreach (var informer in informers.All)
        {
            AddLoop(new HostedLoop(informer.Resource, informer.RunAsync)
            {
                LastIteration = () => informer.LastIteration,
            });
        }

        AddLoop(new HostedLoop("plan", RunPlanningLoopAsync) { LastIteration = () => LastPlanIteration });
        loops.AddRange(planConsumers.SelectMany(consumer => consumer.Loops));
        InformerMetrics.AddTo(Meter, informers.All);
        ProcessMetrics.AddTo(Meter);
        ConfigurationMetrics.AddTo(Meter, () => Configuration);
        GossipMetrics.AddTo(Meter, gossip);
        foreach (var consumer in planConsumers)
            consumer.AddMetrics(Meter);
        Meter.CreateObservableGauge(
            "metallb_speaker_announced", () => AnnouncedMeasurements, null,
            "1 for each load balancer IP of a Service that this node is selected to announce.");
    }

    /// <summary>The effective configuration, or null before the initial sync.</summary>
    internal Configuration? Configuration => configurations.IsSynced ? configurations.Current : null;

    /// <summary>When the planning loop last iterated, or null if it has not started.</summary>
    internal Instant? LastPlanIteration => Volatile.Read(ref planningLoop)?.LastIteration;

    /// <summary>Returns <see cref="NodeHealthMonitor.KubeProxyState"/>.</summary>
    internal Func<string?> GetKubeProxyState { get; set; } = () => null;

    /// <summary>Called when the membership changes. It must not block. Set it before <see cref="RunAsync"/>.</summary>
    internal Action? OnMembershipChanged { get; set; }

    /// <summary>Provides the interfaces from which probes are sent. It is null on a simulated network.</summary>
    internal LinkMonitor? Links { get; set; }

    /// <summary>The source of the facts that the announcer reads. The factory sets it.</summary>
    internal Layer2.Layer2Protocol? Layer2Mode { get; set; }

    /// <summary>The ports that cannot be opened. The host process adds those of its HTTP servers.</summary>
    public PortMonitor Ports { get; }

    /// <summary>The meter for the speaker's metrics.</summary>
    public Meter Meter { get; } = new("Clarion.Speaker");

    /// <summary>
    /// A sentence that explains why the speaker is not ready, or null if it is ready. The speaker is ready once the
    /// initial sync is complete and its sockets are open. Losing the last usable interface makes the speaker unready.
    /// Losing the API server does not.
    /// </summary>
    public string? NotReadyReason
    {
        get
        {
            foreach (var informer in informers.Required)
            {
                if (!informer.IsSynced)
                    return $"waiting for the initial sync of {informer.Resource}: "
                        + (informer.ErrorMessage ?? "in progress");
            }

            if (gossip.State.MustNotAnnounce)
                return ProtocolNotReadyReason
                    ?? "waiting for the other speakers to report which addresses they announce";
            if (Volatile.Read(ref planningLoop) is not { HasInitialPlan: true })
                return "waiting for the first announcement plan";
            return ProtocolNotReadyReason;
        }
    }

    /// <summary>A sentence that names a stalled loop, or null if all loops are making progress.</summary>
    public string? NotLiveReason => loops.FindStuck(time);

    /// <summary>The providers of the diagnostic views, by HTTP path. They can be called from any thread.</summary>
    public IReadOnlyDictionary<string, Func<SpeakerView>> Views => protocols.ToDictionary(
        protocol => protocol.ViewPath, protocol => (Func<SpeakerView>)(() => protocol.View with
        {
            Node = options.Node.Value,
            Version = options.Version,
            Time = time.GetUtcNow(),
            NotReadyReason = NotReadyReason,
            Decisions = Volatile.Read(ref planningLoop)?.Decisions.Entries ?? [],
            SchedulingDelayMillis = Math.Round(gossip.Statistics.SchedulingDelay.Value.TotalMilliseconds, 1),
            Peers = PeerViewBuilder.Build(gossip),
        }));

    /// <summary>The handlers of the other authenticated endpoints, by HTTP path. They are thread-safe.</summary>
    public IReadOnlyDictionary<string, RequestDelegate> Handlers =>
        new Dictionary<string, RequestDelegate> { [ProbeRequest.Path] = probes.HandleAsync };

    private IEnumerable<Measurement<long>> AnnouncedMeasurements =>
        from protocol in protocols
        from announced in protocol.Announced
        select new Measurement<long>(
            1, new KeyValuePair<string, object?>("service", announced.Service),
            new KeyValuePair<string, object?>("protocol", protocol.Name),
            new KeyValuePair<string, object?>("node", options.Node),
            new KeyValuePair<string, object?>("ip", announced.Address));

    private string? ProtocolNotReadyReason =>
        protocols.Select(protocol => protocol.NotReadyReason).FirstOrDefault(reason => reason is not null);

    /// <summary>
    /// Runs the speaker until cancellation. The loops that reply to network traffic stop last, so that another node or
    /// this node's next speaker has time to take over.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stopPlanning = new CancellationTokenSource();
        using var stopResponding = new CancellationTokenSource();
        var responderLoops = loops.Where(hosted => hosted.StopsLast).RunAsync(time, logger, stopResponding.Token);
        var planningLoops = loops.Where(hosted => !hosted.StopsLast).RunAsync(time, logger, stopPlanning.Token);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var reason = await StopReasons.DetermineAsync(
            client, new Api.Meta.ObjectKey(options.Namespace, options.Pod), options.Node, time);
        var mustHandOver = await handover.IsNeededAsync(reason);
        foreach (var protocol in protocols)
            protocol.PrepareStop(reason);
        if (mustHandOver)
            await handover.RunAsync(() => Volatile.Read(ref planningLoop)?.Owned.Placements.Count ?? 0);
        await stopPlanning.CancelAsync();
        await planningLoops;
        await stopResponding.CancelAsync();
        await responderLoops;
    }

    /// <summary>Releases the speaker's resources. Call it after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose()
    {
        Meter.Dispose();
        probes.Dispose();
        configurations.Dispose();
        foreach (var consumer in planConsumers)
            consumer.Dispose();
    }

    /// <summary>Adds an external loop for the speaker to host. Call it before <see cref="RunAsync"/>.</summary>
    /// <param name="name">The name of the loop in logs.</param>
    /// <param name="runAsync">Runs the loop until cancellation. It is called again after a failure.</param>
    public void AddLoop(string name, Func<CancellationToken, Task> runAsync) => AddLoop(new HostedLoop(name, runAsync));

    /// <summary>Adds a loop. Call it before <see cref="RunAsync"/>.</summary>
    internal void AddLoop(HostedLoop hosted) => loops.Add(hosted);

    /// <summary>Returns the ports that cannot be opened. The report writer calls it about once per second.</summary>
    /// <param name="bgpError">Why the BGP listener cannot open its port, or null.</param>
    internal IReadOnlyList<UnavailablePort> FindUnavailablePorts(string? bgpError)
    {
        var errno = gossip.Statistics.BindError;
        var gossipError = errno == Errno.None ? null : Marshal.GetPInvokeErrorMessage((int)errno);
        Ports.SetGossipError(options.GossipPort, gossipError);
        if (options.BgpPort is { } bgpPort)
            Ports.SetBgpError(bgpPort, bgpError);
        return Ports.GetUnavailablePorts();
    }

    /// <summary>
    /// Runs the planning loop and replaces it whenever it returns. Each instance starts with empty state, and existing
    /// announcements stay in place until it has synced.
    /// </summary>
    private async Task RunPlanningLoopAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            using var speakerLoop = new SpeakerLoop(
                informers, configurations, planConsumers, gossip, options, time, logger)
            {
                OnMembershipChanged = OnMembershipChanged,
            };
            Volatile.Write(ref planningLoop, speakerLoop);
            await speakerLoop.RunAsync(cancellationToken);
        }
    }
}
