# shellcheck shell=bash
# The client, and the expectations that the scenarios share.

# ---- The client

# Succeeds if a new client, which has to resolve the IP first, gets a response from each IP of the Service.
can_connect() {
    local address
    forget_neighbors
    for address in $IP4 ${IP6:+"[$IP6]"}; do
        prints '^Hostname: web-' on "$CLIENT" curl -gs --connect-timeout 3 -m 20 "http://$address:${PORT:-80}" || return
    done
}

cannot_connect() { ! can_connect; }

expect_connection() {
    retry can_connect
    hold_connections
}

# stays_connected SECONDS
stays_connected() {
    local deadline=$((SECONDS + $1))
    while [ "$SECONDS" -le "$deadline" ]; do
        # A busy machine can delay one attempt.
        can_connect || can_connect
        sleep 1
    done
}

# The connection must outlast the 3 s in which Clarion can withdraw a new IP.
expect_stable_connection() {
    expect_connection
    stays_connected 4
}

# expect_working [REASON_CODES]: the usual end of a scenario. See expect_no_problems for the argument.
expect_working() {
    expect_stable_connection
    expect_no_problems "$@"
}

is_announced_by() {
    can_connect && prints "$(get_mac "$@")" on "$CLIENT" ip neighbor show to "$IP4"
}

has_ips() { prints "^$IP4${IP6:+ $IP6}\$" kubectl get service "$NAME" -o 'jsonpath={..ingress[*].ip}'; }

# ---- Established connections

# Opens the connections that a scenario holds from its first success to its end.
hold_connections() {
    [ -z "${HELD_RESULTS:-}" ] || return 0
    HELD_RESULTS=$STATE/$NAME.held
    : >"$HELD_RESULTS"
    # shellcheck disable=SC2086 # An empty IP is not an argument.
    nsenter "--net=/run/netns/kl-$CLIENT" tests/system/comparison/hold-connections \
        "${REQUEST_INTERVAL_SECONDS:-0.25}" "${PORT:-80}" $IP4 $IP6 >"$HELD_RESULTS" &
    HOLDER_PID=$!
    undo "kill -KILL $HOLDER_PID 2>/dev/null || true"
    retry test -s "$HELD_RESULTS"
}

# Closes the connections, and prints how many have broken, which `run` compares between the products.
# An argument selects another measurement.
# shellcheck disable=SC2120 # The scenarios pass the argument.
count_broken_connections() {
    [ -n "${HOLDER_PID:-}" ] || return 0
    kill "$HOLDER_PID"
    wait "$HOLDER_PID"
    HOLDER_PID=''
    BROKEN_COUNT=$(tail -n 1 "$HELD_RESULTS")
    echo "${1:-broken connections}: $BROKEN_COUNT of $(head -n 1 "$HELD_RESULTS")" >&2
}

expect_no_broken_connections() {
    count_broken_connections
    [ "$BROKEN_COUNT" = 0 ]
}

# ---- Outages

# Like can_connect, but without a request. With either product, an IP that moves can break an open connection.
can_complete_handshake() {
    local address
    forget_neighbors
    for address in $IP4 $IP6; do on "$CLIENT" timeout 3 bash -c ": </dev/tcp/$address/80" 2>/dev/null || return; done
}

# Connects repeatedly in the background, and logs the time and the result of each attempt.
start_client() {
    echo "$EPOCHREALTIME start" >"$STATE/$NAME.attempts"
    while sleep 0.25; do
        if can_complete_handshake; then echo "$EPOCHREALTIME ok"; else echo "$EPOCHREALTIME failed"; fi
    done >>"$STATE/$NAME.attempts" &
    CLIENT_PID=$!
    undo "kill $CLIENT_PID 2>/dev/null || true"
}

# Stops the client as soon as eight further attempts in a row have succeeded.
stop_client() {
    echo "$EPOCHREALTIME waiting" >>"$STATE/$NAME.attempts"
    retry prints '^([0-9.]+ ok.?){8}$' tail -n 8 "$STATE/$NAME.attempts"
    kill "$CLIENT_PID"
    expect_connection
}

# Stops the client, and prints the longest time without a connection, which `run` compares between the products.
measure_outage() {
    stop_client
    awk '$2 == "ok" && $1 - previous > longest { longest = $1 - previous }
        $2 == "ok" || $2 == "start" { previous = $1 }
        END { printf "outage: %.1f s\n", longest }' "$STATE/$NAME.attempts" >&2
}

# expect_at_most LIMIT COUNT DESCRIPTION
expect_at_most() {
    echo "$3: $2 (limit: $1)" >&2
    [ "$2" -le "$1" ]
}

count_failed_attempts() { grep -c failed "$STATE/$NAME.attempts"; }
expect_failures_at_most() { expect_at_most "$1" "$(count_failed_attempts)" failures; }

# ---- Clarion's status

# Prints the findings of `clarion warnings` for each affected object, except for the objects of other scenarios.
list_findings() {
    { clarion warnings -o json || true; } | jq --null-input --raw-output --arg name "$NAME" '
        input.warnings[] | . as $row | .object, .finding.affected[]
        | select(.name | startswith($name) or (startswith("scenario-") | not))
        | "\($row.severity) \($row.finding.code) \(.name): \($row.finding.detail) \($row.finding.fix)"
        | select(contains($name) or (test("scenario-[0-9]") | not))'
}

has_finding() { list_findings | grep -E "$1"; }

# lacks_finding PATTERN [REASON_CODES]: ignores the findings with these reason codes.
lacks_finding() {
    local findings
    findings=$(list_findings) && ! grep -vE "^\w+ (${2:-}) " <<<"$findings" | grep -E "$1"
}

# Like `retry`, but with longer pauses, because `clarion warnings` reads the whole cluster.
retry_slowly() { retry pause_after_failure "$@"; }
pause_after_failure() { "$@" || { sleep 1; false; }; }

# expect_finding PATTERN: the pattern applies to "SEVERITY CODE OBJECT: MESSAGE".
expect_finding() { on_clarion retry_slowly has_finding "$1"; }

# expect_no_problems [REASON_CODES]: the argument, such as 'A|B', allows the problems of a protection that is off.
expect_no_problems() { on_clarion retry_slowly lacks_finding '^error ' "$@"; }

# expect_no_notices_after_acknowledging REASON_CODES
expect_no_notices_after_acknowledging() {
    on_clarion annotate_pool "acknowledge=$1"
    on_clarion retry_slowly lacks_finding "$NAME"
}
