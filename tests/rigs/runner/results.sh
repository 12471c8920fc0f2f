# shellcheck shell=bash disable=SC2154 # ./test assigns the variables.
# The part of ./test that runs steps, records their results and prints the summary. It reads the variables of ./test.
# Each step appends "NAME PASSED FAILED SKIPPED SECONDS" to one file, so that steps can also run in the background.

record() { echo "$*" >>"$results/steps"; }

skip() {
    record "$1" 0 0 1 0
    printf '%s [SKIP]\n%s\n' "$1" "${*:2}" >>"$results/skipped.log"
}

has_failed() { awk '$3 != 0 { found = 1 } END { exit !found }' "$results/steps"; }

may_continue() { [ "$keep_going" = yes ] || ! has_failed; }

# run_step NAME COMMAND...: runs a step that has no tests, and records its duration. A failure counts as a failed test.
run_step() {
    local name=$1 started=$SECONDS status=0
    log "$name"
    "${@:2}" >&2 || status=1
    record "$name" 0 "$status" 0 $((SECONDS - started))
    return "$status"
}

read_count() {
    grep -so '"summary":{[^}]*}' "$2" | sed -n "1s/.*\"$1\":\([0-9]*\).*/\1/p" | grep . || echo 0
}

# show_progress NAME: replaces the lines that xUnit prints for every test with a count, at most every ten seconds.
show_progress() {
    local line finished=0 started=$SECONDS reported=$SECONDS
    while IFS= read -r line || [ -n "$line" ]; do
        case $line in
        *' [STARTING]' | *' [NOT RUN]' | '  Discovering: '* | '  Discovered: '*) ;;
        *' [FINISHED] Time: '*)
            finished=$((finished + 1))
            [ $((SECONDS - reported)) -ge 10 ] || continue
            reported=$SECONDS
            echo "    $1: $finished tests finished in $((SECONDS - started)) s"
            ;;
        *) printf '%s\n' "$line" ;;
        esac
    done
}

# run_tests NAME COMMAND...: runs an xUnit executable and records its results.
run_tests() {
    local name=$1 started=$SECONDS status=0 passed failed skipped output
    local report=$results/$name.json
    local options=(-result-ctrf "$report" -reporter verbose -noLogo -noColor)
    [ -z "$filter" ] || options+=(-method "*$filter*")
    options+=("${version_filters[@]}")
    log "$name"
    exec {output}> >(show_progress "$name" | tee "$results/$name.log")
    "${@:2}" "${options[@]}" </dev/null >&"$output" {output}>&- || status=$?
    exec {output}>&-
    # Wait for the rest of the output. The wait is limited, because a leftover process can keep the pipe open.
    timeout 10 tail --pid=$! --sleep-interval=0.1 --follow /dev/null || true

    passed=$(read_count passed "$report")
    failed=$(read_count failed "$report")
    skipped=$(read_count skipped "$report")
    # A run that crashed, or that found no tests without a filter, fails even though no test failed.
    if [ "$failed" = 0 ]; then
        if [ "$status" != 0 ] || { [ -z "$filter" ] && [ $((passed + skipped)) = 0 ]; }; then failed=1; fi
    fi
    record "$name" "$passed" "$failed" "$skipped" $((SECONDS - started))
}

# run_check NAME COMMAND...: runs a command as one test, which passes if the command succeeds.
run_check() {
    local name=$1 started=$SECONDS output status=0
    [[ ${name,,} == *"${filter,,}"* ]] || return 0
    log "$name"
    output=$("${@:2}" </dev/null 2>&1) || status=1
    if [ "$status" != 0 ]; then printf '%s [FAIL]\n%s\n' "$name" "$output" | tee "$results/$name.log"; fi
    record "$name" $((1 - status)) "$status" 0 $((SECONDS - started))
}

# Prints each reason for skipping, with the first few suites or test classes to which it applies.
print_skipped() {
    { grep -ash -A 1 --no-group-separator '\[SKIP\]$' "$results"/*.log || true; } | awk '{
        # Output of other tests can precede the name on the same line.
        name = match($0, /Clarion\.[^ ]*/) ? substr($0, RSTART, RLENGTH) : $1
        # The name of a test is NAMESPACE.CLASS+NESTED_CLASS.METHOD(ARGUMENTS).
        sub(/\(.*/, "", name)
        sub(/\+.*/, ".", name)
        if (name ~ /^Clarion\./) name = parts[split(name, parts, ".") - 1]
        getline reason
        sub(/^ */, "", reason)
        counts[reason]++
        if (seen[reason, name]++) next
        if (++name_counts[reason] <= 3) names[reason] = names[reason] ", " name
        else if (name_counts[reason] == 4) names[reason] = names[reason] " and others"
    }
    END {
        for (reason in counts) printf "Skipped %d (%s): %s\n", counts[reason], substr(names[reason], 3), reason
    }' | sort
}

# Prints the summary, and fails if a test failed.
summarize() {
    local name passed failed skipped seconds total_passed=0 total_failed=0 total_skipped=0
    echo
    # The failures are repeated here, because the output of later suites hides them.
    grep -ash -m 3 -A 10 '\[FAIL\]$' "$results"/*.log | cut -c 1-240 || true

    while read -r name passed failed skipped seconds; do
        if [[ $name == build* || $name == install ]] && [ "$failed" = 0 ]; then
            printf '  %-26s %36s %5d s\n' "$name" '' "$seconds"
        else
            printf '  %-26s %4d passed %4d failed %4d skipped %5d s\n' "$name" "$passed" "$failed" "$skipped" "$seconds"
        fi
        total_passed=$((total_passed + passed))
        total_failed=$((total_failed + failed))
        total_skipped=$((total_skipped + skipped))
    done <"$results/steps"
    printf '  %-26s %36s %5d s\n' total '' "$SECONDS"
    print_skipped
    [ ${#not_run[@]} = 0 ] || echo "Not run because of the failure: ${not_run[*]}"

    # A step that was killed has recorded no failure.
    if [ ${#not_run[@]} != 0 ] && [ "$total_failed" = 0 ]; then total_failed=1; fi
    if [ -n "$filter" ] && [ $((total_passed + total_failed + total_skipped)) = 0 ]; then
        log "No test name contains \"$filter\". Check the filter and the suites."
        total_failed=1
    fi
    echo "$total_passed passed, $total_failed failed, $total_skipped skipped"
    if [ "$level" = basic ]; then
        echo "Left out: linters, slow tests, and tests that need root or other programs." \
            "Run them with: sudo ./test --full"
    fi
    [ "$total_failed" = 0 ]
}
