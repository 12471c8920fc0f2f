# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# The layer 2 layouts in MetalLB's documentation, and interfaces that Clarion could misjudge.

# Scenario: concurrent
pool_in_subnet_of_nodes() {
    create_service
    expect_working
    CLIENT=far expect_connection
}

# Scenario: concurrent
ipv6_only_service() {
    POOL="'$IP6-$NEXT_IP6'" IP4='' SPEC='ipFamilies: [IPv6]'
    IP6='' create_service
    expect_working
}

# Scenario: concurrent
local_endpoint_moves() {
    use_local_endpoint n1
    create_service
    expect_stable_connection
    start_client
    ENDPOINTS=n2 print_service | apply
    retry is_announced_by n2
    measure_outage
    expect_no_problems
}

# Scenario: concurrent
shared_ip() {
    request_ips
    ANNOTATIONS+=", metallb.io/allow-shared-ip: $NAME"
    create_service
    create_second_service 's/port: 80/port: 81, targetPort: 80/'
    PORT=81 expect_connection
    expect_working
}

# Scenario: concurrent
selected_nodes_interfaces_and_services() {
    use_second_lan
    join_second_lan n1 n2
    ADVERTISEMENT="$(only n1 n2), $PREFER_N1, interfaces: [$LAN], serviceSelectors: [{matchLabels: {fault: $NAME}}]"
    create_service
    retry is_announced_by n1 "$LAN"
    expect_working
}

# The router has an on-link route for a pool outside the nodes' subnet.
# Scenario: concurrent main
routed_pool() {
    use_range "$ROUTED4" "$ROUTED6"
    CLIENT=far
    add router route "$ROUTED4.0/24" dev eth0
    add router route "$ROUTED6::/64" dev eth0
    create_service
    expect_working
    expect_no_notices_after_acknowledging NoNodeOnSubnet
}

# Connects n1 to the second LAN without an address in its subnet.
plug_in_n1_without_subnet() {
    plug_in n1
    on n1 ip route add "$LAN4.100" dev "$LAN"
    on n1 ip route add "$LAN6::100" dev "$LAN"
    on "$CLIENT" ip route add default dev eth0
    wait_for_interface n1 "$LAN"
}

# Scenario: concurrent
node_with_host_prefixes() {
    use_second_lan
    plug_in_n1_without_subnet
    on n1 ip address add "$LAN4.11/32" dev "$LAN"
    on n1 ip address add "$LAN6::11/128" dev "$LAN" nodad
    ADVERTISEMENT=$(only n1)
    create_service
    expect_working
    expect_no_notices_after_acknowledging NoNodeOnSubnet
}

# Only n2 has an address in the subnet, but the only endpoint is on n1.
# Scenario: concurrent
interface_without_address() {
    use_second_lan
    plug_in_n1_without_subnet
    join_second_lan n2
    use_local_endpoint n1
    create_service
    expect_working
}

# An intended difference: Clarion prefers n2, which has the same subnet on a network without clients, until the
# advertisement lists the interface.
# Scenario: concurrent
same_subnet_on_unrelated_network() {
    use_second_lan
    plug_in_n1_without_subnet
    on n2 ip link add "local$N" up type veth peer name "veth$N"
    undo "on n2 ip link delete local$N"
    on n2 ip link set "veth$N" up
    on n2 ip address add "$LAN4.12/24" dev "local$N"
    wait_for_report n2 "$LAN4"
    ADVERTISEMENT=$PREFER_N1
    create_service
    retry has_ips
    on_clarion advertise "$PREFER_N1, interfaces: [$LAN]"
    expect_working
}

# Scenario: concurrent
bridge_with_macvlan() {
    use_second_lan
    plug_in n1
    add n1 link "bridge$N" up type bridge
    on n1 ip link set "$LAN" master "bridge$N"
    on n1 ip address add "$LAN4.11/24" dev "bridge$N"
    on n1 ip address add "$LAN6::11/64" dev "bridge$N" nodad
    on n1 ip link add "macvlan$N" up link "bridge$N" type macvlan mode bridge
    on n1 sysctl -qw "net.ipv4.conf.macvlan$N.rp_filter=0"
    wait_for_interface n1 "macvlan$N"
    ADVERTISEMENT=$(only n1)
    create_service
    expect_working
}

# The switch starts to drop Clarion's beacons on n1's port, but still forwards the clients' traffic.
# Scenario: three-nodes
switch_drops_beacons() {
    local hook
    use_second_lan
    join_second_lan n1 n2 n3
    use_local_endpoint n1
    ADVERTISEMENT="interfaces: [$LAN]"
    create_service
    expect_connection
    on_clarion wait_for_beacons
    for hook in ingress egress; do add_chain lan netdev "$hook device $LAN-n1 priority 0" 'ether type 0x88b5 drop'; done
    expect_finding ServedNetworkUnreachable
    expect_working ServedNetworkUnreachable
}
