namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>Failures of nodes and their components, and firewalls between the nodes.</summary>
internal static class NodeFaults
{
    private const string DropPings = "icmp type echo-request drop; icmpv6 type echo-request drop";
    private const string OwnerUnknown = "Unknown (HealthDataMissing|SpeakerUnhealthy)";
    private const string FailedOver = "Neighbor passed : Only the owner n[23] ";

    public static IReadOnlyList<Fault> All { get; } =
    [
        .. CreateCombinable().Select(fault => fault with { Scope = FaultScope.Cluster }),
        .. CreateSolitary().Select(fault => fault with { Scope = FaultScope.ClusterAlone }),
    ];

    private static Fault[] CreateCombinable() =>
    [
        new Fault("firewall rejects gossip", Outage.None, "GossipBlocked.*7946.*n1")
        {
            Inject = "filter_input n1 'udp dport 7946 reject'",
        },
        new Fault("firewall drops pings", Outage.None, "IcmpBlocked.*n1")
        {
            Inject = $"filter_input n1 '{DropPings}'",
        },
        new Fault("firewall drops gossip and pings", Outage.None, "(GossipBlocked|NodeNetworkUnreachable).*7946.*n1")
        {
            Inject = $"filter_input n1 '{DropPings}; udp dport 7946 drop'",
        },
        new Fault("stateful firewall denies UDP by default", Outage.None, null)
        {
            Inject =
                """
                for node in n1 n2 n3; do
                    filter_input $node 'ct state established,related accept; meta l4proto udp drop'
                    on $node conntrack -D -p udp || true
                done
                """,
        },
        new Fault("firewall blocks the probe requests", Outage.None, "inconclusive ProbeUnavailable")
        {
            Inject = "for node in n2 n3; do filter_input $node 'ip saddr 10.89.0.2 tcp dport 17472 reject'; done",
        },
        new Fault("owner loses its cable", Outage.None, FailedOver) { Inject = "unplug kl-n1" },
        new Fault("owner's port is in the wrong VLAN", Outage.None, FailedOver) { Inject = "isolate_port kl-n1 br0" },
        new Fault("owner's speaker hangs", Outage.None, FailedOver) { Inject = "freeze n1 clarion; forget_neighbors" },
        new Fault("owner's kube-proxy is unhealthy", Outage.None, FailedOver)
        {
            Inject = "taint n1 ToBeDeletedByClusterAutoscaler:PreferNoSchedule",
        },
    ];

    private static Fault[] CreateSolitary() =>
    [
        new Fault("owner is drained", Outage.None, FailedOver) { Inject = "drain n1" },
        new Fault("owner's speaker is replaced", Outage.None, null)
        {
            Inject = "system delete pod -l component=speaker --field-selector spec.nodeName=n1; forget_neighbors",
        },
        new Fault("another program has the gossip port", Outage.None, "Degraded PortUnavailable.*n1.*UDP port 7946")
        {
            Inject = "take_port n1 udp 7946; forget_neighbors",
        },
        new Fault("another program has the metrics port", Outage.None, null)
        {
            Inject = "take_port n2 tcp 9120; retry prints 'node n2 cannot open TCP port 9120' clarion warnings -o json",
        },
        new Fault("owner is without its address for some time", Outage.None, null)
        {
            // The speaker sends beacons while it has no address. It notices the loss within 30 s, and the return when
            // the advertisement changes.
            Inject = "lose_addresses n1 32; advertise ''; wait_for_beacons; wait_for_beacons",
        },
        new Fault("all nodes are excluded by label", Outage.Both, "Down NodeLabeledExcludeBalancers")
        {
            Prepare =
                """
                undo kubectl label nodes --all node.kubernetes.io/exclude-from-external-load-balancers-
                kubectl label nodes --all node.kubernetes.io/exclude-from-external-load-balancers=
                """,
            Repair = "revert prepare",
        },
        new Fault("kube-proxy hangs on the only selected node", Outage.Both, "Layer2Tcp .* Syn(NotTranslated|NoReply)")
        {
            Setup = ServiceSetup.Layer2 with { Advertisement = "$(only n1)" },
            Prepare = "freeze n1 kube-proxy",
            Repair = "revert prepare",
        },
        new Fault("owner's kubelet and kube-proxy hang", Outage.None, FailedOver)
        {
            Inject = "freeze n1 kubelet; freeze n1 kube-proxy; wait_for_owner 'n[23]'",
        },
        new Fault("kubelet and kube-proxy hang in BGP mode", Outage.None, null)
        {
            Setup = ServiceSetup.Bgp,
            Inject = "freeze n1 kubelet; freeze n1 kube-proxy; retry has_next_hops 2",
        },
        new Fault("node of the only pod loses its cable", Outage.Both, "Down (NodeDead|NoEndpoints)")
        {
            Setup = ServiceSetup.Layer2 with { Endpoints = "n2" },
            Inject =
                """
                undo kubectl wait --for=condition=Ready pods --all --timeout=120s
                unplug kl-n2
                """,
        },
        new Fault("owner is excluded while the others have no API", Outage.None, OwnerUnknown)
        {
            // The other speakers do not see the label, so the owner transfers the IP. The new owner cannot report it.
            Inject =
                """
                block_api_access n2
                block_api_access n3
                undo clarion undrain n1
                kubectl label node n1 node.kubernetes.io/exclude-from-external-load-balancers=
                retry prints SpeakerUnhealthy clarion warnings -o json
                forget_neighbors
                """,
        },
        new Fault("failover to a node that cannot report", Outage.None, OwnerUnknown)
        {
            Setup = ServiceSetup.Layer2 with { Advertisement = "$(only n1 n2), $PREFER_N1" },
            Inject = "block_api_access n2; unplug kl-n1",
        },
        new Fault("owner fails with two nodes and no gateway", Outage.None, "Layer2Tcp skipped|Neighbor skipped")
        {
            Inject =
                """
                taint n2 fault:NoExecute
                system wait --for=delete pod -l component=speaker --field-selector spec.nodeName=n2
                unplug kl-router
                unplug kl-n1
                """,
        },
    ];
}
