# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# Builds the Service, the hosts and the networks of a scenario. The variables are those of the fault matrix's
# functions.sh. A scenario changes them before it calls create_service.

# The default is a dual-stack layer 2 Service on the nodes' LAN.
use_defaults() {
    NAME=scenario-$N CLIENT=client PROTOCOL=TCP ENDPOINTS=n3 SPEC='' ANNOTATIONS=''
    ADVERTISEMENT_KIND=L2Advertisement ADVERTISEMENT='' ACKNOWLEDGE=''
    use_range 10.89.0 fd89

    # The scenario's own host on the nodes' LAN, its second LAN, and its prefixes outside all LANs.
    HOST=host$N HOST_IP4=10.89.0.$((N / 2 - 30)) HOST_IP6=fd89::$((N / 2 - 30))
    LAN=lan$N LAN4=172.20.$N LAN6=fd20:$N
    ROUTED4=198.18.$N ROUTED6=fd18:$N
}

# ---- The Service

# use_range IPV4_PREFIX [IPV6_PREFIX]: gives the pool two addresses per family, of which the Service gets the first.
use_range() {
    IP4=$1.$N IP6=${2:+$2::$N} NEXT_IP4=$1.$((N + 1)) NEXT_IP6=${2:+$2::$((N + 1))}
    # shellcheck disable=SC2016 # The single quotes are part of the YAML, and the variables in them are expanded.
    POOL="$IP4-$NEXT_IP4${2:+, '$IP6-$NEXT_IP6'}"
}

# shellcheck disable=SC2016 # The single quotes are part of the YAML, and the variables in them are expanded.
name_ips_individually() { POOL="$IP4/32${IP6:+, '$IP6/128'}"; }
request_ips() { ANNOTATIONS="metallb.io/loadBalancerIPs: '$IP4${IP6:+,$IP6}'"; }
annotate_pool() { system annotate --overwrite ipaddresspool "$NAME" "clarion-lb.dev/$1"; }

# use_local_endpoint NODE: only this node can then serve the client.
use_local_endpoint() { SPEC='externalTrafficPolicy: Local' ENDPOINTS=$1; }

# create_object KIND NAME SPEC
create_object() {
    undo "system delete $1 $2 --ignore-not-found --wait=false"
    print_object "$@" | apply
}

# create_second_service [SED_SCRIPT]: creates a copy of the Service that uses the same pool.
create_second_service() {
    undo "kubectl delete service $NAME-second --ignore-not-found --wait=false"
    print_service | sed "s/name: $NAME/&-second/; ${1:-}" | apply
}

# Creates a Service that n1 announces, and that can fail over to every other node.
create_service_on_n1() {
    ADVERTISEMENT=$(only n1) create_service
    expect_connection
    advertise "$PREFER_N1"
    expect_stable_connection
    retry is_announced_by n1
}

# ---- Hosts and LANs

# add_host NAME BRIDGE IPV4 IPV6
add_host() {
    ip netns add "kl-$1"
    undo "ip netns delete kl-$1"
    on "$1" ip link set lo up
    connect "$1" eth0 "$2" "kl-$1" "$3" "$4"
    undo "on lan ip link delete kl-$1"
    # A node redirects packets that arrive before kube-proxy's rules. Like a real router, the host must ignore that.
    on "$1" sysctl -qw net.ipv4.conf.{all,eth0}.accept_redirects=0
}

add_lan_host() { add_host "$HOST" br0 "$HOST_IP4" "$HOST_IP6"; }

# Creates the second LAN with the host peer$N.
add_second_lan() {
    on lan ip link add "$LAN" up type bridge forward_delay 0
    undo "on lan ip link delete $LAN"
    add_host "peer$N" "$LAN" "$LAN4.100" "$LAN6::100"
}

# Creates the second LAN, and moves the pool and the client to it.
use_second_lan() {
    add_second_lan
    use_range "$LAN4" "$LAN6"
    CLIENT=peer$N
}

