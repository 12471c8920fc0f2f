namespace Clarion.Tests.E2E.Faults.Catalog;

/// <summary>Faults of a pool on a second LAN, to which only some nodes are connected.</summary>
internal static class SecondLanFaults
{
    private static readonly ServiceSetup Dmz =
        ServiceSetup.Layer2 with { Client = "dmz", IPv4 = "192.0.2.$N", IPv6 = "fd92::$N" };

    private static readonly ServiceSetup OnEth1 = Dmz with { Advertisement = "interfaces: [eth1], $PREFER_N1" };

    public static IReadOnlyList<Fault> All { get; } =
    [
        .. Create().Select(fault => fault with { Scope = FaultScope.ClusterAlone }),
    ];

    private static Fault[] Create() =>
    [
        new Fault("only one node is on the subnet", Outage.None, null)
        {
            Setup = Dmz with { Advertisement = "" },
            Prepare = "join_dmz n2",
        },
        new Fault("advertisement selects a node off the subnet", Outage.Both, "OwnerNotOnSubnet: Node n1")
        {
            Setup = Dmz with { Advertisement = "$(only n1)" },
            Prepare = "join_dmz n2",
            Repair = "advertise ''",
        },
        new Fault("drain of the only node on the subnet is refused", Outage.None, null)
        {
            Setup = OnEth1,
            Prepare = "join_dmz n1",
            Inject = "if drain n1; then exit 1; fi",
        },
        new Fault("only node on the subnet is excluded", Outage.Both, "Down (InterfaceUnusable|NodeLabeledExclude)")
        {
            Setup = OnEth1,
            Prepare = "join_dmz n1",
            Inject =
                """
                undo clarion undrain n1
                kubectl label node n1 node.kubernetes.io/exclude-from-external-load-balancers=
                wait_until_unannounced
                """,
        },
        new Fault("owner loses the carrier on the subnet", Outage.None, null)
        {
            Setup = Dmz,
            Prepare = "join_dmz n1 n2",
            Inject = "wait_for_owner n1; unplug dmz-n1",
        },
        new Fault("only node on the subnet loses the carrier", Outage.Both, "SubnetInterfaceDown|OwnerNotOnSubnet")
        {
            Setup = Dmz,
            Prepare = "join_dmz n1",
            Inject = "unplug dmz-n1",
        },
        new Fault("only node on the subnet loses its address", Outage.Both, "Degraded NoNodeOnSubnet")
        {
            Setup = OnEth1,
            Prepare = "join_dmz n1",
            Inject =
                """
                # The speaker checks the node at least every 11 s, and must find the IP in the subnet once.
                sleep 12
                undo on n1 ip address add 192.0.2.11/24 dev eth1
                undo on n1 ip address add fd92::11/64 dev eth1 nodad
                on n1 ip address flush dev eth1 scope global
                retry prints 'has lost its address' clarion warnings -o json
                """,
        },
        new Fault("wrong VLAN with three nodes on the subnet", Outage.None, "Neighbor passed : Only the owner n[23] ")
        {
            Setup = OnEth1,
            Prepare = "join_dmz n1 n2 n3",
            Inject = "wait_for_owner n1; wait_for_beacons; isolate_port dmz-n1 br1",
        },
        new Fault("wrong VLAN with two nodes on the subnet", Outage.Both, "ServedNetworkUnreachable.*eth1 of node n1")
        {
            Setup = OnEth1,
            Prepare = "join_dmz n1 n2",
            Inject = "wait_for_owner n1; wait_for_beacons; isolate_port dmz-n1 br1",
        },
        new Fault("switch starts to drop the beacons of the only owner", Outage.None, "ServedNetworkUnreachable.*n1")
        {
            Setup = Dmz with { Advertisement = "interfaces: [eth1], $(only n1)" },
            Prepare = "join_dmz n1 n2 n3",
            Inject =
                """
                # The other nodes send beacons only on the interfaces that an advertisement selects for them.
                print_object L2Advertisement $NAME-others 'ipAddressPools: [fault-97], interfaces: [eth1]' | apply
                wait_for_beacons
                for hook in ingress egress; do
                    add_chain lan netdev "$hook device dmz-n1 priority 0" 'ether type != { arp, ip, ip6 } drop'
                done
                retry prints ServedNetworkUnreachable clarion warnings -o json
                wait_for_beacons
                forget_neighbors
                """,
        },
        new Fault("rp_filter on an interface without an address", Outage.IPv4, "ReversePathWithoutAddress")
        {
            // The client's requests arrive on eth1, and the replies return through the nodes' LAN.
            Setup = OnEth1 with { IPv6 = null, Acknowledge = "NoNodeOnSubnet" },
            Prepare =
                """
                connect dmz eth1 br0 dmz-lan 10.89.0.96 fd89::96
                undo on lan ip link delete dmz-lan
                for key in all eth1; do set_sysctl dmz net.ipv4.conf.$key.rp_filter 0; done
                for node in n1 n2; do
                    connect $node eth1 br1 dmz-$node
                    undo on lan ip link delete dmz-$node
                    on $node sysctl -qw net.ipv4.conf.eth1.rp_filter=0
                    add $node route 192.0.2.100 via 10.89.0.96
                done
                """,
            Inject = "for node in n1 n2; do set_sysctl $node net.ipv4.conf.eth1.rp_filter 2; done",
        },
    ];
}
