# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# Addresses that Clarion's allocator could take for unusable.

add_floating_ips() {
    route_ips_to_n1
    add_service_ips n1
    add_service_ips n2
    wait_for_report n1 "$IP6"
}

# Scenario: concurrent main
floating_ip_on_nodes() {
    add_floating_ips
    name_ips_individually
    create_service
    expect_working
    expect_finding "SharedAddress.*$IP4"
    expect_no_notices_after_acknowledging SharedAddress,PoolExhausted,NoNodeOnSubnet
}

# Scenario: concurrent
floating_ip_requested_from_range_of_one() {
    add_floating_ips
    POOL="$IP4-$IP4, '$IP6-$IP6'"
    request_ips
    create_service
    expect_working
}

# The node's kernel replies to ARP and NDP for the address, while another node announces it.
# Scenario: concurrent
additional_address_of_node() {
    add n2 address "$IP4/24" dev eth0
    add n2 address "$IP6/64" dev eth0 nodad preferred_lft 0
    wait_for_report n2 "$IP4"
    name_ips_individually
    ADVERTISEMENT=$PREFER_N1
    create_service
    retry can_connect
    # Either reply can win, and each change of the winner would break the connections.
    pin_neighbors n2
    retry can_connect
    pin_neighbors n1
    expect_working
}

# Scenario: concurrent
whole_range_is_on_a_node() {
    route_ips_to_n1
    IP4=$NEXT_IP4 IP6=$NEXT_IP6 add_service_ips n1
    add_service_ips n1
    wait_for_report n1 "$IP6"
    ADVERTISEMENT=$(only n1)
    create_service
    expect_working
}

# Registers a node whose ExternalIPs are the Service's IPs. A kubelet would remove them from a real node.
add_edge_node() {
    undo kubectl delete node edge
    kubectl create -f - <<EOF
apiVersion: v1
kind: Node
metadata: {name: edge}
status:
  addresses:
  - {type: InternalIP, address: 10.89.0.19}
  - {type: ExternalIP, address: $IP4}
  - {type: ExternalIP, address: '$IP6'}
EOF
}

# Scenario: concurrent main
external_ip_of_node() {
    route_ips_to_n1
    add_edge_node
    name_ips_individually
    create_service
    expect_working
}

# Scenario: three-nodes
assigned_ip_becomes_external_ip_of_node() {
    create_service
    expect_connection
    add_edge_node
    # Clarion removes an IP only after a grace period of 10 s.
    stays_connected 12
    has_ips
    expect_no_problems
}

# MetalLB rejects a pool that contains a node's InternalIP.
# Scenario: three-nodes clarion-only
only_address_of_node() {
    IP4=10.89.0.11 IP6=fd89::11
    name_ips_individually
    create_service
    expect_working
    expect_finding "SharedAddress.*$IP4"
    is_announced_by n1
}

# The router sends the address to the nodes, as if it were a virtual IP that the control plane shares with Services.
# Scenario: concurrent
address_of_api_server() {
    use_bgp
    IP4=10.89.0.2
    name_ips_individually
    create_bgp_service
    expect_next_hops 3
    expect_working
}

# Gives n2 routes through the Service's IPs, as for a VPN server that runs in the cluster.
use_ips_as_gateways() {
    add n2 route "$ROUTED4.0/24" via "$IP4"
    add n2 route "$ROUTED6::/64" via "$IP6"
    wait_for_report n2 "$IP6"
}

# Scenario: concurrent
assigned_ip_becomes_gateway() {
    # The IP is not announced until the Service has an endpoint.
    ENDPOINTS=none create_service
    retry has_ips
    use_ips_as_gateways
    print_service | apply
    expect_working
}

# An intended difference: Clarion assigns a gateway only if the pool names it individually.
# Scenario: concurrent
gateway_is_requested() {
    use_ips_as_gateways
    request_ips
    create_service
    if is_clarion; then
        expect_finding "AddressReserved.*$IP4.*individually"
        cannot_connect
        name_ips_individually
        print_pool "$NAME" | apply
    fi
    expect_working
}

# The pool is routed. Its first address is also the network address of an unrelated subnet of n2.
# Scenario: concurrent
network_address_of_unrelated_subnet() {
    route_ips_to_n1
    add_second_lan
    plug_in n2 "$ROUTED4.12" "$ROUTED6::12"
    wait_for_report n2 "$ROUTED6:"
    IP4=$ROUTED4.0 IP6=$ROUTED6:: POOL="$ROUTED4.0/30, '$ROUTED6::/126'"
    request_ips
    create_service
    # Hosts in that subnet resolve the IPv6 anycast address to their router, so the finding is true for them.
    expect_working AddressReservedInSubnet
}

# An intended difference: Clarion assigns another Service's external IP only if both Services list it.
# Scenario: concurrent
external_ips_of_service_on_another_port() {
    SPEC="externalIPs: [$IP4, '$IP6']" create_second_service 's/LoadBalancer/ClusterIP/; s/port: 80/port: 81/'
    name_ips_individually
    request_ips
    create_service
    expect_finding externalIPs
    on_clarion kubectl patch service "$NAME" -p "spec: {externalIPs: [$IP4, '$IP6']}"
    expect_working
}

# Clarion holds a released IP for a Service that never returns.
# Scenario: concurrent
only_free_ip_is_held() {
    # An intended difference: without a preference, the second Service goes to the least loaded node.
    ADVERTISEMENT=$PREFER_N1
    name_ips_individually
    create_service
    expect_connection
    kubectl delete service "$NAME"
    create_second_service 's/port: 80/port: 81, targetPort: 80/'
    PORT=81 expect_working
    expect_no_notices_after_acknowledging PoolExhausted
}

# Scenario: concurrent
pool_is_replaced() {
    create_service
    expect_connection
    system delete ipaddresspool "$NAME"
    route_ips_to_n1
    print_pool "$NAME-new" | apply
    on_clarion kubectl annotate service "$NAME" "metallb.io/address-pool=$NAME-new"
    expect_working
}

# An intended difference: Clarion honors the request, which MetalLB ignores.
# Scenario: concurrent
obsolete_annotation_of_kube_vip() {
    ANNOTATIONS="kube-vip.io/loadbalancerIPs: $ROUTED4.1"
    create_service
    expect_finding "$ROUTED4.1"
    on_clarion kubectl annotate service "$NAME" kube-vip.io/loadbalancerIPs-
    expect_working
}

# Clarion backs off from another controller that writes the status, but this writer has already stopped.
# Scenario: concurrent
status_is_overwritten() {
    create_service
    for _ in 1 2 3; do
        retry has_ips
        kubectl patch service "$NAME" --subresource=status --type=merge \
            -p "status: {loadBalancer: {ingress: [{ip: $ROUTED4.1}]}}"
    done
    retry has_ips
    expect_working StatusWriterConflict
}
