# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# Hosts that reply to ARP or NDP for a load balancer IP.

# Scenario: concurrent
cutover_from_old_host() {
    add_lan_host
    on "$HOST" ip address add "$IP4/32" dev eth0
    on "$HOST" ip address add "$IP6/128" dev eth0 nodad
    request_ips
    create_service
    expect_finding "AddressConflict.*$IP4"
    # Probes with an exponential backoff would be half a minute apart after this time.
    sleep 35
    on "$HOST" ip address flush dev eth0
    start_client
    measure_outage
    expect_failures_at_most 3
    expect_no_problems
}

# Makes the host's replies reach only the nodes, so that the client's result does not depend on a race.
hide_host_from_client() {
    add_chain "$HOST" netdev 'ingress device eth0 priority 0' "ether saddr $(get_mac "$CLIENT") drop"
}

# A router between both LANs replies on the nodes' LAN for the pool of the second LAN.
# Scenario: concurrent main
proxy_arp_on_another_network() {
    use_second_lan
    join_second_lan n1 n2
    add_lan_host
    plug_in "$HOST" "$LAN4.1" "$LAN6::1"
    on "$HOST" sysctl -qw net.ipv{4,6}.conf.all.forwarding=1 net.ipv{4,6}.neigh.eth0.proxy_delay=0 \
        net.ipv4.conf.eth0.proxy_arp=1 net.ipv6.conf.{all,eth0}.proxy_ndp=1
    on "$HOST" ip neighbor add proxy "$IP6" dev eth0
    retry on client arping -f -w 2 -I eth0 "$IP4"
    ADVERTISEMENT=$(only n1 n2)
    create_service
    expect_working
}

has_any_ips() {
    read -r IP4 IP6 <<<"$(kubectl get service "$NAME" -o 'jsonpath={..ingress[*].ip}')"
    [ -n "$IP6" ]
}

can_connect_to_any_ips() { has_any_ips && can_connect; }

# A proxy on the served network replies for the whole pool, and for no other address.
# Scenario: concurrent
proxy_replies_for_every_candidate() {
    local index
    use_second_lan
    join_second_lan n1
    add_host "$HOST" "$LAN" "$LAN4.1" "$LAN6::1"
    hide_host_from_client
    for index in {20..29}; do IP4=$LAN4.$index IP6=$LAN6::$index add_service_ips "$HOST"; done
    POOL="$LAN4.20-$LAN4.29, '$LAN6::20-$LAN6::29'" ADVERTISEMENT=$(only n1)
    create_service
    retry can_connect_to_any_ips
    expect_working
}

# Scenario: concurrent
same_address_on_unrelated_network() {
    add_second_lan
    join_second_lan n1
    add_service_ips "peer$N"
    ADVERTISEMENT=$(only n1)
    request_ips
    create_service
    expect_working
}

# An intended difference: a new IP waits while a switch still replies for a host that has gone.
# Scenario: concurrent main
arp_suppression_replies_for_departed_host() {
    add_lan_host
    hide_host_from_client
    add_service_ips "$HOST"
    request_ips
    create_service
    expect_finding 'AddressConflict.*clarion-lb.dev/ignore-conflicts'
    on_clarion cannot_connect
    on_clarion annotate_pool ignore-conflicts=true
    expect_working AddressConflict
}

# Scenario: concurrent
ip_in_service_moves_despite_conflict() {
    create_service_on_n1
    add_lan_host
    hide_host_from_client
    add_service_ips "$HOST"
    advertise "$(only n2)"
    retry is_announced_by n2
    expect_working AddressConflict
    unplug "kl-$HOST"
    expect_no_problems
}

# MetalLB assigns the address of the other host.
# Scenario: concurrent clarion-only
automatic_allocation_avoids_other_host() {
    add_lan_host
    add_service_ips "$HOST"
    create_service
    IP4=$NEXT_IP4 IP6=$NEXT_IP6
    expect_working
}

# Clients that resolve the IP to n2 fail with either product, so only the status is tested.
# Scenario: concurrent clarion-only main
leftover_address_on_another_node() {
    use_local_endpoint n1
    create_service
    expect_working
    PHASE=inject add_service_ips n2
    expect_finding "^error .*($IP4.*n2|n2.*$IP4)"
    expect_finding "^error .*($IP6.*n2|n2.*$IP6)"
    retry prints Degraded clarion services "$NAME"
    revert inject
    expect_working
}
