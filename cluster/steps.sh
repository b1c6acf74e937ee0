# shellcheck shell=bash
# The steps of cluster/test and their summary. Each step writes to LOGS, so that steps can run side by side.

SUITES=$LOGS/suites
PROGRAM_STEP="build of the program"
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

# Runs a step that all later ones need. If it fails, this shell waits for its other steps and ends.
vital_step() {
    step "$@"
    passed "$1" || { wait && exit; }
}

# Records that a step cannot run here. Usage: skip NAME REASON
skip() {
    printf '%s\t%s\n' "$2" "$1" >>"$LOGS/skipped.tsv"
    say "$(clock) $1: skipped; $2"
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

# Prints each reason for a skip, with the steps and the suites that it has shortened.
skipped() {
    {
        cat "$LOGS/skipped.tsv" 2>/dev/null || true
        { grep -aHE '^➜ .* skipped' "$SUITES"/*.log 2>/dev/null || true; } |
            sed -E 's|^.*/([^/]*)\.log:➜ .* skipped[:.] ?"?(SKIPPED: )?(.*)$|\3\t\1|; s|"\t|\t|; s|^\t|no reason given\t|'
    } | sort -u | awk -F '\t' '$1 != reason { reason = $1; print reason ":" } { print "    " $2 }'
}

# Prints the run's processor time as a multiple of the program's first build, which is alike on fast and slow hosts.
cost() {
    awk -F '\t' -v program="$PROGRAM_STEP" -v unit="$(cat "$(first_build_record)" 2>/dev/null)" '
        { all += $4 }
        $5 == program { built += $4; next }
        $5 ~ /^build of/ { tests += $4 }
        END {
            if (unit < 1) {
                printf "%d processor seconds; this clone has no whole first build of the program to compare with\n", all
                exit
            }
            printf "%d processor seconds, %.2f times the first build of the program (%d):\n", all, all / unit, unit
            printf "%.2f to build the program, %.2f to build the tests, %.2f to set up and run them\n",
                built / unit, tests / unit, (all - built - tests) / unit
        }' "$LOGS/steps.tsv"
}

# Fails if a step did.
summary() {
    say ""
    say "== steps (start, duration and processor time in seconds)"
    sort -t $'\t' -k 2,2n -s "$LOGS/steps.tsv" | awk -F '\t' '{ printf "%-8s %5d %5d %5d  %s\n", $1, $2, $3, $4, $5 }'
    if [[ -s $SUITES/suites.tsv ]]; then
        say "== the slowest suites (duration and processor time in seconds)"
        sort -t $'\t' -k 2,2nr "$SUITES/suites.tsv" |
            awk -F '\t' -v shown="$SLOWEST_SHOWN" 'NR <= shown { printf "%-8s %5d %5d  %s\n", $1, $2, $3, $5 }'
        say "== tests"
        awk -F '\t' '
            $1 == "passed" { passed += $4 - $6; skipped += $6; next }
            { failed += $4; print "FAILED   " $5 }
            END { printf "%d passed, %d skipped, %d in failed suites\n", passed, skipped, failed }' "$SUITES/suites.tsv"
    fi
    say "== skipped"
    skipped
    say "== cost"
    cost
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
