# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# An API server whose writes are slow or unreliable.

# ---- Services

# Creates a Service on n1, and watches it until expect_unmoved_service.
watch_service_on_n1() {
    create_service_on_n1
    # Without the preference, an IP that has moved does not return.
    on_clarion advertise ''
    start_client
}

expect_unmoved_service() {
    measure_outage
    on_clarion expect_failures_at_most 0
    on_clarion is_announced_by n1
    on_clarion expect_no_broken_connections
}

can_connect_to_second_service() { IP4=$NEXT_IP4 IP6=$NEXT_IP6 can_connect; }

# assign_ips_despite COMMAND...
assign_ips_despite() {
    watch_service_on_n1
    "$@"
    outlast_lease
    create_second_service
    retry can_connect_to_second_service
    was_disturbed services/status
    expect_no_problems
    expect_unmoved_service
}

# Scenario: three-nodes
writes_take_3_seconds() { assign_ips_despite delay_writes 3; }

# Scenario: three-nodes
writes_other_than_leases_take_12_seconds() { assign_ips_despite delay_writes 12 leases; }

# Scenario: three-nodes
writes_get_429_with_retry_after() { assign_ips_despite throttle_writes; }

# Scenario: three-nodes
writes_lose_their_responses() { assign_ips_despite lose_responses; }

# Clarion's controller stops until the writes are faster, so the CLI has to name the cause.
# Scenario: three-nodes clarion-only
writes_are_too_slow_for_the_lease() {
    watch_service_on_n1
    PHASE=inject delay_writes 6
    expect_explanation_of_slow_writes
    create_second_service
    revert inject
    retry can_connect_to_second_service
    expect_no_problems
    expect_unmoved_service
}

# ---- Sites

# Installs the proxies, and publishes the scenario's Service as an Ingress at the IP $SITE_IP.
create_site() {
    SITE_IP=10.89.0.251
    create_object IPAddressPool "$NAME-site" \
        "addresses: [$SITE_IP/32], serviceAllocation: {namespaces: [clarion-gateway]}"
    undo kubectl delete -f deploy/manifests/clarion-ingress.yaml --ignore-not-found
    kubectl apply -f deploy/manifests/clarion-ingress.yaml
    undo kubectl delete ingress "$NAME" --ignore-not-found
    kubectl create ingress "$NAME" --class=clarion --rule="www.example.com/*=$NAME:80"
    kubectl -n clarion-gateway rollout status daemonset/gateway-proxy --timeout=180s
    retry is_site_served_by "$ENDPOINTS"
}

# is_site_served_by NODE
is_site_served_by() {
    on "$CLIENT" ip neighbor flush to "$SITE_IP"
    prints "^Hostname: web-$1" on "$CLIENT" curl -s -m 3 -H 'Host: www.example.com' "http://$SITE_IP"
}

# follow_pods_despite BACKEND_NODE COMMAND...: replaces the site's backend, and all proxies. The new proxies receive
# traffic only after the gateway controller has written their EndpointSlice.
follow_pods_despite() {
    PHASE=inject "${@:2}"
    outlast_lease
    kubectl patch service "$NAME" --type=json \
        -p "[{op: replace, path: /spec/selector, value: {$1: 'true', protocol: TCP}}]"
    retry is_site_served_by "$1"
    kubectl -n clarion-gateway delete pods -l component=gateway-proxy --grace-period=1
    retry is_site_served_by "$1"
    was_disturbed endpointslices
    revert inject
}

# Scenario: three-nodes clarion-only
writes_are_disturbed_while_a_site_changes_its_pods() {
    create_service
    create_site
    follow_pods_despite n1 delay_writes 3
    follow_pods_despite n2 delay_writes 12 leases
    follow_pods_despite n3 throttle_writes
    follow_pods_despite n1 lose_responses
    expect_no_problems
}
