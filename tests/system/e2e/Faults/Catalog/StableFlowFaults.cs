namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>Conditions in which stable flows must either work or fall back to kube-proxy.</summary>
internal static class StableFlowFaults
{
    private static readonly ServiceSetup Stable =
        ServiceSetup.Bgp with { Endpoints = "n1-n2", Annotations = "clarion-lb.dev/stable-flows: 'true'" };

    public static IReadOnlyList<Fault> All { get; } =
    [
        new Fault("no fault with stable flows", Outage.None, null) { Setup = Stable },
        new Fault("stable flows with a wrong targetPort", Outage.Both, "BgpTcp failed SynRefused")
        {
            Setup = Stable,
            Inject = "set_target_port 8080",
        },
        new Fault("stable flows with a carrier that drops", Outage.Both, "BgpTcp .* Syn(PartialLoss|ReturnsToSender)")
        {
            Setup = Stable,
            Inject = "filter_service n2 drop",
        },
        new Fault("stable flows with a small pod MTU", Outage.None, "BgpTcp skipped .*no TCP port")
        {
            // An IPv6 datagram of this size is lost once without stable flows too, until the client lowers its MTU.
            Setup = Stable with { IsUdp = true, IPv6 = null, Spec = "externalTrafficPolicy: Local" },
            Inject = "for node in n1 n2; do undo on $node ip link set cni0 mtu 1500; "
                + "on $node ip link set cni0 mtu 1450; done",
            Scope = FaultScope.ClusterAlone,
        },
        new Fault("stable flows with strict connection tracking", Outage.None, "Degraded StrictConntrack")
        {
            Setup = Stable,
            Inject = "set_sysctl n1 net.netfilter.nf_conntrack_tcp_loose 0",
            Scope = FaultScope.Cluster,
        },
        new Fault("stable flows with anti-spoofing in the switch", Outage.None, "Degraded PathBlocked.*node n3")
        {
            // The switch accepts only the addresses of the node and its pods, and the replies from the Service.
            Setup = Stable with { IPv6 = null },
            Inject =
                """
                add_chain lan netdev 'ingress device kl-n3 priority 0' \
                    "ip saddr != { 10.89.0.13, 10.244.3.0/24, 198.18.0.0/16 } drop"
                """,
            Scope = FaultScope.Cluster,
        },
    ];
}
