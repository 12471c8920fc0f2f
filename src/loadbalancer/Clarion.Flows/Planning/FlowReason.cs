namespace Clarion.Flows.Planning;

/// <summary>
/// Indicates that the flows of a Service are stable, or why they are not. <see cref="FlowReasons"/> has the messages.
/// </summary>
public enum FlowReason
{
    Stable,
    InvalidAnnotation,
    SpreadWithoutStableFlows,
    SpreadWithSharedAddress,
    SctpUnsupported,
    NoEndpointNodes,
    TooManyServices,
    TooManyNodes,
    NotEnabled,
    NoNetAdmin,
    NoNftables,
    RulesRejected,
    StrictConntrack,
    StrictReversePath,
    FirewallDropsByDefault,
    ForeignDataPlane,
    NoNodeAddress,
    IpvsDataPlane,
    InterfaceInVrf,
    NoClientInterface,
    PodsWithoutSpeaker,
    UnlistedInterface,
    PathNotVerified,
    PathBlocked,
    PathDropsLargePackets,
    PathDropsFragments,
    PathSetsDontFragment,
    NoProbeResponse,
    ReturnPathBlocked,
}

/// <summary>Provides the messages for <see cref="FlowReason"/>.</summary>
public static class FlowReasons
{
    /// <summary>The code, message, fix and documentation anchor of each reason.</summary>
    public static readonly ReasonCatalog<FlowReason> Catalog = new(GetText);

    /// <summary>Describes a problem in one sentence that names the node and the offending value.</summary>
    /// <param name="detail">The value of <see cref="NodeFlowReport.Detail"/>.</param>
    public static string DescribeNodeProblem(FlowReason reason, NodeName node, string detail)
    {
        var suffix = detail.Length > 0 ? $" ({detail})" : "";
        return reason switch
        {
            FlowReason.NotEnabled => $"The speaker on node {node} runs without --stable-flows.",
            FlowReason.NoNetAdmin => $"The speaker on node {node} lacks the NET_ADMIN capability.",
            FlowReason.NoNftables => $"nftables is unavailable on node {node}{suffix}.",
            FlowReason.RulesRejected => $"The kernel on node {node} rejected the flow rules or a tunnel{suffix}.",
            FlowReason.StrictConntrack => $"Node {node} uses strict connection tracking (nf_conntrack_tcp_loose=0).",
            FlowReason.StrictReversePath =>
                $"Strict reverse path filtering on node {node}{suffix} would drop packets forwarded by other nodes.",
            FlowReason.FirewallDropsByDefault =>
                $"The firewall on node {node} drops outgoing packets by default{suffix}.",
            FlowReason.ForeignDataPlane =>
                $"The data plane of node {node}{suffix} may intercept packets before nftables.",
            FlowReason.IpvsDataPlane =>
                $"Node {node} serves Services with IPVS{suffix}, which intercepts the packets that nodes forward.",
            FlowReason.InterfaceInVrf => $"Interface {detail} of node {node} belongs to a VRF.",
            FlowReason.NoClientInterface =>
                $"Node {node} has none of the interfaces in --flow-interfaces{suffix}, so it cannot reply to clients.",
            FlowReason.PodsWithoutSpeaker => $"Node {node} runs pods of the Service, but no working speaker.",
            FlowReason.NoNodeAddress =>
                $"Node {node} has no InternalIP of the required IP family on any of its interfaces.",
            _ => $"Node {node} reports {reason}{suffix}.",
        };
    }

    private static (string Sentence, string Remedy) GetText(FlowReason reason) => reason switch
    {
        FlowReason.Stable => (
            "Connections survive when nodes join or leave.",
            "No action needed."),
        FlowReason.InvalidAnnotation => (
            "Annotation clarion-lb.dev/stable-flows or clarion-lb.dev/spread has a value other than true or false.",
            "Set the annotation to \"true\" or remove it."),
        FlowReason.SpreadWithoutStableFlows => (
            "Annotation clarion-lb.dev/spread requires stable flows, because connections would otherwise break when "
            + "a client moves to another node.",
            "Add the annotation clarion-lb.dev/stable-flows: \"true\"."),
        FlowReason.SpreadWithSharedAddress => (
            "A load balancer IP that can be shared with other Services cannot be spread across nodes.",
            "Remove either clarion-lb.dev/spread or the annotation that allows sharing: metallb.io/allow-shared-ip, "
            + "lbipam.cilium.io/sharing-key or kube-vip.io/loadbalancerIPs."),
        FlowReason.SctpUnsupported => (
            "The Service has an SCTP port, but stable flows support only TCP and UDP.",
            "Move the SCTP ports to a separate Service."),
        FlowReason.NoEndpointNodes => (
            "The Service has no pod on a node with a running speaker.",
            "Check that the Service has pods and that speakers run on their nodes."),
        FlowReason.TooManyServices => (
            $"Stable flows are limited to {FlowPlan.MaxServices} Services, and older Services take precedence.",
            "Remove the clarion-lb.dev/stable-flows annotation from Services that do not need it."),
        FlowReason.TooManyNodes => (
            $"The Service has pods on more than {FlowPlan.MaxCarriers} nodes, which is the limit for stable flows.",
            "Run the pods on fewer nodes."),
        _ => GetPathProblemText(reason),
    };

