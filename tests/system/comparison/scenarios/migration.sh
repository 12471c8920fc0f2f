# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# The migration from MetalLB. It runs last on MetalLB's cluster, because it cannot be restored.

# Runs the commands in the guide's section "Migrate a manifest installation".
follow_migration_guide() {
    sed -n '/^## Migrate a manifest installation/,/^```$/p' docs/guides/migrate-from-metallb.md |
        sed '1,/^```sh$/d; $d' >"$STATE/migrate.sh"
    bash -e -o pipefail "$STATE/migrate.sh"
    PRODUCT=clarion
    system rollout status deployment/controller --timeout=120s
    wait_for_speakers 2
}

# select_service OFFSET: switches to the variables of one of the migration's Services.
select_service() {
    N=$((FIRST_NUMBER + 2 * $1))
    use_defaults
}

# Prints a line whenever the router has no route to the IP.
watch_route() {
    while sleep 0.05; do prints via on "$HOST" ip route show "$IP4" || echo "$EPOCHREALTIME"; done
}

# Scenario: migration
migration_keeps_ips_and_routes() {
    local FIRST_NUMBER=240 addresses=$STATE/log/addresses.log route_watcher
    push_clarion_image

    # A layer 2 Service for whose IPs a switch also replies.
    select_service 0
    add_lan_host
    hide_host_from_client
    add_service_ips "$HOST"
    create_service
    expect_connection

    # A layer 2 Service whose IPs are the ExternalIPs of a node, in a larger range.
    select_service 1
    add_edge_node
    create_service
    expect_connection

    select_service 2
    use_bgp
    create_bgp_service
    expect_next_hops 2
    expect_connection

    clarion migrate
    NAME=addresses background kubectl get services --watch -o 'jsonpath={.metadata.name} {..ingress[*].ip}{"\n"}'
    retry grep -s "$IP4" "$addresses"
    watch_route >"$STATE/route-gaps" &
    route_watcher=$!
    select_service 1
    start_client

    follow_migration_guide

    select_service 2
    use_range "$ROUTED4"
    expect_next_hops 2
    CLIENT=$HOST expect_working
    kill "$route_watcher"
    expect_at_most 0 "$(wc -l <"$STATE/route-gaps")" 'samples without a route'

    select_service 1
    measure_outage
    expect_failures_at_most 1
    expect_no_problems

    select_service 0
    expect_working AddressConflict
    expect_finding "AddressConflict.*$IP4"
    expect_at_most 0 "$(sort -u "$addresses" | cut -d ' ' -f 1 | uniq -d | wc -l)" 'Services with a changed IP'
}
