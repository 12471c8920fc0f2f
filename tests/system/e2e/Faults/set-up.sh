# shellcheck shell=bash
# Prepares the cluster for the fault matrix. It runs once, after functions.sh.

# Adds the second LAN (192.0.2.0/24, fd92::/64) with the client "dmz", and the host "stranger" on the nodes' LAN.
create_hosts() {
    local host
    on lan ip link add br1 up type bridge forward_delay 0
    for host in dmz stranger; do
        ip netns add "kl-$host"
        on "$host" ip link set lo up
    done
    connect dmz eth0 br1 kl-dmz 192.0.2.100 fd92::100
    connect stranger eth0 br0 kl-stranger 10.89.0.99 fd89::99
    # Otherwise a retransmitted SYN could take another ECMP path, which would hide a broken one.
    on far sysctl -qwe net.core.txrehash=0
    # Concurrent checks would otherwise use up each other's ICMP errors.
    for host in router n1 n2 n3; do
        on "$host" sysctl -qw net.ipv4.icmp_ratemask=0 net.ipv6.icmp.ratelimit=0
    done
    on router sysctl -qw net.ipv4.conf.{all,eth0}.send_redirects=0 net.ipv4.conf.{all,eth0}.rp_filter=0
}

# Gives each client a dedicated link to the API server, so that the CLI works during every fault.
connect_clients_to_api_server() {
    local host index=0
    for host in client far dmz; do
        index=$((index + 1))
        on cp ip link add "api-$host" up type veth peer name api netns "kl-$host"
        on cp ip route add "172.31.254.$index" dev "api-$host"
        on "$host" ip link set api up
        on "$host" ip address add "172.31.254.$index" peer 172.31.255.2 dev api
    done
}

# print_pod NODE PROTOCOL IMAGE LABELS
print_pod() {
    cat <<EOF
---
apiVersion: v1
kind: Pod
metadata: {name: ${2,,}-$1, namespace: default, labels: {protocol: $2, $1: "true", all: "true", $4}}
spec:
  nodeName: $1
  tolerations: [{operator: Exists}]
  containers: [{name: server, image: $3, imagePullPolicy: IfNotPresent, resources: {requests: {cpu: 100m}}}]
EOF
}

create_hosts
connect_clients_to_api_server

# The controller runs on n3, because the faults stop only n1 and n2.
kubectl cordon n1 n2
kubectl apply -f deploy/manifests/namespace.yaml
kubectl apply -k deploy/stable-flows
{
    print_pod n1 TCP "$WEB_IMAGE" 'n1-n2: "true"'
    print_pod n2 TCP "$WEB_IMAGE" 'n1-n2: "true"'
    print_pod n3 TCP "$WEB_IMAGE" ''
    print_pod n1 UDP "$ECHO_IMAGE" 'n1-n2: "true"'
    print_pod n2 UDP "$ECHO_IMAGE" 'n1-n2: "true"'
} | apply
system rollout status deploy/controller --timeout=150s
system rollout status ds/speaker --timeout=150s
kubectl uncordon n1 n2
kubectl wait --for=condition=Ready pods --all --timeout=150s
retry apply_peer "$PEER"
