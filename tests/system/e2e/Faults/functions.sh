# shellcheck shell=bash
# The functions that the scripts of the fault matrix use. ServiceSetup.cs defines the variables, of which the scripts
# mostly need NAME (the Service, its pool and its advertisement), IP4 and IP6.
#
# A function that changes the cluster registers the opposite command with `undo`. `restore` runs these commands in
# reverse order, so it also cleans up after a script that failed halfway. `revert` runs only those of one
# PHASE: prepare, create or inject.
set -eu
PATH=$PATH:/usr/sbin:/sbin
readonly STATE=/run/kube-lab
# shellcheck disable=SC2034 # The faults and the comparison scenarios read it.
readonly PREFER_N1='preferredNodeSelectors: [{weight: 100, preference: {matchLabels: {kubernetes.io/hostname: n1} } }]'

# ---- Basics

undo() { echo "$*" >>"$STATE/$NAME.${PHASE:-create}"; }

# revert PHASE...
revert() {
    local phase command status=0
    for phase in "$@"; do
        [ -e "$STATE/$NAME.$phase" ] || continue
        while read -r command; do
            eval "$command" </dev/null || { echo "Failed: $command" >&2; status=1; }
        done < <(tac "$STATE/$NAME.$phase")
        rm "$STATE/$NAME.$phase"
    done
    return "$status"
}

restore() { revert inject create prepare; }

# on HOST COMMAND...
on() { nsenter "--net=/run/netns/kl-$1" "${@:2}"; }

# Repeats a command until it succeeds, for at most a minute.
retry() {
    local deadline=$((SECONDS + 60))
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || return 1
        sleep 0.3
    done
}

# prints PATTERN COMMAND...: succeeds if the output of the command matches the pattern.
prints() { [[ $("${@:2}") =~ $1 ]]; }

# Runs a command until the fault is restored.
background() {
    setsid "$@" </dev/null >>"$STATE/log/$NAME.log" 2>&1 &
    undo "kill -- -$!"
}

# ---- Kubernetes objects

system() { kubectl -n metallb-system "$@"; }
apply() { kubectl apply --server-side --force-conflicts --validate=false -f -; }

# only NODE...: prints the nodeSelectors field that selects these nodes.
only() {
    local IFS=,
    echo "nodeSelectors: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$*]}]}]"
}

# print_object KIND NAME SPEC [ANNOTATIONS]
print_object() {
    local version=v1beta1
    [ "$1" != BGPPeer ] || version=v1beta2
    printf '%s\n' --- "apiVersion: metallb.io/$version" "kind: $1" "spec: {$3}" \
        "metadata: {name: $2, namespace: metallb-system, labels: {fault: $NAME}, annotations: {${4:-}}}"
}

# print_pool NAME: the pool is reserved for the fault's Service, so that the Service need not name it.
print_pool() {
    print_object IPAddressPool "$1" \
        "addresses: [$POOL], serviceAllocation: {serviceSelectors: [{matchLabels: {fault: $NAME}}]}" \
        "clarion-lb.dev/acknowledge: 'PoolExhausted,$ACKNOWLEDGE'"
}

print_advertisement() {
    print_object "$ADVERTISEMENT_KIND" "$NAME" "ipAddressPoolSelectors: [{matchLabels: {fault: $NAME}}], $1"
}

print_service() {
    cat <<EOF
---
apiVersion: v1
kind: Service
metadata: {name: $NAME, namespace: default, labels: {fault: $NAME}, annotations: {$ANNOTATIONS}}
spec: {type: LoadBalancer, ipFamilyPolicy: $([ -n "$IP6" ] && echo RequireDualStack || echo SingleStack),
  selector: {$ENDPOINTS: "true", protocol: $PROTOCOL}, ports: [{port: 80, protocol: $PROTOCOL}], $SPEC}
EOF
}

create_service() {
    undo "system delete ipaddresspool,$ADVERTISEMENT_KIND -l fault=$NAME --wait=false"
    undo "kubectl delete service $NAME --ignore-not-found --wait=false"
    { print_pool "$NAME"; print_advertisement "$ADVERTISEMENT"; print_service; } | apply
}

