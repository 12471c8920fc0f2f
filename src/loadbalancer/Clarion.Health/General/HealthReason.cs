namespace Clarion.Health.General;

/// <summary>The reasons for health findings that do not depend on one protocol.</summary>
public enum HealthReason
{
    HealthDataMissing,
    SpeakerUnhealthy,
    NodeDead,
    KubeProxyUnhealthy,
    PortUnavailable,
    NeighborRequestsDropped,
    AnnouncedExternally,
    AnnouncementMissing,
    SplitBrain,
    SessionDown,
    RouteNotSent,
    EndpointsTerminating,
    DeadEndpointRemovalNotRedundant,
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
        HealthReason.SpeakerUnhealthy => (
            "A speaker is running, but cannot announce addresses, reach the other speakers or write its "
            + "SpeakerReport.",
            "Check the speaker log and the node's network. If the speaker hangs, delete its pod."),
        HealthReason.NodeDead => (
            "The other speakers report that a node is dead. Until Kubernetes marks its endpoints as not ready, "
            + "the connections that dead node avoidance does not cover can fail.",
            "Check the power and the network connection of the node."),
        HealthReason.KubeProxyUnhealthy => (
            "kube-proxy has stopped or reports that its rules are out of date, so traffic that arrives at the node "
            + "may be dropped.",
            "Check that kube-proxy or its replacement runs on that node, and read its log."),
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
        HealthReason.DeadEndpointRemovalNotRedundant => (
            "Dead endpoint removal is enabled, but all controllers run on one node.",
            "Run at least two controller replicas on different nodes."),
        HealthReason.ForeignRequestNotApplied => (
            "The Service has another IP than its Cilium or kube-vip annotation requests. These annotations never move "
            + "an assigned IP.",
            "Request the IP with metallb.io/loadBalancerIPs, or correct the annotation."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