# plug_in HOST [IPV4 IPV6]: connects the interface $LAN of a host to the port $LAN-HOST of the second LAN.
plug_in() {
    connect "$1" "$LAN" "$LAN" "$LAN-$1" "${@:2}"
    undo "on lan ip link delete $LAN-$1"
    on "$1" sysctl -qw "net.ipv4.conf.$LAN."{rp_filter,accept_redirects}=0
}

# join_second_lan NODE...
join_second_lan() {
    local node
    for node in "$@"; do plug_in "$node" "$LAN4.1${node#n}" "$LAN6::1${node#n}"; done
    for node in "$@"; do wait_for_interface "$node" "$LAN"; done
}

# wait_for_interface NODE INTERFACE: MetalLB looks for new interfaces every 10 s, and announces on them only the IPv6
# addresses that are assigned afterwards.
wait_for_interface() {
    wait_for_report "$1" "$2"
    is_clarion || retry grep -rqE "\"$2\".*created NDP responder" "$STATE/node/$1/disk/var/log/pods"
}

# wait_for_report NODE TEXT: waits until Clarion knows a fact about the node, so that a check can act on it.
wait_for_report() { on_clarion retry prints "$2" system get speakerreport "$1" -o json; }

# Makes the router forward the Service's IPs to n1, as a hosting provider does with floating IPs.
route_ips_to_n1() {
    use_range "$ROUTED4" "$ROUTED6"
    CLIENT=far
    add router route "$ROUTED4.0/24" via 10.89.0.11
    add router route "$ROUTED6::/64" via fd89::11
}

get_mac() { on "$1" ip -brief link show "${2:-eth0}" | awk '{ print $3 }'; }

# ---- BGP

# Makes the scenario's host the router and the client. MetalLB's native mode advertises only IPv4.
use_bgp() {
    add_lan_host
    use_range "$ROUTED4"
    CLIENT=$HOST ADVERTISEMENT_KIND=BGPAdvertisement ADVERTISEMENT="peers: [$NAME]"
    ROUTER_ASN=64500 NEIGHBORS='10.89.0.11 10.89.0.12 10.89.0.13' IMPORT=all
}

# run_bird HOST: reads the configuration from the standard input.
run_bird() {
    local path=$STATE/$NAME-$1
    cat >"$path.conf"
    background nsenter "--net=/run/netns/kl-$1" bird -f -c "$path.conf" -s "$path.ctl"
    retry test -S "$path.ctl"
}

# control_bird HOST COMMAND...
control_bird() { birdc -s "$STATE/$NAME-$1.ctl" "${@:2}"; }

# start_router [SESSION_OPTIONS]
start_router() {
    local neighbor
    run_bird "$HOST" <<EOF
router id $HOST_IP4;
protocol device { scan time 1; }
protocol direct { ipv4; }
protocol kernel { scan time 1; learn; merge paths; ipv4 { import all; export where source = RTS_BGP; }; }
template bgp nodes {
    local as $ROUTER_ASN; passive; error wait time 0, 0; ${1:-}
    ipv4 { import $IMPORT; export none; };
}
$(for neighbor in $NEIGHBORS; do echo "protocol bgp from nodes { neighbor $neighbor as 64512; }"; done)
EOF
}

# create_peer [FIELDS]
create_peer() { create_object BGPPeer "$NAME" "myASN: 64512, peerASN: $ROUTER_ASN, peerAddress: $HOST_IP4, ${1:-}"; }

# create_bgp_service [PEER_FIELDS [SESSION_OPTIONS]]
create_bgp_service() {
    start_router "${2:-}"
    create_peer "${1:-}"
    create_service
}

count_next_hops() { on "$HOST" ip route show "$IP4" | grep -c via; }
expect_next_hops() { retry prints "^$1\$" count_next_hops; }
