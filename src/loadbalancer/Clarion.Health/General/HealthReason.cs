namespace Clarion.Health.General;

/// <summary>The reasons for health findings that do not depend on one protocol.</summary>
public enum HealthReason
{
    HealthDataMissing,
    SpeakerWaiting,
    SpeakerUnresponsive,
    NodeDead,
    SpeakerReportStale,
    KubeProxyUnhealthy,
    KubeProxyStopped,
    PortUnavailable,
    NeighborRequestsDropped,
    AnnouncedExternally,
    AnnouncementMissing,
    SplitBrain,
    SessionDown,
    RouteNotSent,
    EndpointsTerminating,
    EndpointsOnDeadNode,
    DeadEndpointRemovalNotRedundant,
    AnnouncedWithoutLocalEndpoint,
    ForeignAnnotation,
    ForeignRequestNotApplied,
}

/// <summary>The messages for <see cref="HealthReason"/>.</summary>
public static class HealthReasons
{
    public static readonly ReasonCatalog<HealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this HealthReason reason, DiagnosticEffect effect, CauseRank rank, string detail) =>
        HealthFinding.Create(effect, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(HealthReason reason) => reason switch
    {
        HealthReason.HealthDataMissing => (
            "A report or an object that is needed to decide whether the IP works is missing or out of date.",
            "Check the speaker pods and that the SpeakerReport CRD is installed: kubectl -n metallb-system get "
            + "pods,speakerreports."),
        HealthReason.SpeakerWaiting => (
            "A speaker is not ready to announce addresses.",
            "Check the node's network interfaces and the speaker log."),
        HealthReason.SpeakerUnresponsive => (
            "The other speakers have lost contact with a speaker whose pod is still Ready.",
            "Check the node's network and the speaker log. If the speaker hangs, delete its pod."),
        HealthReason.NodeDead => (
            "The other speakers report that a node is dead.",
            "Check the power and the network connection of the node."),
        HealthReason.SpeakerReportStale => (
            "A speaker is running but cannot write its SpeakerReport to the API server.",
            "Check the speaker log and the node's connection to the API server."),
        HealthReason.KubeProxyStopped => (
            "kube-proxy has stopped responding on a node, so changes to Services and endpoints have no effect there.",
            "Start kube-proxy on that node."),
        HealthReason.KubeProxyUnhealthy => (
            "kube-proxy reports that its rules are out of date, so traffic that arrives at the node may be "
            + "dropped.",
            "Check the log of kube-proxy or its replacement on that node."),
        HealthReason.PortUnavailable => (
            "A speaker cannot open its port for gossip, BGP, metrics or status queries.",
            "Stop the program that holds the port, or select another port for all speakers."),
        HealthReason.NeighborRequestsDropped => (
            "ARP or NDP requests arrive faster than the speaker can process them, and some were dropped.",
            "A few drops are harmless because clients retry. If they continue, look for a loop or a flood on the "
            + "node's networks."),
        _ => DescribeServiceReason(reason),
    };

    private static (string Sentence, string Remedy) DescribeServiceReason(HealthReason reason) => reason switch
    {
        HealthReason.AnnouncedExternally => (
            "The IP's pool has no advertisement on purpose, so Clarion cannot observe whether the IP is announced.",
            "Monitor the IP with the program that announces it."),
        HealthReason.AnnouncementMissing => (
            "No node replies to ARP or NDP requests for the IP, although a node is eligible.",
            "Check the log and the /readyz endpoint of the speakers on the eligible nodes."),
        HealthReason.SplitBrain => (
            "More than one node replies to ARP or NDP requests for the IP (split brain).",
            "Allow ICMP and the gossip port (UDP 7946 by default) between these nodes."),
        HealthReason.SessionDown => (
            "A BGP session is down, so the router receives no routes from the node.",
            "Run clarion bgp neighbors, and see https://clarion-lb.dev/operations/troubleshooting/."),
        HealthReason.RouteNotSent => (
            "No node has sent a route for the IP to a BGP peer.",
            "Check that a BGPPeer and the router both carry the IP's address family: clarion bgp neighbors."),
        HealthReason.EndpointsTerminating => (
            "All endpoints of the Service that can receive traffic are terminating.",
            "Check why no new pod becomes ready: kubectl get pods."),
        HealthReason.EndpointsOnDeadNode => (
            "Endpoints on a dead node are still marked as ready, so connections to them fail.",
            "Restore the node, or wait until Kubernetes marks its pods as not ready."),
        HealthReason.DeadEndpointRemovalNotRedundant => (
            "Dead endpoint removal is enabled, but all controllers run on one node.",
            "Run at least two controller replicas on different nodes."),
        HealthReason.AnnouncedWithoutLocalEndpoint => (
            "externalTrafficPolicy is Local, and a node that receives traffic for the IP has no ready endpoint.",
            "Run one of the Service's pods on that node, or set externalTrafficPolicy to Cluster."),
        HealthReason.ForeignRequestNotApplied => (
            "The Service has another IP than its Cilium or kube-vip annotation requests. These annotations never move "
            + "an assigned IP.",
            "Request the IP with metallb.io/loadBalancerIPs, or correct the annotation."),
        HealthReason.ForeignAnnotation => (
            "The Service has an annotation of another load balancer, which Clarion does not use.",
            "Remove the annotation."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
