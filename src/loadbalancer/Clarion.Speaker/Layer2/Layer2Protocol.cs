using System.Diagnostics.Metrics;
using Clarion.Announcing.Layer2;
using Clarion.Api.MetalLb;
using Clarion.Api.Views;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Events;
using Clarion.Linux.Links;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Layer2.Reporting;
using Clarion.Speaker.Lifecycle;
using Clarion.Speaker.Observers;
using Clarion.Speaker.Reporting;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2;

/// <summary>
/// Layer 2 mode, in which one node announces each load balancer IP with ARP or NDP. This type connects the announcer to
/// the loops that configure it and report on it.
/// </summary>
internal sealed class Layer2Protocol : IAnnouncementProtocol
{
    private readonly AnnouncerRunner announcer;
    private readonly Layer2Reporter reporter;
    private readonly ServiceStatusReconciler<ServiceL2Status> statuses;
    private LocalAnnouncements? announcements;
    private bool hasPlan;

    public Layer2Protocol(
        NodeNetworkAccess network,
        ClusterInformers informers,
        KubernetesClient client,
        EventRecorder events,
        SpeakerOptions options,
        TimeProvider time,
        ILogger logger)
    {
        statuses = new ServiceStatusReconciler<ServiceL2Status>(
            client, StatusKinds.Layer2, informers.Layer2Statuses, informers.Nodes, options, time, logger);
        var staleStatuses = new StaleStatusCollector(
            client, service => Announcements.Placements.ContainsKey(service), options, time, logger);
        reporter = new Layer2Reporter(informers, events, statuses, staleStatuses, options, time);
        announcer = new AnnouncerRunner(network.CreateAnnouncer, OnOutcomesChanged, time, logger);
        var exclusion = new ExclusionWatcher(informers.ExcludedInterfaces, announcer, time, logger);
        var interfaceReporter = new InterfaceReporter(announcer, informers, events, options, time, logger);
        Host = new HostMonitor(announcer, network.Links, time, logger);
        Loops =
        [
            new HostedLoop("announcer", announcer.RunAsync)
            {
                LastIteration = () => announcer.LastIteration,
                StopsLast = true,
            },
            new HostedLoop("interface exclusion", exclusion.RunAsync) { LastIteration = () => exclusion.LastIteration },
            new HostedLoop("interfaces", interfaceReporter.RunAsync),
            new HostedLoop("node settings", Host.RunAsync),
            new HostedLoop("stale statuses", staleStatuses.RunAsync),
            new HostedLoop("reports", reporter.RunAsync) { LastIteration = () => reporter.LastIteration },
        ];
    }

    /// <summary>Called when the outcome of any address changes. It must not block.</summary>
    public Action? OnChange { get; set; }

    public string Name => "layer2";

    public IEnumerable<(ServiceName Service, IpAddress Address)> Announced =>
        from placement in Announcements.Placements.Values
        from address in placement.Addresses
        select (placement.Service, address);

    public IReadOnlyList<HostedLoop> Loops { get; }

    public string? NotReadyReason => announcer.NotReadyReason
        ?? (Links.AreDown(AnnouncerView) ? $"there is no carrier on {string.Join(", ", Links.Names)}" : null);

    public string ViewPath => Layer2View.Path;

    public SpeakerView View => Layer2ViewBuilder.Build(AnnouncerView, Announcements);

    /// <summary>The addresses that are actually announced on the network.</summary>
    public AnnouncerView AnnouncerView => announcer.View;

    /// <summary>The observer of this node's addresses, routes and kernel settings.</summary>
    public HostMonitor Host { get; }

    /// <summary>The announcements that the planner has assigned to this node.</summary>
    public LocalAnnouncements Announcements => Volatile.Read(ref announcements) ?? LocalAnnouncements.None;

    /// <summary>The cluster state of the latest plan. Any thread may read it.</summary>
    public ClusterState Cluster
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    } = ClusterState.Empty;

    /// <summary>Returns whether several nodes share the clients of an address. It must not block.</summary>
    public Func<IpAddress, bool> IsSpread { get; set; } = _ => false;

    /// <summary>The number of failed writes of ServiceL2Status objects.</summary>
    public long StatusFailureCount => statuses.FailureCount;

    /// <summary>The interfaces that count as a link. Any thread may read them.</summary>
    public ServedLinks Links
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = new([]);

    /// <summary>Whether this node has a link, or the announcer has not been created yet.</summary>
    public bool HasLink => announcer.HasLink && !Links.AreDown(AnnouncerView);

    /// <inheritdoc cref="AnnouncerRunner.LastIteration"/>
    public Instant? LastIteration => announcer.LastIteration;

    public void AddMetrics(Meter meter) => Layer2Metrics.Register(meter, this);

    public void ApplyPlan(NodePlan plan)
    {
        Cluster = plan.Cluster;
        if (hasPlan && ReferenceEquals(plan.Owned, announcements))
            return;
        hasPlan = true;
        Volatile.Write(ref announcements, plan.Owned);
        announcer.Announce(Announcements.Addresses);
        if (plan.Owned is { } owned)
            reporter.SetOwnedServices(owned);
    }

    /// <summary>Announces the current plan without some addresses, until the next plan. It is thread-safe.</summary>
    public void AnnounceExcept(Func<IpAddress, bool> isExcluded)
    {
        // A plan that arrives during the call must not be overwritten by its predecessor.
        LocalAnnouncements? applied = null;
        while (!ReferenceEquals(applied, Volatile.Read(ref announcements)))
        {
            applied = Volatile.Read(ref announcements);
            var addresses = (applied ?? LocalAnnouncements.None).Addresses;
            announcer.Announce(addresses.RemoveRange(addresses.Keys.Where(isExcluded)));
        }
    }

    /// <inheritdoc cref="IAnnouncer.Reannounce"/>
    public void Reannounce(ImmutableArray<IpAddress> addresses) => announcer.Reannounce(addresses);

    /// <summary>
    /// Does nothing, because the handover to other nodes is complete by the time the loops are canceled.
    /// </summary>
    public void PrepareStop(StopReason reason)
    {
    }

    public void Dispose() => reporter.Dispose();

    private void OnOutcomesChanged(SnapshotDictionary<IpAddress, AnnouncementOutcome> outcomes)
    {
        reporter.SetOutcomes(outcomes);
        OnChange?.Invoke();
    }
}

/// <summary>The parts of the speaker that access the node's network, which a simulated network replaces.</summary>
/// <param name="Links">The node's interfaces, or null if the network is simulated.</param>
internal sealed record NodeNetworkAccess(AnnouncerFactory CreateAnnouncer, LinkMonitor? Links);
