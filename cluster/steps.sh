# shellcheck shell=bash
# The steps of cluster/test and their summary. Each step writes to LOGS, so that steps can run side by side.

SUITES=$LOGS/suites
SLOWEST_SHOWN=10
FAILED_LINES_SHOWN=200

# Runs one step and records its result. It succeeds even if the step fails; `passed NAME` tells the result. Do not call
# it behind `if`, `&&` or `||`, which would switch off `set -e` inside the step. Usage: step NAME COMMAND…
step() {
    local name=$1 begin=$SECONDS log=$LOGS/${1// /-}.log TIMEFORMAT='%0U %0S' status result=passed user system
    shift
    say "$(clock) $name"
    set +e
    # In this shell, `time` would also count the background steps that end meanwhile.
    (time logged "$log" "$@") 2>"$log.time"
    status=$?
    set -e
    read -r user system < <(tail -n 1 "$log.time")
    ((status == 0)) || result=FAILED
    printf '%s\t%d\t%d\t%d\t%s\n' "$result" "$begin" $((SECONDS - begin)) $((user + system)) "$name" >>"$LOGS/steps.tsv"
    say "$(clock) $name: $result"
    ((status == 0)) || tail -n "$FAILED_LINES_SHOWN" "$log"
}

# A subshell, so that a step that gives up does not end the others. Usage: logged LOG COMMAND…
logged() (
    set -e
    "${@:2}" >"$1" 2>&1
)

clock() { printf '[%2d:%02d]' $((SECONDS / 60)) $((SECONDS % 60)); }

passed() { awk -F '\t' -v name="$1" '$1 == "passed" && $5 == name { found = 1 } END { exit !found }' "$LOGS/steps.tsv"; }

# Runs a command with only spare processor time. Call it in a subshell, such as a step.
idly() {
    chrt --idle --pid 0 "$BASHPID"
    "$@"
}

# Prints each reason for which tests were skipped, with its count.
skipped() { { grep -hoE '^➜ .* skipped: ".*' "$SUITES"/*.log 2>/dev/null || true; } | sed 's/^.* skipped: //' | sort | uniq -c; }

# Fails if a step did.
summary() {
    say ""
    say "== steps (start, duration and processor time in seconds)"
    sort -t $'\t' -k 2,2n -s "$LOGS/steps.tsv" | awk -F '\t' '{ printf "%-8s %5d %5d %5d  %s\n", $1, $2, $3, $4, $5 }'
    if [[ -s $SUITES/suites.tsv ]]; then
        say "== the slowest suites (duration and processor time in seconds)"
        sort -t $'\t' -k 2,2nr "$SUITES/suites.tsv" |
            awk -F '\t' -v shown="$SLOWEST_SHOWN" 'NR <= shown { printf "%-8s %5d %5d  %s\n", $1, $2, $3, $5 }'
        say "== skipped"
        skipped
        say "== tests"
        awk -F '\t' '
            $1 == "passed" { passed += $4; next }
            { failed += $4; print "FAILED   " $5 }
            END { printf "%d passed, %d failed\n", passed, failed }' "$SUITES/suites.tsv"
    fi
    say "$(clock) The logs are in $LOGS."
    ! grep -q '^FAILED' "$LOGS/steps.tsv"
}

# Usage: end_descendants PID
end_descendants() {
    local child
    for child in $(pgrep -P "$1"); do
        kill -STOP "$child" 2>/dev/null || continue
        end_descendants "$child"
        kill -TERM "$child" 2>/dev/null || true
        kill -CONT "$child" 2>/dev/null || true
    done
}
