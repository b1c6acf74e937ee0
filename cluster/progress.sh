# shellcheck shell=bash
# The progress line of a build. Sourced by lib.sh.
#
# SwiftPM counts files, but hundreds of C files compile quickly and the last few Swift modules take minutes. This line
# compares the build's CPU time with the expected total instead. The cost of a rebuild is unknown, so for rebuilds it
# shows only the elapsed time.

# CPU seconds (user + system) of a clean release build on a Xeon at 2 GHz. On faster cores the build ends before 100 %.
# shellcheck disable=SC2034  # read by lib.sh
FIRST_BUILD_CPU_SECONDS=1600

# Seconds between progress lines when the output is not a terminal.
PROGRESS_LOG_SECONDS=30
# The time left assumes the CPU use of the last minute, since the number of busy cores changes during a build.
PROGRESS_WINDOW_SECONDS=60
# Below this percentage the build is mostly downloading, and its CPU use predicts nothing.
PROGRESS_ESTIMATE_PERCENT=5

# Prints the CPU seconds used by a process and its descendants, including finished ones. Usage: cpu_seconds PID
cpu_seconds() {
    # Processes may exit during the scan. Fields are counted after the command name, which may contain spaces.
    { cat /proc/[0-9]*/stat 2>/dev/null || true; } | awk -v root="$1" -v hertz="$(getconf CLK_TCK)" '
        function total(pid,    sum, list, count) {
            sum = ticks[pid]
            for (count = split(children[pid], list); count > 0; count--) sum += total(list[count])
            return sum
        }
        { pid = $1; sub(/.*\) /, ""); children[$2] = children[$2] " " pid; ticks[pid] = $12 + $13 + $14 + $15 }
        END { printf "%d\n", total(root) / hertz }'
}

# Formats the progress. All arguments are seconds: the build has USED of EXPECTED CPU seconds (0 if unknown), and RECENT
# of them within the last WINDOW. Usage: progress_text ELAPSED USED EXPECTED RECENT WINDOW
progress_text() {
    local elapsed=$1 used=$2 expected=$3 recent=$4 window=$5
    printf '%d:%02d' $((elapsed / 60)) $((elapsed % 60))
    ((expected > 0)) || return 0
    if ((used >= expected)); then
        printf ', longer than expected'
        return 0
    fi
    printf ', %d %%' $((100 * used / expected))
    if ((recent > 0 && 100 * used >= PROGRESS_ESTIMATE_PERCENT * expected)); then
        printf ', about %d min left' $(((expected - used) * window / recent / 60 + 1))
    fi
}

# Reads the output of the build that runs under PID, and shows its progress even while the compiler prints nothing.
# Usage: show_progress PID EXPECTED-CPU-SECONDS
show_progress() {
    local pid=$1 expected=$2 begin=$SECONDS every=$PROGRESS_LOG_SECONDS clear='' format='  %s\n'
    local part line='' step='' now shown=0 used=0 sample times=(0) totals=(0)
    # A line that wraps could not be overwritten, so it is cut to fit 80 columns.
    if [[ -t 1 ]]; then every=1 clear=$'\r\033[K' format='\r\033[K  %.77s'; fi
    while :; do
        if IFS= read -r -t 1 part; then
            line+=$part
            if [[ $line =~ ^\[[0-9]+/[0-9]+\]\ (.*) ]]; then
                step=${BASH_REMATCH[1]}
            elif [[ $line =~ ^(Building|Build\ .*complete|Fetching|Computing|Another\ instance) ]]; then
                printf '%s  %s\n' "$clear" "$line"
            fi
            line=
        elif (($? > 128)); then
            # The read timed out, possibly in the middle of a line.
            line+=$part
        else
            break
        fi
        now=$((SECONDS - begin))
        ((now >= shown + every)) || continue
        shown=$now
        # A scan can miss a process that is just exiting. The percentage must not fall because of that.
        if ((expected > 0)) && sample=$(cpu_seconds "$pid") && ((sample > used)); then used=$sample; fi
        times+=("$now") totals+=("$used")
        while ((now - times[1] >= PROGRESS_WINDOW_SECONDS)); do times=("${times[@]:1}") totals=("${totals[@]:1}"); done
        # shellcheck disable=SC2059  # the format is one of the two constants above
        printf "$format" "$(progress_text "$now" "$used" "$expected" $((used - totals[0])) $((now - times[0])))  $step"
    done
    printf '%s' "$clear"
}
