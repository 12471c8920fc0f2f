namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>Firewalls, switches and routes between a client, the owner of a layer 2 IP and the pods.</summary>
internal static class Layer2PathFaults
{
    private const string OwnerIsSilent = "Layer2Tcp inconclusive SynNoReply: .*node n1";

    public static IReadOnlyList<Fault> All { get; } =
    [
        new Fault("owner's firewall drops the traffic", Outage.Both, OwnerIsSilent)
        {
            Inject = "filter_service n1 drop",
        },
        new Fault("owner's firewall drops only IPv6", Outage.IPv6, OwnerIsSilent)
        {
            Inject = "filter_service n1 accept drop",
        },
        new Fault("owner's firewall rejects the traffic", Outage.Both, "Layer2Tcp failed SynRejected")
        {
            Inject = "filter_service n1 'reject with icmpx admin-prohibited'",
        },
        new Fault("owner's firewall drops the replies", Outage.Both, OwnerIsSilent)
        {
            Inject = "filter_service n1 'ct direction reply drop'",
        },
        new Fault("firewall admits only the client", Outage.None, null)
        {
            Inject = "filter_service n1 'ct original ip saddr != 10.89.0.100 drop' "
                + "'ct original ip6 saddr != fd89::100 drop'",
        },
        new Fault("firewall admits only the nodes", Outage.Both, "Client failed ClientCannotConnect")
        {
            Inject = "filter_service n1 'ip saddr 10.89.0.100 drop' 'ip6 saddr fd89::100 drop'",
            AffectsOnlyClients = true,
        },
        new Fault("owner does not translate the IP", Outage.Both, "Layer2Tcp (failed SynNotTranslated|.* SynNoReply)")
        {
            Inject = "add_chain n1 inet 'prerouting priority raw' \"ip daddr $IP4 notrack; ip6 daddr $IP6 notrack\"",
        },
        new Fault("one of three pods is unreachable", Outage.Both, "Layer2Tcp failed SynPartialLoss")
        {
            // A retransmission after 1 s can reach another pod, which would make the client's result random.
            Setup = ServiceSetup.Layer2 with { Endpoints = "all", RequestTimeout = TimeSpan.FromSeconds(0.9) },
            Inject = "filter_service n1 'ip daddr 10.244.3.0/24 drop' 'ip6 daddr fd44:0:0:3::/64 drop'",
        },
        new Fault("switch filters ARP and NDP", Outage.Both, "Neighbor inconclusive NeighborNoReply")
        {
            Inject =
                """
                target=0xfd890000000000000000000000000$N
                filter_port n1 "arp daddr ip $IP4 drop; icmpv6 type nd-neighbor-solicit @th,64,128 $target drop"
                # The unsolicited advertisements of a new owner would otherwise fill the client's neighbor table.
                add_chain lan netdev 'ingress device kl-n1 priority 0' \
                    "arp saddr ip $IP4 drop; icmpv6 type nd-neighbor-advert @th,64,128 $target drop"
                forget_neighbors
                """,
        },
        new Fault("client has a stale neighbor entry", Outage.Both, "Client failed ClientCannotConnect")
        {
            Inject = "pin_neighbors stranger",
            AffectsOnlyClients = true,
        },
        new Fault("owner has no route to the pods", Outage.Both, "Layer2Tcp .* Syn(NotTranslated|NoReply)")
        {
            Inject = "add n1 route blackhole 10.244.3.0/25; add n1 route blackhole fd44:0:0:3::/80",
            Scope = FaultScope.Cluster,
        },
        new Fault("IPv4 forwarding is off on the owner", Outage.IPv4, "Ipv4ForwardingDisabled: Node n1")
        {
            Inject = "set_sysctl n1 net.ipv4.conf.eth0.forwarding 0",
            Scope = FaultScope.Cluster,
        },
        new Fault("IPv6 forwarding is off on the owner", Outage.IPv6, "Ipv6ForwardingDisabled: Node n1")
        {
            Inject = "set_sysctl n1 net.ipv6.conf.all.forwarding 0",
            Scope = FaultScope.Cluster,
        },
    ];
}
