# shellcheck shell=bash disable=SC2034 # Functions in other files read the variables.
# Routine events that established connections should survive.

# ---- Rollouts of an application

# deploy_application NODE PRESTOP_SECONDS
deploy_application() {
    local labels="{$NAME: 'true', protocol: TCP}" lifecycle=''
    [ "$2" = 0 ] || lifecycle="preStop: {sleep: {seconds: $2}}"
    apply <<EOF
apiVersion: apps/v1
kind: Deployment
metadata: {name: web-$NAME}
spec:
  selector: {matchLabels: $labels}
  template:
    metadata: {labels: $labels}
    spec:
      nodeName: $1
      containers:
        - {name: server, image: $WEB_IMAGE, imagePullPolicy: IfNotPresent, lifecycle: {$lifecycle},
           env: [{name: DRAIN_SECONDS, value: '${DRAIN_SECONDS:-0}'}]}
EOF
    kubectl rollout status "deployment/web-$NAME" --timeout=120s
}

# roll_out PRESTOP_SECONDS CREATE_FUNCTION: moves the Service's only pod from n1 to n3.
roll_out() {
    local old_pod
    undo "kubectl delete pod -l $NAME --force --grace-period=0"
    undo "kubectl delete deployment web-$NAME --cascade=foreground --wait=false"
    deploy_application n1 "$1"
    old_pod=$(kubectl get pod -l "$NAME" -o name)
    ENDPOINTS=$NAME
    "$2"
    expect_connection
    start_client
    deploy_application n3 "$1"
    if [ "$1" != 0 ]; then
        # All connections end with the pod, so they are counted while it still serves.
        sleep 5
        expect_no_broken_connections
    elif [ -n "${DRAIN_SECONDS:-}" ]; then
        sleep 8
        count_broken_connections 'broken while draining'
    fi
    kubectl wait --for=delete "$old_pod" --timeout=60s
    measure_outage
    echo "failed attempts: $(count_failed_attempts)" >&2
    expect_no_problems
}

# Without the preference, the router's hash would decide whether the connections survive the second route.
create_bgp_service_on_n1() {
    use_bgp
    IMPORT='filter { if from = 10.89.0.11 then bgp_local_pref = 200; accept; }'
    create_bgp_service
}

roll_out_with_local_policy() {
    SPEC='externalTrafficPolicy: Local'
    roll_out "$@"
}

# Scenario: concurrent
rollout_with_cluster_policy() { roll_out 20 create_service_on_n1; }

# Scenario: concurrent main
rollout_with_prestop_delay() { roll_out_with_local_policy 20 create_service_on_n1; }

# Scenario: three-nodes
rollout_without_prestop_delay() { roll_out_with_local_policy 0 create_service_on_n1; }

# Scenario: concurrent
bgp_rollout_with_prestop_delay() { roll_out_with_local_policy 20 create_bgp_service_on_n1; }

# Scenario: three-nodes
bgp_rollout_without_prestop_delay() { roll_out_with_local_policy 0 create_bgp_service_on_n1; }

# An intended difference: Clarion breaks the connections of a server that has closed its listener, to accept new ones.
roll_out_server_that_closes_its_listener() {
    DRAIN_SECONDS=25
    roll_out_with_local_policy 0 "$1"
    # The client makes four attempts per second, so keeping the IP would fail about 100.
    on_clarion expect_failures_at_most 20
}

# Scenario: concurrent main
rollout_with_closed_listener() { roll_out_server_that_closes_its_listener create_service_on_n1; }

# Scenario: concurrent
bgp_rollout_with_closed_listener() { roll_out_server_that_closes_its_listener create_bgp_service_on_n1; }

# ---- Pauses and restarts

# pause_owner SECONDS: stops n1's speaker and all of its frames, as a snapshot of a virtual machine does.
pause_owner() {
    create_service_on_n1
    start_client
    undo signal_speaker n1 CONT
    signal_speaker n1 STOP
    # One process changes both port states, so that a busy machine does not prolong the pause.
    { echo 'link set dev kl-n1 state 0'; sleep "$1"; echo 'link set dev kl-n1 state 3'; } | on lan bridge -batch -
    signal_speaker n1 CONT
    measure_outage
    on_clarion expect_no_broken_connections
    expect_no_problems
}

# Scenario: three-nodes
owner_pauses_for_one_second() { pause_owner 1; }

# Scenario: three-nodes two-nodes
owner_pauses_for_two_seconds() { pause_owner 2; }

# The init container takes as long as a slow image pull.
# Scenario: three-nodes
speaker_restarts_slowly() {
    create_service_on_n1
    undo system rollout undo daemonset/speaker '&&' \
        system patch daemonset speaker -p "'spec: {updateStrategy: {type: RollingUpdate}}'"
    system patch daemonset speaker -p "spec: {updateStrategy: {type: OnDelete}, template: {spec: {initContainers: [
        {name: delay, image: $WEB_IMAGE, imagePullPolicy: IfNotPresent, command: [/usr/bin/perl, -e, sleep 20]}]}}}"
    start_client
    replace_speaker n1
    retry has_ready_speakers 3
    measure_outage
    expect_no_problems
}
