using System.Net;
using Clarion.CommandLine;
using Clarion.Kubernetes.Client;
using Clarion.Membership;
using Clarion.Speaker;
using Clarion.Speaker.Views;
using Microsoft.Extensions.Logging;

namespace Clarion.Components;

/// <summary>Implements <c>clarion speaker</c>, which runs the speaker.</summary>
internal sealed class SpeakerCommand : ComponentCommand
{
    private readonly Setting<string> nodeName = new(
        "--node-name", "METALLB_NODE_NAME", "Name of this node. Required.", "", OptionParsers.ParseText)
    {
        HelpName = "NAME",
    };

    private readonly Setting<bool> ignoreExcludeLabel = new(
        "--ignore-exclude-lb", null,
        "Announce IPs even from nodes with the label node.kubernetes.io/exclude-from-external-load-balancers.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<bool> drainOnCordon = new(
        "--drain-on-cordon", null,
        "Stop announcing IPs from cordoned nodes. Use the same setting on all nodes.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<bool> rebalance = new(
        "--l2-rebalance", null,
        "Move layer 2 Services one at a time until they are evenly distributed across the nodes. Use the same "
        + "setting on all nodes.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<bool> dropUnserved = new(
        "--drop-unserved", null,
        "Reject packets for unused ports of IPs that are advertised over BGP, instead of sending them back to the "
        + "router. Requires the NET_ADMIN capability.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<bool> avoidDeadNodes = new(
        "--avoid-dead-nodes", null,
        "Send new connections to the other pods of a Service while a node is dead. Has no effect without the "
        + "NET_ADMIN capability. Default: true.",
        true, OptionParsers.ParseFlag);

    private readonly Setting<bool> stableFlows = new(
        "--stable-flows", null,
        "Preserve the connections of Services with the annotation clarion-lb.dev/stable-flows when nodes join or "
        + "leave. Requires the NET_ADMIN capability.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<string> flowInterfaces = new(
        "--flow-interfaces", null,
        "Comma-separated interfaces that receive client traffic, in addition to the interface that has the node's "
        + "address. Used with --stable-flows.",
        "", OptionParsers.ParseText)
    {
        HelpName = "NAMES",
    };

    private readonly Setting<bool> frrK8sMetrics = new(
        "--frrk8s-metrics", null,
        "Also export BGP and BFD metrics as frrk8s_*, for dashboards built for MetalLB's frr-k8s mode.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<int> announceRate = new(
        "--announce-rate", null,
        "Maximum number of announcements, cache updates and conflict probes per second. Default: 0, which disables "
        + "pacing.",
        0, OptionParsers.CreateIntegerParser(0, 100_000))
    {
        HelpName = "NUMBER",
    };

    private readonly Setting<TimeSpan> gratuitousArpInterval = new(
        "--gratuitous-arp-interval", "METALLB_GRATUITOUS_ARP_INTERVAL",
        "Interval at which to repeat the layer 2 announcement of each IP. Default: 0, which disables repetition.",
        TimeSpan.Zero, OptionParsers.ParseDuration)
    {
        HelpName = "DURATION",
    };

    private readonly Setting<int> gossipPort = new(
        "--ml-bindport", "METALLB_ML_BIND_PORT",
        "UDP port for gossip between speakers, from 1 to 65535. Use the same setting on all nodes. Default: 7946.",
        7946, OptionParsers.CreateIntegerParser(1, 65535))
    {
        HelpName = "PORT",
    };

    private readonly Setting<TimeSpan> failoverTime = new(
        "--failover-time", null,
        "Time within which a failed node's IPs move, from 500ms to 10s. Use 500ms on physical machines. Default: 3s, "
        + "which tolerates a pause of 2s.",
        MembershipTiming.Default.FailoverTime,
        OptionParsers.CreateDurationParser(MembershipTiming.Fast.FailoverTime, MembershipTiming.MaxFailoverTime))
    {
        HelpName = "DURATION",
    };

    private readonly Setting<int> bgpPort = new(
        "--bgp-listen", null,
        "TCP port on which to accept BGP connections from routers, usually 179. Default: 0, which allows only "
        + "outgoing connections.",
        0, OptionParsers.CreateIntegerParser(0, 65535))
    {
        HelpName = "PORT",
    };

    private readonly Setting<string> snapshotFile = new(
        "--snapshot-file", null,
        "File in which to cache the cluster state, so that the speaker can restart while the API server is "
        + "unreachable. Default: none.",
        "", OptionParsers.ParseText)
    {
        HelpName = "FILE",
    };

    private readonly Setting<string> host = new(
        "--host", "METALLB_HOST",
        "Node IP on which to serve metrics and the status API for commands such as \"clarion nodes\". Default: "
        + "metrics on all addresses and no status API.",
        "", OptionParsers.ParseText)
    {
        HelpName = "ADDRESS",
    };