# advertise FIELDS: replaces the additional fields of the advertisement's spec.
advertise() { print_advertisement "$1" | apply; }
reset_advertisement() { advertise "$ADVERTISEMENT"; }
reset_service() { print_service | kubectl replace --validate=false -f -; }

patch_service() {
    undo reset_service
    kubectl patch service "$NAME" --type=merge -p "$1"
}

set_target_port() { patch_service "spec: {ports: [{port: 80, protocol: $PROTOCOL, targetPort: $1}]}"; }

# apply_peer FIELDS [ANNOTATIONS]
apply_peer() { NAME=shared print_object BGPPeer router "myASN: 64512, peerAddress: 10.89.0.1, $1" "${2:-}" | apply; }
readonly PEER='peerASN: 64500, dualStackAddressFamily: true'

# change_peer FIELDS [ANNOTATIONS]
change_peer() {
    undo "apply_peer '$PEER'"
    apply_peer "$@"
}

drain() {
    undo "clarion undrain $1"
    clarion drain "$1"
}

# taint NODE TAINT
taint() {
    undo "kubectl taint node $1 $2-"
    kubectl taint node "$1" "$2"
}

# ---- A slow API server

# disturb_writes ARGUMENT...: passes every write to slow-webhook, which gets the arguments.
disturb_writes() {
    : >"$STATE/log/$NAME.log"
    background nsenter --net=/run/netns/kl-cp python3 -u tests/system/e2e/Faults/slow-webhook "$@"
    undo kubectl delete validatingwebhookconfiguration slow-webhook --ignore-not-found
    apply <<EOF
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: slow-webhook}
webhooks:
  - name: slow.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 30
    clientConfig: {url: "https://127.0.0.1:18443/", caBundle: $(base64 --wrap=0 "$STATE/pki/ca.crt")}
    rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE, DELETE], resources: ["*/*"]}]
EOF
    # The kubelets renew their Leases every few seconds.
    retry grep -q '^ignored ' "$STATE/log/$NAME.log"
}

# delay_writes SECONDS [EXEMPT_RESOURCE]
delay_writes() { disturb_writes delay "$@"; }

throttle_writes() { disturb_writes throttle; }

# The API server receives nothing more from a client in the set, so it applies the write. The client gets a reset.
lose_responses() {
    on cp nft 'table ip lost_responses { set clients { type ipv4_addr . inet_service; }
        chain requests { type filter hook input priority 0
            ip saddr . tcp sport @clients tcp dport 6443 reject with tcp reset; }
        chain responses { type filter hook output priority 0
            ip daddr . tcp dport @clients tcp sport 6443 tcp flags & rst == 0 drop; }; }'
    undo on cp nft delete table ip lost_responses
    disturb_writes lose-response
}

# was_disturbed RESOURCE: the API server ignores a webhook that fails, so a test could otherwise pass without a fault.
was_disturbed() { grep -q "^disturbed $1 " "$STATE/log/$NAME.log"; }

# Waits until a controller would have lost its Lease, if it could not renew it.
outlast_lease() { sleep 15; }

# Waits until the Lease is stale, and verifies that `clarion explain` names the true cause.
expect_explanation_of_slow_writes() {
    local output=$STATE/$NAME.explanation
    retry prints 'Lease was last renewed' clarion warnings -o json
    clarion explain "$NAME" >"$output" || true
    cat "$output" >&2
    grep -qE 'the API server takes [0-9]+s for a write' "$output" && ! grep clock "$output"
}

# ---- Hosts

# set_sysctl HOST NAME VALUE
set_sysctl() {
    undo "on $1 sysctl -qw $2=$(on "$1" sysctl -n "$2")"
    on "$1" sysctl -qw "$2=$3"
}

# add HOST OBJECT ARGUMENT...: runs `ip OBJECT add`, for example for a route or an address.
add() {
    on "$1" ip "$2" add "${@:3}"
    undo "on $1 ip $2 delete ${*:3}"
}

