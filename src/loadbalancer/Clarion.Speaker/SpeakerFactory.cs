using Clarion.Announcing.Layer2;
using Clarion.Api.Reports;
using Clarion.Inputs.Reporting;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Events;
using Clarion.Linux.Links;
using Clarion.Membership;
using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Clarion.Speaker.Bgp;
using Clarion.Speaker.Detours;
using Clarion.Speaker.Flows;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Layer2;
using Clarion.Speaker.Layer2.Reporting;
using Clarion.Speaker.Lifecycle;
using Clarion.Speaker.Observers;
using Clarion.Speaker.Reporting;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker;

/// <summary>Creates a speaker and wires up its dependencies.</summary>
public static class SpeakerFactory
{
    private const string LoggerName = "Clarion.Speaker";

    /// <summary>Creates a speaker that uses this node's network. The speaker is idle until it is run.</summary>
    /// <param name="options">The startup options.</param>
    /// <param name="client">The Kubernetes API client.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">The logger factory.</param>
    public static Speaker Create(
        SpeakerOptions options, KubernetesClient client, TimeProvider time, ILoggerFactory loggers)
    {
        ArgumentNullException.ThrowIfNull(options);
        var linkMonitor = new LinkMonitor(time, loggers.CreateLogger<LinkMonitor>());
        var pace = new AnnouncementPace
        {
            FramesPerSecond = options.AnnounceRate,
            RefreshInterval = options.RefreshInterval,
        };
        Speaker? speaker = null;
        speaker = Create(options, client, time, loggers,
            informers =>
            {
                // The announcer calls these functions only while the speaker runs.
                var layer2Options = new Layer2Options
                {
                    Pace = pace,
                    GetNetwork = () => speaker?.Layer2Mode?.Host.Network,
                    Cluster = new ConflictContext
                    {
                        GetOtherNodeIps = () => GetOtherNodeIps(informers, options.Node),
                        FindPoolRange = address => speaker?.Configuration?.FindPoolRange(address),
                    },
                };
                return (exclusion, onOutcome) =>
                {
                    var facts = new CacheUpdateFacts(
                        speaker!.Layer2Mode!, () => GetOtherNodeIps(informers, options.Node), time);
                    var current = layer2Options with
                    {
                        ExcludedInterfaces = exclusion,
                        CacheUpdates = facts.CreateContext(),
                    };
                    return new Layer2Announcer(
                        linkMonitor, current, time, loggers.CreateLogger<Layer2Announcer>(), onOutcome);
                };
            },
            (informers, hasCarrier) => new GossipThread(
                options, new GossipKeys(informers.UserGossipSecret, informers.ManagedGossipSecret).Read, hasCarrier,
                time, loggers.CreateLogger(LoggerName))
            {
                GetLinks = () => linkMonitor.Current,
            },
            linkMonitor);
        speaker.Links = linkMonitor;
        speaker.AddLoop(new Hosting.Loops.HostedLoop("links", linkMonitor.RunAsync) { StopsLast = true });
        return speaker;
    }