    public SpeakerCommand()
        : base(
            "speaker",
            "Run the speaker, which announces load balancer IPs with ARP, NDP and BGP.",
            "clarion speaker --node-name n1 --kubeconfig ~/.kube/config",
            [
                ("--pprof-bind-address", null),
                ("--ml-bindaddr", "METALLB_ML_BIND_ADDR"), ("--ml-labels", "METALLB_ML_LABELS"),
                ("--ml-secret-key-path", "METALLB_ML_SECRET_KEY_PATH"), ("--ml-wan-config", null),
                ("--bgp-debounce-timeout", "METALLB_BGP_DEBOUNCE_TIMEOUT"),
                ("--frrk8s-namespace", "FRRK8S_NAMESPACE"), ("--frrk8s-secret-passthrough", null),
                ("--tls-min-version", null), ("--tls-cipher-suites", null), ("--tls-curve-preferences", null),
                ("--metrics-cert-dir", null),
            ])
    {
        Option[] speakerOptions =
        [
            nodeName, ignoreExcludeLabel, drainOnCordon, rebalance, announceRate, gratuitousArpInterval, gossipPort,
            failoverTime, bgpPort, dropUnserved, avoidDeadNodes, stableFlows, flowInterfaces,
            frrK8sMetrics, host, snapshotFile,
        ];
        AddServiceOptions();
        foreach (var option in speakerOptions)
            Add(option);
        Validators.Add(result =>
        {
            if (!nodeName.IsSetIn(result))
                result.AddError($"Missing node name. Set {nodeName.Name} or {nodeName.EnvironmentVariable}.");
        });
    }

    protected override HostedComponent CreateComponent(
        ParseResult parsed, KubernetesClient client, ILoggerFactory loggers)
    {
        var address = parsed.GetRequiredValue(host);
        var speaker = SpeakerFactory.Create(CreateOptions(parsed), client, TimeProvider.System, loggers);
        // Serve the status API for the CLI. It is disabled if --host is not set.
        var authorizer = new ViewerAuthorizer(client, parsed.GetRequiredValue(Namespace), TimeProvider.System);
        var statusPort = parsed.GetValue(HealthProbePort);
        var statusServer = ViewServer.Create(
            address, statusPort, authorizer, speaker.Views, speaker.Handlers, loggers.CreateLogger("Clarion"));
        if (statusServer is not null)
        {
            statusServer.OnListenResult = error => speaker.Ports.SetStatusApiError(statusPort, error);
            speaker.AddLoop("views", statusServer.RunAsync);
        }

        return new HostedComponent(
            token => RunAsync(speaker, token), () => speaker.NotLiveReason, () => speaker.NotReadyReason, speaker.Meter)
        {
            // The pod uses the host network, and only the local kubelet needs the health endpoints.
            HealthAddress = IPAddress.Loopback,
            // Serve metrics only on the node IP, so that they are not exposed to the host's other networks.
            MetricsAddress = IPAddress.TryParse(address, out var hostAddress) ? hostAddress : null,
            OnMetricsListenResult = speaker.Ports.SetMetricsError,
        };
    }

    private static async Task RunAsync(Clarion.Speaker.Speaker speaker, CancellationToken cancellationToken)
    {
        using (speaker)
            await speaker.RunAsync(cancellationToken);
    }

    internal MembershipTiming GetTiming(ParseResult parsed) => new(parsed.GetValue(failoverTime));

    private SpeakerOptions CreateOptions(ParseResult parsed)
    {
        var refreshInterval = parsed.GetValue(gratuitousArpInterval);
        return new SpeakerOptions(
            new NodeName(parsed.GetRequiredValue(nodeName)), parsed.GetRequiredValue(PodName),
            parsed.GetRequiredValue(Namespace))
        {
            Version = Logging.Version,
            LoadBalancerClass = parsed.GetRequiredValue(LoadBalancerClass),
            OrphanGrace = parsed.GetValue(OrphanGrace),
            IsRebalancingEnabled = parsed.GetValue(rebalance),
            Eligibility = new Inputs.EligibilityOptions(
                parsed.GetValue(ignoreExcludeLabel), parsed.GetValue(drainOnCordon)),
            GossipPort = (ushort)parsed.GetValue(gossipPort),
            Timing = GetTiming(parsed),
            DropsUnservedPorts = parsed.GetValue(dropUnserved),
            AvoidsDeadNodes = parsed.GetValue(avoidDeadNodes),
            IsStableFlowsEnabled = parsed.GetValue(stableFlows),
            FlowInterfaces = parsed.GetValue(flowInterfaces)!
                .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
            ExportsFrrK8sMetrics = parsed.GetValue(frrK8sMetrics),
            AnnounceRate = parsed.GetValue(announceRate) is > 0 and var rate ? rate : null,
            BgpPort = parsed.GetValue(bgpPort) is var port and > 0 ? port : null,
            SnapshotFile = parsed.GetRequiredValue(snapshotFile) is { Length: > 0 } file ? file : null,
            RefreshInterval = refreshInterval == TimeSpan.Zero ? null : refreshInterval,
        };
    }
}