    private static (string Sentence, string Remedy) GetPathProblemText(FlowReason reason) => reason switch
    {
        FlowReason.UnlistedInterface => (
            "Clients reach a node through an interface that the flow rules ignore, so kube-proxy handles their flows.",
            "Add the interface to the Helm value speaker.stableFlows.interfaces (--flow-interfaces)."),
        FlowReason.PathNotVerified => (
            "A speaker has not yet installed the flow rules and verified its paths to the other nodes.",
            "Wait a few seconds, and check the speaker's log if this persists."),
        FlowReason.PathBlocked => (
            "Packets that a node forwards to another node do not arrive, so kube-proxy handles its new flows.",
            $"Allow UDP port {NodeFlowNetwork.TunnelPort} between nodes that use a tunnel, and allow packets with "
            + "foreign source addresses between nodes in one subnet."),
        FlowReason.PathDropsLargePackets => (
            "Large packets that a node forwards to another node do not arrive, so kube-proxy handles its new flows.",
            "Set the MTU of the nodes' interfaces to a size that the network between them carries."),
        FlowReason.PathDropsFragments => (
            "The network between two nodes drops the fragments of tunnel packets, so kube-proxy handles UDP flows.",
            "Allow IP fragments between the nodes."),
        FlowReason.PathSetsDontFragment => (
            "A node's kernel cannot clear the Don't Fragment flag of forwarded IPv4 packets, and a lower MTU follows, "
            + "so kube-proxy handles UDP flows.",
            "Use the same MTU for the pods, the node network and the interfaces on which clients arrive."),
        FlowReason.ReturnPathBlocked => (
            "The network drops packets that a node sends from a load balancer IP, so kube-proxy handles new flows.",
            "Allow the load balancer IPs as source addresses on every node that runs pods of the Service, including "
            + "in the firewall rule for the gossip port (UDP 7946 by default)."),
        FlowReason.NoProbeResponse => (
            "A speaker does not acknowledge path probes, so kube-proxy handles the new flows of the probing node.",
            "Allow the gossip port (UDP 7946 by default) between the nodes and all loopback traffic, and check that "
            + "the speakers have the same gossip key."),
        _ => GetNodeProblemText(reason),
    };

    private static (string Sentence, string Remedy) GetNodeProblemText(FlowReason reason) => reason switch
    {
        FlowReason.NotEnabled => (
            "A speaker runs without --stable-flows.",
            "Set the Helm value speaker.stableFlows.enabled=true (https://clarion-lb.dev/guides/stable-flows/)."),
        FlowReason.NoNetAdmin => (
            "A speaker lacks the NET_ADMIN capability.",
            "Add NET_ADMIN to securityContext.capabilities.add of the speaker container."),
        FlowReason.NoNftables => (
            "nftables is unavailable on a node.",
            "Load the nf_tables kernel module and allow the speaker to open netfilter netlink sockets."),
        FlowReason.RulesRejected => (
            "The kernel on a node rejected the flow rules or a tunnel.",
            "Check that the node has the kernel modules listed in "
                + "https://clarion-lb.dev/guides/stable-flows/, that the speaker is not "
            + "at its memory limit, and that no other program uses an nftables table named clarion or UDP port 7947."),
        FlowReason.StrictConntrack => (
            "A node uses strict connection tracking, so it cannot distinguish packets of another node's flows from "
            + "invalid packets.",
            "Set net.netfilter.nf_conntrack_tcp_loose=1, which is the kernel default."),
        FlowReason.StrictReversePath => (
            "Strict reverse path filtering on a node would drop packets forwarded by other nodes.",
            "Set rp_filter to 2 on the interface that has the node's InternalIP."),
        FlowReason.FirewallDropsByDefault => (
            "The firewall on a node drops outgoing packets by default, including packets forwarded to other nodes.",
            "Set the policy of the firewall's output and postrouting chains to accept, and exempt untracked packets "
            + "from any final drop rule."),
        FlowReason.ForeignDataPlane => (
            "A node runs Cilium, Calico's eBPF data plane or OVN-Kubernetes, which may intercept packets before "
            + "nftables.",
            "Remove the clarion-lb.dev/stable-flows annotation."),
        FlowReason.IpvsDataPlane => (
            "A node serves Services with IPVS, which intercepts the packets that nodes forward to each other.",
            "Run kube-proxy in nftables or iptables mode, and then delete the IPVS interface or reboot the node."),
        FlowReason.InterfaceInVrf => (
            "An interface for client or node traffic belongs to a VRF, but the flow rules use the main routing table.",
            "Move the interface out of the VRF, or remove the clarion-lb.dev/stable-flows annotation."),
        FlowReason.NoClientInterface => (
            "A node has none of the interfaces in --flow-interfaces, so it cannot reply to clients directly.",
            "Add the node's interface for client traffic to the Helm value speaker.stableFlows.interfaces."),
        FlowReason.PodsWithoutSpeaker => (
            "A node runs pods of the Service but no speaker, so kube-proxy selects the pods for new flows.",
            "Run or repair the speaker on the node, or keep the Service's pods on nodes with a speaker."),
        FlowReason.NoNodeAddress => (
            "A node has no InternalIP of the Service's IP family on any of its interfaces.",
            "Set the kubelet's --node-ip option to one address of each IP family."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no message."),
    };
}
