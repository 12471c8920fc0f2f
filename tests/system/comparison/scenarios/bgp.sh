# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# The BGP layouts in MetalLB's documentation, and the checks that delay a session or a route.

# Scenario: concurrent
bgp_with_ecmp_and_password() {
    use_bgp
    create_bgp_service 'password: secret' 'password "secret";'
    expect_next_hops 3
    expect_working
}

# The router accepts only the aggregate, and only with the configured attributes.
# Scenario: concurrent
ibgp_with_aggregation_and_communities() {
    use_bgp
    ROUTER_ASN=64512 IMPORT='where net.len = 24 && bgp_local_pref = 150 && (64512, 7) ~ bgp_community'
    POOL=$ROUTED4.0/24
    ADVERTISEMENT+=", aggregationLength: 24, localPref: 150, communities: [$NAME]"
    create_object Community "$NAME" "communities: [{name: $NAME, value: '64512:7'}]"
    request_ips
    create_bgp_service '' 'direct;'
    IP4=$POOL expect_next_hops 3
    expect_working
}

# Scenario: concurrent
bgp_peer_of_one_rack_and_subset_of_nodes() {
    use_bgp
    ADVERTISEMENT+=", $(only n2 n3), serviceSelectors: [{matchLabels: {fault: $NAME}}]"
    create_bgp_service "$(only n1 n2)"
    expect_working
    expect_next_hops 1
}

# Scenario: concurrent
bgp_and_layer2_for_one_pool() {
    use_bgp
    use_range 10.89.0
    create_bgp_service
    create_object L2Advertisement "$NAME" "ipAddressPools: [$NAME]"
    expect_next_hops 3
    CLIENT=client expect_connection
    expect_working
}

# Clarion delays the first route of a node that joins.
# Scenario: concurrent
bgp_local_endpoint_moves() {
    use_bgp
    use_local_endpoint n1
    create_bgp_service
    expect_stable_connection
    start_client
    ENDPOINTS=n2 print_service | apply
    retry prints 'via 10.89.0.12' on "$HOST" ip route show "$IP4"
    measure_outage
    expect_no_problems
}

# Scenario: concurrent
bgp_router_restarts() {
    # The connections stay idle, because busy ones would break or not by the order in which the sessions return.
    REQUEST_INTERVAL_SECONDS=600
    use_bgp
    create_bgp_service
    expect_next_hops 3
    expect_connection
    start_client
    control_bird "$HOST" restart all
    measure_outage
    expect_next_hops 3
    expect_no_problems
}

# Starts a daemon on n1 that has a session with the router from the node's IP, as Calico does.
start_cni_daemon() {
    run_bird n1 <<EOF
router id 10.89.0.11;
protocol device {}
protocol bgp {
    local 10.89.0.11 port 17$N as 64512; neighbor $HOST_IP4 as 64500; connect delay time 1; connect retry time 1;
    ipv4 { import none; export none; };
}
EOF
    retry prints Established control_bird n1 show protocols
}

# Scenario: concurrent
bgp_source_address_next_to_calico() {
    use_bgp
    NEIGHBORS+=" 10.89.0.$N"
    add n1 address "10.89.0.$N/24" dev eth0
    start_router
    start_cni_daemon
    create_peer "$(only n1), sourceAddress: 10.89.0.$N"
    create_service
    expect_working
    prints Established control_bird n1 show protocols
}

# The router accepts only a source address that looks like a floating IP.
# Scenario: concurrent
bgp_source_address_from_route() {
    use_bgp
    NEIGHBORS=10.89.0.$N
    add n1 address "$NEIGHBORS/32" dev eth0
    add n1 route "$HOST_IP4" dev eth0 src "$NEIGHBORS"
    create_bgp_service "$(only n1)"
    expect_working
}

