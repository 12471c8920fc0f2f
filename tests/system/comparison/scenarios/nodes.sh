# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# Failures of nodes and speakers, and conditions that only look like failures.

# Scenario: three-nodes two-nodes
owner_loses_power() {
    create_service_on_n1
    start_client
    power_off n1
    measure_outage
}

# Scenario: two-nodes main
speaker_hangs() {
    create_service_on_n1
    start_client
    undo signal_speaker n1 CONT
    signal_speaker n1 STOP
    measure_outage
    # A failover that waits for the readiness probe costs about 13 attempts.
    on_clarion expect_failures_at_most 7
    signal_speaker n1 CONT
    expect_connection
    expect_no_problems
}

# Scenario: three-nodes
speaker_hangs_with_witness() { speaker_hangs; }

# Scenario: three-nodes
speaker_pauses() {
    create_service_on_n1
    # Without the preference, an IP that has moved does not return.
    on_clarion advertise ''
    undo signal_speaker n1 CONT
    signal_speaker n1 STOP
    sleep 3
    signal_speaker n1 CONT
    expect_working
    on_clarion is_announced_by n1
}

# Scenario: two-nodes main
speaker_is_removed_from_node() {
    create_service_on_n1
    start_client
    undo kubectl label node n1 speaker=enabled
    kubectl label node n1 speaker-
    retry has_ready_speakers 1
    measure_outage
    on_clarion expect_failures_at_most 0
    expect_no_problems
}

# Scenario: two-nodes
speakers_are_updated() {
    create_service_on_n1
    start_client
    system rollout restart daemonset/speaker
    wait_for_speakers 2
    measure_outage
    on_clarion expect_failures_at_most 0
    expect_no_problems
}

# The speaker crashes, and another program binds the gossip port before the speaker is back.
# Scenario: two-nodes
gossip_port_is_taken() {
    create_service_on_n1
    undo replace_speaker n1
    PHASE=inject background nsenter --net=/run/netns/kl-n1 python3 -uc '
import signal, socket, time
holder = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
print("waiting")
while True:
    try:
        holder.bind(("::", 7946))
        print("bound")
        signal.pause()
    except OSError:
        time.sleep(0.02)'
    retry grep -s waiting "$STATE/log/$NAME.log"
    signal_speaker n1 KILL
    retry grep bound "$STATE/log/$NAME.log"
    expect_finding '^error PortUnavailable .*n1.*7946'
    expect_stable_connection
    revert inject
    expect_no_problems
}

# The loss outlasts the 30 s after which a speaker reads its interfaces at the latest, so that n1 sends beacons.
# Scenario: two-nodes
node_loses_its_address() {
    ADVERTISEMENT=$(only n3)
    create_service
    expect_connection
    is_clarion || undo replace_speaker n1
    lose_addresses n1 32
    kubectl wait node/n1 --for=condition=Ready --timeout=90s
    # The change makes n1 read its interfaces again and stop the beacons. n3 would miss them after about 10 s.
    advertise "$(only n2 n3)"
    on_clarion stays_connected 12
    expect_working
}

# Creates a Service that no other node can take over, so that a wrong verdict about n1 causes an outage.
create_service_only_on_n1() {
    ADVERTISEMENT=$(only n1)
    create_service
    expect_connection
}

# Scenario: three-nodes
firewall_drops_pings() {
    create_service_only_on_n1
    filter_input n1 'icmp type echo-request drop; icmpv6 type echo-request drop'
    expect_working IcmpBlocked
}

# The node replies to pings, and no message of its speaker arrives, as if the speaker hung.
# Scenario: three-nodes
firewall_drops_gossip() {
    local hook
    create_service_only_on_n1
    for hook in ingress egress; do
        add_chain lan netdev "$hook device kl-n1 priority 0" 'ether type 0x88b5 drop; udp dport 7946 drop'
    done
    stays_connected 12
    expect_finding '^error .*n1'
    expect_connection
}

# The switch lets n1 reach the client, but neither the other nodes nor the gateway. A second LAN still connects the
# nodes, so n1 appears to have lost its main network.
# Scenario: three-nodes
switch_isolates_node_from_peers() {
    add_second_lan
    join_second_lan n1 n2 n3
    use_local_endpoint n1
    ADVERTISEMENT="interfaces: [eth0, $LAN]"
    create_service
    expect_stable_connection
    # MetalLB's speakers need minutes to rejoin after a partition.
    is_clarion || undo replace_speaker n1
    filter_port n1 "ether saddr { $(get_mac n2), $(get_mac n3), $(get_mac router) } drop"
    stays_connected 12
    expect_finding '^error .*n1'
    expect_connection
}

# The taint makes kube-proxy's health check fail, although its rules work.
# Scenario: three-nodes
every_kube_proxy_reports_unhealthy() {
    create_service
    expect_connection
    taint --all ToBeDeletedByClusterAutoscaler:PreferNoSchedule
    expect_finding KubeProxyUnhealthy
    expect_working
}

# The node becomes NotReady, but still forwards traffic.
# Scenario: three-nodes
kubelet_hangs() {
    create_service_only_on_n1
    freeze n1 kubelet
    kubectl wait node/n1 --for=condition=Ready=Unknown --timeout=90s
    stays_connected 4
}

# Scenario: three-nodes
owner_loses_cable_while_speakers_lack_api() {
    create_service_on_n1
    block_api_access n2
    block_api_access n3
    start_client
    is_clarion || undo replace_speaker n1
    unplug kl-n1
    measure_outage
}

# The survivor reaches neither a gateway nor the API server, so it could be the isolated node.
# Scenario: two-nodes
owner_fails_without_gateway() {
    unplug kl-router
    create_service_on_n1
    block_api_access n3
    start_client
    is_clarion || undo replace_speaker n1
    unplug kl-n1
    measure_outage
}

# expect_request_rate NODE LIMIT: limits the ARP requests and Neighbor Solicitations that the node sends per second.
expect_request_rate() {
    local start=$SECONDS label=requests-$RANDOM count
    add_chain lan netdev "ingress device kl-$1 priority 0" \
        "arp operation request counter comment $label; icmpv6 type nd-neighbor-solicit counter comment $label"
    sleep 5
    count=$(on lan nft list ruleset | sed -n "s/.* packets \([0-9]*\) .*$label.*/\1/p" | paste -sd +)
    expect_at_most $(($2 * (SECONDS - start))) $((count)) "requests from $1"
}

# Scenario: two-nodes main
arp_rate_of_idle_node() {
    # The gratuitous announcements after the previous failover must end first.
    retry expect_request_rate n1 1
}

# A new speaker waits for the claims of its peer, which never arrive.
# Scenario: two-nodes
arp_rate_and_speaker_restart_while_peer_is_dead() {
    ADVERTISEMENT=$(only n3)
    create_service
    expect_connection
    is_clarion || undo replace_speaker n1
    unplug kl-n1
    retry expect_request_rate n3 9
    start_client
    replace_speaker n3
    measure_outage
}
