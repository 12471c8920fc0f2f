namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>Faults of the routes and the forwarding paths of one Service in BGP mode.</summary>
internal static class BgpRouteFaults
{
    /// <summary>Node n3 does not advertise the IPs, so it can send probes through the router.</summary>
    private static readonly ServiceSetup TwoNodes = ServiceSetup.Bgp with { Advertisement = "$(only n1 n2)" };

    public static IReadOnlyList<Fault> All { get; } =
    [
        new Fault("no fault in BGP mode", Outage.None, null) { Setup = ServiceSetup.Bgp },
        new Fault("aggregate with the Local policy", Outage.None, null)
        {
            Setup = ServiceSetup.Bgp with
            {
                Pool = "198.18.$N.0/24, '2001:db8:$N::/112'",
                Annotations = "metallb.io/loadBalancerIPs: '$IP4,$IP6'",
                Advertisement = "aggregationLength: 24, aggregationLengthV6: 112",
                Spec = "externalTrafficPolicy: Local",
            },
        },
        new Fault("wrong targetPort in BGP mode", Outage.Both, "BgpTcp failed SynRefused")
        {
            Setup = ServiceSetup.Bgp,
            Inject = "set_target_port 8080",
        },
        new Fault("advertisement names an unknown peer", Outage.Both, "Down NoPeer")
        {
            Setup = ServiceSetup.Bgp,
            Inject = "undo reset_advertisement; advertise 'peers: [typo]'",
        },
        new Fault("one ECMP node drops the traffic", Outage.Both, "BgpTcp failed SynNoReply: .*node n2")
        {
            Setup = ServiceSetup.Bgp,
            Inject = "filter_service n2 drop",
        },
        new Fault("router rejects the routes", Outage.Both, "BgpTcp failed SynNotRouted")
        {
            Setup = TwoNodes,
            Inject = "reject_routes",
        },
        new Fault("router rejects the routes of all nodes", Outage.Both, "BgpTcp skipped : Probing the router")
        {
            Setup = ServiceSetup.Bgp,
            Inject = "reject_routes",
        },
        new Fault("router's firewall drops the traffic", Outage.Both, "SynNotRouted")
        {
            Setup = TwoNodes,
            Inject = "filter_service router drop",
        },
        new Fault("static route overrides the BGP route", Outage.Both, "SynNotRouted")
        {
            Setup = TwoNodes,
            Inject = "add router route $IP4 via 10.89.0.99 metric 1; add router route $IP6 via fd89::99 metric 1",
        },
        new Fault("BGP pool in the subnet of its client", Outage.Both, "BgpPoolOnLink")
        {
            Setup = TwoNodes with { Client = "client", IPv4 = "10.89.0.$N", IPv6 = "fd89::$N" },
        },
        new Fault("client on the nodes' LAN in BGP mode", Outage.None, null)
        {
            Setup = ServiceSetup.Bgp with { Client = "client" },
        },
        new Fault("stateful router sees only one direction", Outage.Both, "Client failed ClientHandshakeIncomplete")
        {
            // The nodes reply directly to a client on their LAN, so the router considers the client's ACK invalid.
            Setup = TwoNodes with { Client = "client" },
            Prepare = "add_chain client inet 'input priority 0' 'icmpv6 type nd-redirect drop'",
            Inject = "add_chain router inet 'forward priority 0' "
                + "\"ip daddr $IP4 ct state invalid drop; ip6 daddr $IP6 ct state invalid drop\"",
            AffectsOnlyClients = true,
        },
    ];
}