# add_service_ips HOST: configures the IPs of the Service on the host.
add_service_ips() {
    add "$1" address "$IP4/32" dev eth0
    [ -n "$IP6" ] || return 0
    # Without its own label, the address would masquerade other connections, and its removal would break them.
    add "$1" addrlabel prefix "$IP6/128" label 99
    add "$1" address "$IP6/128" dev eth0 nodad
}

# add_chain HOST FAMILY HOOK RULES: the hook includes the priority.
add_chain() {
    local table="$2 fault_${N}_$RANDOM"
    on "$1" nft "table $table { chain fault { type filter hook $3; $4; }; }"
    undo "on $1 nft delete table $table"
}

# filter_input HOST RULES
filter_input() { add_chain "$1" inet 'input priority -140' "iifname lo accept; $2"; }

# filter_service HOST IPV4_RULE [IPV6_RULE]: applies a rule to the forwarded packets of the Service's connections.
filter_service() {
    add_chain "$1" inet 'forward priority -10' \
        "ct original ip daddr $IP4 $2; ct original ip6 daddr ${IP6:-::} ${3:-$2}"
}

# block_api_access NODE: affects only the speaker, which uses the API server's cluster IP unlike the kubelet.
# Both directions are blocked, because an open watch would still deliver events without their acknowledgment.
block_api_access() {
    local hook
    for hook in input output; do add_chain "$1" inet "$hook priority 0" 'ct original ip daddr 10.96.0.1 drop'; done
}

# filter_port NODE RULES: filters the frames that the switch sends to the node.
filter_port() { add_chain lan netdev "egress device kl-$1 priority 0" "$2"; }

readonly DROP_LARGE='meta length > 1300 drop'

# drop_large_replies NODE: makes the switch drop the node's full-size HTTP and ICMP packets, like a port with a lower
# MTU. Other protocols are exempt, so that the kubelet and the speaker still reach the API server.
drop_large_replies() {
    add_chain lan netdev "ingress device kl-$1 priority 0" \
        "tcp sport 80 $DROP_LARGE; meta l4proto { icmp, ipv6-icmp } $DROP_LARGE"
}

# Removes the Service's IPs from the client's neighbor table.
forget_neighbors() {
    local address
    for address in $IP4 $IP6; do on "$CLIENT" ip neighbor flush to "$address"; done
}

is_unannounced() { ! on "$CLIENT" arping -q -b -f -c 2 -w 2 -I eth0 "$IP4"; }

# Without this function, the client could keep using the MAC address of the previous owner.
wait_until_unannounced() {
    retry is_unannounced
    forget_neighbors
}

# pin_neighbors HOST: makes the client send the Service's traffic to this host, as if its ARP reply had won.
pin_neighbors() {
    local address mac
    mac=$(on "$1" ip -brief link show eth0 | awk '{ print $3 }')
    for address in $IP4 $IP6; do
        on "$CLIENT" ip neighbor replace "$address" lladdr "$mac" dev eth0 nud permanent
        undo "on $CLIENT ip neighbor flush to $address nud all"
    done
}

# unplug PORT: takes a switch port down, so that the host's interface loses its carrier.
unplug() {
    undo "on lan ip link set $1 up"
    on lan ip link set "$1" down
}

# isolate_port PORT BRIDGE: keeps the carrier, but forwards no frames, like a port in the wrong VLAN.
isolate_port() {
    undo "on lan ip link set $1 master $2"
    on lan ip link set "$1" nomaster
}

# find_processes NODE PROGRAM: prints the IDs of the node's processes whose name starts with PROGRAM.
find_processes() {
    ip netns pids "kl-$1" | xargs ps -o pid=,comm= -p | awk -v name="$2" 'index($2, name) == 1 { print $1 }' | xargs
}

# take_port NODE PROTOCOL PORT: kills the node's speaker, and binds the port before its successor can.
take_port() {
    # shellcheck disable=SC2016 # Perl expands the variables.
    background nsenter "--net=/run/netns/kl-$1" perl -MIO::Socket::INET -e '
        my @options = (Proto => $ARGV[0], LocalPort => $ARGV[1], $ARGV[0] eq "tcp" ? (Listen => 1) : ());
        select(undef, undef, undef, 0.02) until $socket = IO::Socket::INET->new(@options);
        sleep' "$2" "$3"
    # shellcheck disable=SC2046 # Each process ID is one argument.
    kill -KILL $(find_processes "$1" clarion)
}

