namespace Clarion.Placement.Reasons;

/// <summary>
/// Why a Service is placed on its node, or why it is not announced. The order of the node-related reasons matters: it
/// is the order of the eligibility checks.
/// </summary>
public enum PlacementReason
{
    /// <summary>The node has the best hash rank.</summary>
    Ranked,

    /// <summary>The node has the lowest load. The hash rank breaks ties.</summary>
    LeastLoaded,

    /// <summary>The node has the highest weight in preferredNodeSelectors.</summary>
    Preferred,

    /// <summary>The current owner is alive and keeps the Service.</summary>
    Claimed,

    /// <summary>The node took the Service over from a node with a higher load.</summary>
    Rebalanced,

    /// <summary>No L2Advertisement applies to the Service, and nodes advertise it to their BGP peers.</summary>
    AnnouncedByBgp,

    /// <summary>The Service was deleted, has no address, or has another type or load balancer class.</summary>
    NoAddress,

    /// <summary>The Service has no ready or serving endpoint on any node.</summary>
    NoEndpoints,

    /// <summary>No single pool contains the Service's addresses.</summary>
    IpNotAllowed,

    /// <summary>The Service allows IP sharing, but one of its advertisements has serviceSelectors.</summary>
    SharedIpWithServiceSelector,

    /// <summary>No advertisement selects the pool, the Service and a node.</summary>
    NoMatchingAdvertisement,

    /// <summary>The selected nodes have the NetworkUnavailable condition.</summary>
    NodeNetworkUnavailable,

    /// <summary>The selected nodes have the label exclude-from-external-load-balancers.</summary>
    NodeLabeledExcludeBalancers,

    /// <summary>The selected nodes have the out-of-service taint.</summary>
    NodeOutOfService,

    /// <summary>The selected nodes are cordoned, and the speakers run with <c>--drain-on-cordon</c>.</summary>
    NodeCordoned,

    /// <summary>A BGPAdvertisement applies to the Service, but the selected nodes have no matching BGPPeer.</summary>
    NoPeer,

    /// <summary>No selected node can use any of the interfaces in the L2Advertisements.</summary>
    NoListedInterface,

    /// <summary>The Service has externalTrafficPolicy Local, and no selected node has an endpoint.</summary>
    NoLocalEndpoints,

    /// <summary>The Service shares an address with another Service, and no node is eligible for both.</summary>
    NoCommonNode,

    /// <summary>No eligible node has a live speaker.</summary>
    NoSpeaker,
}

/// <summary>The messages for <see cref="PlacementReason"/>.</summary>
public static class PlacementReasons
{
    /// <summary>The code, description, remedy and documentation link of each reason.</summary>
    public static readonly ReasonCatalog<PlacementReason> Catalog = new(Describe);

    private static (string Sentence, string Remedy) Describe(PlacementReason reason) => reason switch
    {
        PlacementReason.Ranked => (
            "The node ranks first for this address among the eligible nodes.",
            "No action needed. To choose nodes, set nodeSelectors or preferredNodeSelectors in the L2Advertisement."),
        PlacementReason.LeastLoaded => (
            "When it was chosen, the node had the lowest load among the eligible nodes.",
            "No action needed. To change how much load a Service represents, set the annotation "
                + "clarion-lb.dev/weight."),
        PlacementReason.Preferred => (
            "The node has the highest weight in preferredNodeSelectors.",
            "No action needed. To choose another node, change the weights in the L2Advertisement."),
        PlacementReason.Claimed => (
            "The node already announces the Service and remains eligible.",
            "No action needed."),
        PlacementReason.Rebalanced => (
            "The node took over the Service from a node with a higher load.",
            "No action needed. To disable rebalancing, start the speakers without --l2-rebalance."),
        PlacementReason.AnnouncedByBgp => (
            "The eligible nodes advertise the Service to their BGP peers.",
            "No action needed."),
        PlacementReason.NoAddress => (
            "The Service was deleted, has no load balancer IP, or has another type or load balancer class.",
            "If the Service should have an IP, check its Events for the cause: kubectl describe service NAME."),
        PlacementReason.NoEndpoints => (
            "The Service has no ready endpoints on any node.",
            "Check that the Service's selector matches ready pods: kubectl get endpointslices."),
        PlacementReason.IpNotAllowed => (
            "The Service has an IP outside all pools, or its IPs belong to different pools.",
            "Add the IPs to a single IPAddressPool, or let the controller assign a new IP."),
        PlacementReason.SharedIpWithServiceSelector => (
            "The Service allows IP sharing, but an L2Advertisement that applies to it has serviceSelectors.",
            "Remove serviceSelectors from the L2Advertisement, or the allow-shared-ip annotation from the Service."),
        PlacementReason.NoPeer => (
            "A BGPAdvertisement applies to the Service, but the selected nodes have no BGPPeer to advertise it to.",
            "Create a BGPPeer for your router, or fix the BGPPeer's nodeSelectors or the BGPAdvertisement's peers. If "
            + "the Service and the router use different IP families, set dualStackAddressFamily on the BGPPeer."),
        PlacementReason.NoMatchingAdvertisement => (
            "No L2Advertisement or BGPAdvertisement matches the pool, the Service and at least one node.",
            "Create an L2Advertisement or a BGPAdvertisement for the pool, or fix the selectors of an existing one."),
        _ => DescribeIneligibility(reason),
    };

    private static (string Sentence, string Remedy) DescribeIneligibility(PlacementReason reason) => reason switch
    {
        PlacementReason.NodeNetworkUnavailable => (
            "Every eligible node has the NetworkUnavailable condition.",
            "Find out why the nodes' network is unavailable: kubectl describe node NAME."),
        PlacementReason.NodeLabeledExcludeBalancers => (
            "Every eligible node is excluded by label.",
            "Remove the label node.kubernetes.io/exclude-from-external-load-balancers from a node, or start the "
            + "speakers with --ignore-exclude-lb."),
        PlacementReason.NodeOutOfService => (
            "Every eligible node has the taint node.kubernetes.io/out-of-service.",
            "Remove the taint after a node recovers: kubectl taint node NAME node.kubernetes.io/out-of-service-."),
        PlacementReason.NodeCordoned => (
            "Every eligible node is cordoned, and the speakers run with --drain-on-cordon.",
            "Uncordon a node: kubectl uncordon NAME."),
        PlacementReason.NoListedInterface => (
            "None of the interfaces that the L2Advertisement lists is usable on any eligible node.",
            "Bring the interface up on a node, or correct spec.interfaces of the L2Advertisement."),
        PlacementReason.NoLocalEndpoints => (
            "externalTrafficPolicy is Local, and no eligible node has a ready endpoint.",
            "Run the Service's pods on eligible nodes, or set externalTrafficPolicy to Cluster."),
        PlacementReason.NoCommonNode => (
            "The Service shares its IP with another Service, and no node can announce both.",
            "Give each Service its own IP, or run their pods on the same nodes."),
        PlacementReason.NoSpeaker => (
            "No eligible node has a speaker that is Ready.",
            "Check the speaker pods and the nodes: kubectl get pods,nodes -A -o wide."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