    /// <summary>
    /// Creates a speaker with custom announcer and gossip implementations, such as those of a simulated network.
    /// </summary>
    internal static Speaker Create(
        SpeakerOptions options,
        KubernetesClient client,
        TimeProvider time,
        ILoggerFactory loggers,
        Func<ClusterInformers, AnnouncerFactory> createAnnouncerFactory,
        GossipFactory createGossip,
        LinkMonitor? linkMonitor = null)
    {
        var logger = loggers.CreateLogger(LoggerName);
        var informers = new ClusterInformers(client, options, time, loggers);
        var events = new EventRecorder(
            client, new Api.Core.EventSource() { Component = "metallb-speaker", Host = options.Node.Value }, time,
            logger);
        var network = new NodeNetworkAccess(createAnnouncerFactory(informers), linkMonitor);
        var layer2 = new Layer2Protocol(network, informers, client, events, options, time, logger);
        var gossip = createGossip(informers, () => layer2.HasLink);
        gossip.OnAddressesDisputed = layer2.Reannounce;
        var bgp = new BgpProtocol(informers, client, events, options, time, logger);
        StableFlows? flows = null;
        if (options.IsStableFlowsEnabled)
        {
            var spreader = new AddressSpreader(informers, layer2.Reannounce, options.Node, time, logger);
            layer2.IsSpread = spreader.IsSpread;
            flows = new StableFlows(informers, gossip, spreader, client, options, time, logger);
        }
        // Stable flows come first, so that their rules are installed before announcements attract traffic.
        IPlanConsumer[] planConsumers = flows is null ? [layer2, bgp] : [flows, layer2, bgp];
        var speaker = new Speaker(informers, planConsumers, gossip, client, options, time, logger);
        speaker.AddLoop(new Hosting.Loops.HostedLoop("gossip", gossip.RunAsync)
        {
            LastIteration = () => gossip.LastIteration,
            StopsLast = true,
        });
        var stallMonitor = new StallMonitor(() => speaker.LastPlanIteration, layer2, gossip, options.Node, time);
        gossip.IsLoopStalled = stallMonitor.IsStalled;
        speaker.AddLoop("stall monitor", stallMonitor.RunAsync);
        var servedInterfaces = new ServedInterfaceMonitor(
            gossip, informers, layer2, () => speaker.Configuration, options.Node, time);
        speaker.AddLoop("served interfaces", servedInterfaces.RunAsync);
        speaker.AddLoop(new Hosting.Loops.HostedLoop("events", events.RunAsync));
        var stateWriter = new ConfigurationStateWriter(
            client, options.Namespace, options.Pod, options.Node,
            () => speaker.Configuration is { } configuration
                ? configuration with { Errors = [.. configuration.Errors, .. bgp.ValidationErrors] } : null,
            time, logger)
        {
            GetExtraCondition = () => flows?.Condition,
        };
        speaker.AddLoop(new Hosting.Loops.HostedLoop("configuration state", stateWriter.RunAsync));
        var healthMonitor = new NodeHealthMonitor(layer2, gossip, options.Timing, time, logger);
        speaker.GetKubeProxyState = () => healthMonitor.KubeProxyState;
        speaker.AddLoop("node health", healthMonitor.RunAsync);
        var membershipSection = new MembershipSectionBuilder(gossip, options);
        var detours = new DetourLoop(informers, gossip, options, time, logger);
        if (options.AvoidsDeadNodes)
            speaker.AddLoop("dead node avoidance", detours.RunAsync);
        var buildReport = CreateReportBuilder(speaker, layer2, membershipSection, bgp, flows, detours, time);
        var reportWriter = new SpeakerReportWriter(buildReport, informers.SpeakerPods, client, options, time, logger)
        {
            OnStalenessChanged = isStale => gossip.Post(new MembershipInput.ReportStalenessChanged(isStale)),
        };
        speaker.Layer2Mode = layer2;
        speaker.OnMembershipChanged = reportWriter.Signal;
        speaker.OnMembershipChanged += detours.Signal;
        speaker.OnMembershipChanged += new ShortOutageReporter(gossip, informers, events, options, logger).Report;
        speaker.AddLoop("speaker report", reportWriter.RunAsync);
        if (options.SnapshotFile is { } file)
        {
            var owner = $"Clarion {options.Version}, {options.Namespace}/{options.Pod} on {options.Node} "
                + $"of the cluster at {client.ServerHost}";
            var snapshot = new SnapshotFile(file, owner, informers.All, time, logger)
            {
                GetClaims = () => gossip.Owners,
                OnClaimsRestored = claims => informers.StartupOwners.Restored = claims,
            };
            speaker.AddLoop("snapshot", snapshot.RunAsync);
        }

        return speaker;
    }

    private static ImmutableArray<IpAddress> GetOtherNodeIps(ClusterInformers informers, NodeName self) =>
        IpAddress.ParseDistinct(
            from node in informers.Nodes.Store.Objects
            where node.Metadata.Name != self.Value
            from address in node.Status.Addresses ?? []
            where address.Type == Api.Core.NodeAddress.InternalIP
            select address.Address);

    /// <summary>Returns a function that builds the speaker's report, or returns null before the initial sync.</summary>
    private static Func<SpeakerReport?> CreateReportBuilder(
        Speaker speaker,
        Layer2Protocol layer2,
        MembershipSectionBuilder membershipSection,
        BgpProtocol bgp,
        StableFlows? flows,
        DetourLoop detours,
        TimeProvider time)
    {
        var layer2Section = new Layer2SectionBuilder(layer2);
        var bgpSection = new BgpSectionBuilder(() => bgp.Statuses, time);
        return () => speaker.Configuration is null ? null : new SpeakerReport
        {
            Speaker = new SpeakerSection
            {
                NotReadyReason = speaker.NotReadyReason,
                KubeProxy = speaker.GetKubeProxyState(),
                UnavailablePorts = speaker.FindUnavailablePorts(bgp.ListenError),
                IsDroppingRequests = layer2.Host.IsDroppingRequests,
            },
            Host = layer2.Host.Section,
            Layer2 = layer2Section.Build(),
            Membership = membershipSection.Build(),
            Bgp = bgpSection.Build(),
            StableFlows = flows?.Section ?? new StableFlowsSection(),
            DeadNodeAvoidance = detours.Section,
        };
    }
}

/// <summary>Creates the gossip transport that connects this speaker to the other speakers.</summary>
/// <param name="informers">The informers that provide the gossip keys.</param>
/// <param name="hasCarrier">
/// Returns whether at least one interface that is used for announcements has a carrier.
/// </param>
internal delegate IGossip GossipFactory(ClusterInformers informers, Func<bool> hasCarrier);