# lose_addresses NODE SECONDS: removes the node's addresses and routes for some time, as after a lost DHCP lease.
lose_addresses() {
    local routes
    routes=$({ on "$1" ip -4 route; on "$1" ip -6 route; } | sed -n '/ via /s/^/route replace /p')
    on "$1" ip address flush dev eth0 scope global
    sleep "$2"
    on "$1" ip address add "10.89.0.1${1#n}/24" dev eth0
    on "$1" ip address add "fd89::1${1#n}/64" dev eth0 nodad
    on "$1" ip -batch - <<<"$routes"
}

# freeze NODE PROGRAM: stops the node's process with SIGSTOP.
freeze() {
    local pids
    pids=$(find_processes "$1" "$2")
    undo "kill -CONT $pids 2>/dev/null || true"
    # shellcheck disable=SC2086 # Each process ID is one argument.
    kill -STOP $pids
}

# connect HOST INTERFACE BRIDGE PORT [IPV4 IPV6]
connect() {
    on lan ip link add "$4" master "$3" up type veth peer name "$2" netns "kl-$1"
    on "$1" ip link set "$2" up
    [ $# = 4 ] || on "$1" ip address add "$5/24" dev "$2"
    [ $# = 4 ] || on "$1" ip address add "$6/64" dev "$2" nodad
}

# join_dmz NODE...: connects eth1 of the nodes to the second LAN. The switch ports are named dmz-NODE.
join_dmz() {
    local node
    for node in "$@"; do
        connect "$node" eth1 br1 "dmz-$node" "192.0.2.1${node#n}" "fd92::1${node#n}"
        undo "on lan ip link delete dmz-$node"
    done
}

# Another node can take the IP before it has learned of the node's new interface. It hands the IP over 30 s later.
wait_for_owner() {
    retry prints "^$1\$" \
        system get servicel2status -l "metallb.io/service-name=$NAME" -o 'jsonpath={.items[*].status.node}'
}

# A speaker notices only the loss of beacons that it has received. They are sent every 2 s, and no status shows them.
wait_for_beacons() { sleep 7; }

# ---- The router

vty() {
    local line options=()
    for line in "$@"; do options+=(-c "$line"); done
    on router vtysh -N kl-router "${options[@]}"
}

configure_bgp() { vty configure 'router bgp 64500' "$@"; }

# has_next_hops COUNT: succeeds if the router has this many next hops for each IP of the Service.
has_next_hops() {
    [ "$(on router ip -4 route show "$IP4" | grep -c via)" = "$1" ] &&
        { [ -z "$IP6" ] || [ "$(on router ip -6 route show "$IP6" | grep -c via)" = "$1" ]; }
}

# Makes the router reject the host routes of the Service.
reject_routes() {
    local ipv4="ip prefix-list NODES seq $N deny $IP4/32" ipv6="ipv6 prefix-list NODES seq $N deny $IP6/128"
    undo "vty configure 'no $ipv4' 'no $ipv6' end 'clear bgp * soft in'"
    vty configure "$ipv4" "$ipv6" end 'clear bgp * soft in'
}

# Starts BIRD on n1, with a session to the router from the node's IP, as Calico does.
start_other_bgp_daemon() {
    cat >"$STATE/bird.conf" <<EOF
router id 10.89.0.11;
protocol device {}
protocol bgp {
    local 10.89.0.11 as 64512; neighbor 10.89.0.1 as 64500; connect delay time 1; connect retry time 2;
    graceful restart off;
    ipv4 { import none; export none; };
}
EOF
    background nsenter --net=/run/netns/kl-n1 bird -f -c "$STATE/bird.conf" -s "$STATE/bird.ctl"
    retry prints Established birdc -s "$STATE/bird.ctl" show protocols
}