# Calico peers with the rack's router, and the speaker with a spine router behind it.
# Scenario: concurrent
bgp_spine_router_next_to_calico() {
    use_bgp
    start_router
    start_cni_daemon
    add_second_lan
    plug_in "$HOST" "$LAN4.1" "$LAN6::1"
    on "$HOST" sysctl -qw net.ipv4.ip_forward=1
    on "$HOST" ip route add "$ROUTED4.0/24" via 10.89.0.11
    add n1 route "$LAN4.0/24" via "$HOST_IP4"

    HOST=peer$N HOST_IP4=$LAN4.100 CLIENT=peer$N
    on "$HOST" ip route add 10.89.0.0/24 via "$LAN4.1"
    create_bgp_service "$(only n1), ebgpMultiHop: true" 'multihop;'
    expect_working
}

# The other daemon is not restarting. It has stopped for good.
# Scenario: concurrent
other_bgp_daemon_stops() {
    use_bgp
    start_router
    start_cni_daemon
    create_service
    retry has_ips
    create_peer "$(only n1)"
    expect_finding BgpDaemonConflict
    control_bird n1 disable all
    start_client
    measure_outage
    expect_no_problems
}

# A connection from the node to the router's BGP port is not a session.
# Scenario: concurrent
idle_connection_to_bgp_port() {
    use_bgp
    background nsenter "--net=/run/netns/kl-$HOST" python3 -c \
        'import signal, socket; connection = socket.create_server(("", 179)).accept(); signal.pause()'
    retry prints :179 on "$HOST" ss -Hltn
    background nsenter --net=/run/netns/kl-n1 bash -c "sleep infinity <>/dev/tcp/$HOST_IP4/179"
    retry prints '^$' on "$HOST" ss -Hltn
    create_bgp_service "$(only n1)"
    expect_working
}

# Two BGPPeers describe the same session, so the router accepts only one of them.
# Scenario: concurrent
duplicate_bgp_peers() {
    use_bgp
    ADVERTISEMENT="peers: [$NAME, $NAME-second]"
    create_bgp_service "$(only n1)"
    create_object BGPPeer "$NAME-second" \
        "myASN: 64512, peerASN: 64500, peerAddress: $HOST_IP4, sourceAddress: 10.89.0.11, $(only n1)"
    expect_working DuplicateBgpSession
}

# Requests arrive from a router on the second LAN, and the replies leave through the nodes' LAN.
# Scenario: concurrent
bgp_with_asymmetric_return_path() {
    use_bgp
    add_second_lan
    plug_in n1 "$LAN4.11" "$LAN6::11"
    plug_in "$HOST" "$LAN4.1" "$LAN6::1"
    on "$HOST" sysctl -qw net.ipv4.conf.{all,eth0}.rp_filter=0
    IMPORT="filter { krt_prefsrc = $HOST_IP4; accept; }" NEIGHBORS=$LAN4.11
    HOST_IP4=$LAN4.1
    create_bgp_service "$(only n1)"
    expect_working
}

# The BGPPeer has only the required fields. MetalLB breaks most connections.
# Scenario: three-nodes
bgp_speakers_are_updated() {
    use_bgp
    create_bgp_service
    expect_next_hops 3
    expect_connection
    start_client
    system rollout restart daemonset/speaker
    wait_for_speakers 3
    measure_outage
    on_clarion expect_failures_at_most 0
    on_clarion expect_no_broken_connections
    expect_no_problems
}

# Scenario: concurrent
bgp_hold_time_is_lowered() {
    use_bgp
    create_bgp_service "$(only n1)"
    expect_connection
    system patch bgppeer "$NAME" --type merge -p '{"spec": {"holdTime": "9s"}}'
    retry prints 'Hold timer: +[0-9.]+/9[^0-9]' control_bird "$HOST" show protocols all
    expect_working
}

# Clarion delays the withdrawal of a drained node's routes.
# Scenario: three-nodes
bgp_node_is_excluded() {
    use_bgp
    create_bgp_service
    expect_next_hops 3
    expect_connection
    start_client
    undo kubectl label node n1 node.kubernetes.io/exclude-from-external-load-balancers-
    kubectl label node n1 node.kubernetes.io/exclude-from-external-load-balancers=
    expect_next_hops 2
    measure_outage
    expect_no_problems
}
