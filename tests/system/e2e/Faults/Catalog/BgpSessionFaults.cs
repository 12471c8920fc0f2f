namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>Faults of the BGP sessions between the nodes and the router.</summary>
internal static class BgpSessionFaults
{
    public static IReadOnlyList<Fault> All { get; } =
    [
        .. CreateCombinable().Select(fault => fault with { Setup = ServiceSetup.Bgp, Scope = FaultScope.Cluster }),
        .. CreateSolitary().Select(fault => fault with { Setup = ServiceSetup.Bgp, Scope = FaultScope.ClusterAlone }),
    ];

    private static Fault[] CreateCombinable() =>
    [
        new Fault("wrong peer ASN", Outage.Both, "Down SessionDown.*unexpected AS 64500")
        {
            // The router keeps the routes of the previous sessions for the restart time.
            Inject =
                """
                change_peer 'peerASN: 64999, dualStackAddressFamily: true'
                retry prints '^$' on router ip route show proto bgp
                """,
        },
        new Fault("peer carries only IPv4", Outage.IPv6, "Down NoPeer") { Inject = "change_peer 'peerASN: 64500'" },
        new Fault("router does not activate IPv6", Outage.IPv6, "FamilyNotAdvertised")
        {
            Inject =
                """
                undo "configure_bgp 'address-family ipv6 unicast' 'neighbor NODES activate'"
                configure_bgp 'address-family ipv6 unicast' 'no neighbor NODES activate'
                """,
        },
        new Fault("firewall blocks all sessions", Outage.Both, "Down SessionDown")
        {
            Inject = "filter_input router 'tcp dport 179 reject with tcp reset'; vty 'clear bgp *'",
        },
        new Fault("firewall blocks the session of one node", Outage.None, "Degraded SessionDown.*n2")
        {
            Inject = "filter_input router 'ip saddr 10.89.0.12 tcp dport 179 reject with tcp reset'",
        },
        new Fault("BFD never comes up", Outage.None, "Degraded BfdNotUp")
        {
            Inject =
                """
                undo system delete bfdprofile standard
                NAME=shared print_object BFDProfile standard '' | apply
                change_peer "$PEER, bfdProfile: standard"
                """,
        },
        new Fault("node has a deprecated IPv6 address", Outage.None, null)
        {
            Inject =
                """
                add n1 address fd00:dead::11/64 dev eth0 nodad preferred_lft 0
                vty 'clear bgp *'
                """,
        },
        new Fault("next hop is not a node", Outage.Both, "NextHopUnusable")
        {
            Inject = "change_peer \"$PEER\" \"clarion-lb.dev/next-hop: '10.89.0.99,fd89::99'\"",
        },
        new Fault("nodes lack the annotation with their ASN", Outage.Both, "BgpNodeAnnotationInvalid")
        {
            Inject = "change_peer \"$PEER\" 'clarion-lb.dev/local-asn-from: clarion-lb.dev/asn'",
        },
        new Fault("one ECMP node does not forward", Outage.Both, "BgpTcp failed Syn.*node n2")
        {
            Inject = "set_sysctl n2 net.ipv4.conf.eth0.forwarding 0; set_sysctl n2 net.ipv6.conf.all.forwarding 0",
        },
    ];

    private static Fault[] CreateSolitary() =>
    [
        new Fault("another BGP daemon has the session", Outage.None, "Degraded BgpDaemonConflict.*n1")
        {
            Inject =
                """
                change_peer "$PEER, $(only n2 n3)"
                retry has_next_hops 2
                start_other_bgp_daemon
                apply_peer "$PEER"
                """,
        },
    ];
}
