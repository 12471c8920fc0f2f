# shellcheck shell=bash
# Prepares the cluster. The scenarios disturb n1, and n2 is the node that a two-node cluster lacks. The controller and
# the default endpoint therefore run on n3.

readonly WEB_IMAGE=comparison-web

cluster() { tests/rigs/cluster/cluster "$@"; }
is_clarion() { [ "$PRODUCT" = clarion ]; }

# on_clarion COMMAND...: runs an expectation or a step that has no equivalent in MetalLB.
on_clarion() { if is_clarion; then "$@"; fi; }

list_images() { sed -n 's/^ *image: //p' "$1" | sort -u; }
push_clarion_image() { cluster image "$(list_images deploy/manifests/clarion.yaml)" --archive "$CLARION_IMAGE"; }

push_metallb_images() {
    local component root
    for component in controller speaker; do
        root=$STATE/metallb-$component
        install -D "$CLARION_TOOLS/metallb-$component" "$root/$component"
        cluster image "$(list_images "$CLARION_TOOLS/metallb-native.yaml" | grep "/$component:")" \
            --rootfs "$root" --entrypoint "/$component"
    done
}

# MetalLB's controller writes its certificate to a Secret, and reads it from a volume. The kubelet refreshes the volume
# only after a minute, or when the pod changes.
mount_webhook_certificate() {
    retry prints tls.crt system get secret metallb-webhook-cert -o json
    system annotate pods -l component=controller certificate=created
}

# Starts a cluster and installs the product.
start_cluster() {
    cluster up --snooping
    kubectl cordon n1 n2
    if is_clarion; then
        push_clarion_image
        kubectl apply -f deploy/manifests/namespace.yaml -f deploy/manifests/clarion.yaml
    else
        push_metallb_images
        # MetalLB's failover does not depend on readiness. Frequent probes only shorten the waits between scenarios.
        sed -E '/readinessProbe:/,/timeoutSeconds:/ { s/(Seconds): 10$/\1: 1/; s/(timeoutSeconds): 1$/\1: 10/ }' \
            "$CLARION_TOOLS/metallb-native.yaml" | kubectl apply -f -
    fi
    system rollout status deployment/controller --timeout=240s
    is_clarion || mount_webhook_certificate
    kubectl uncordon n1 n2
}

print_web_pod() {
    cat <<EOF
---
apiVersion: v1
kind: Pod
metadata: {name: web-$1, labels: {protocol: TCP, $1: "true", all: "true"}}
spec:
  nodeName: $1
  tolerations: [{operator: Exists}]
  containers: [{name: server, image: $WEB_IMAGE, imagePullPolicy: IfNotPresent, resources: {requests: {cpu: 100m}}}]
EOF
}

# select_speaker_nodes VALUE: restricts the speakers to the nodes on which the label "speaker" has this value.
select_speaker_nodes() {
    system patch daemonset speaker -p "spec: {template: {spec: {nodeSelector: {speaker: $1} } } }"
}

# Starts a web server on each node, and creates the Service that shows whether the cluster works between scenarios.
set_up() {
    local node
    undo kubectl label nodes --all speaker-
    kubectl label nodes --all speaker=enabled
    undo 'select_speaker_nodes null && wait_for_speakers 3'
    select_speaker_nodes enabled

    tests/rigs/testing/Clusters/script-image "$WEB_IMAGE" "$PWD/tests/rigs/testing/Clusters/whoami.pl" "$STATE/web.tar"
    cluster image "$WEB_IMAGE" --archive "$STATE/web.tar"
    undo kubectl delete pod web-n1 web-n2 web-n3 --wait=false
    for node in n1 n2 n3; do print_web_pod "$node"; done | apply
    wait_for_speakers 3
    # MetalLB's webhook starts later than its pod becomes Ready.
    retry create_service
    wait_for_cluster 3
}

use_three_nodes() { wait_for_cluster 3; }

use_two_nodes() {
    kubectl label node n2 speaker-
    wait_for_cluster 2
}

# wait_for_cluster SPEAKER_COUNT
wait_for_cluster() {
    kubectl wait --for=condition=Ready nodes,pods --all --timeout=120s
    wait_for_speakers "$1"
    retry can_connect
}

wait_for_speakers() {
    system rollout status daemonset/speaker --timeout=240s
    retry has_ready_speakers "$1"
}

has_ready_speakers() {
    prints "^(true ?){$1}\$" system get pods -l component=speaker -o 'jsonpath={..containerStatuses[*].ready}'
}

# signal_speaker NODE SIGNAL
signal_speaker() {
    ip netns pids "kl-$1" | xargs ps -o pid=,args= -p | awk '$2 == "/speaker" || $3 == "speaker" { print $1 }' |
        xargs kill "-$2"
}

# replace_speaker NODE: a new pod also resets the kubelet's restart backoff.
replace_speaker() { system delete pod -l component=speaker --field-selector "spec.nodeName=$1"; }

power_off() {
    undo "cluster power-on $1 && replace_speaker $1"
    cluster power-off "$1"
}
