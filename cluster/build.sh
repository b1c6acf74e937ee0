# shellcheck shell=bash
# Swift and the builds. Sourced by lib.sh.

# Backtraces name functions without debug information too.
COMMON_FLAGS=(-c release -debug-info-format none -Xcxx "--config=$ROOT/Sources/C/Prelude/clang.cfg")
# SwiftPM compiles everything again when a flag changes, so all builds from source use these.
RELEASE_FLAGS=("${COMMON_FLAGS[@]}" -Xswiftc -driver-use-frontend-path -Xswiftc "$ROOT/cluster/tools/swift-frontend")
# Which of Starling's targets get the optimiser: those that `readings` pass through, or `all`. A node would warn of
# the variable, so only builds see it.
OPTIMISED=${STARLING_OPTIMISE:-readings}
unset STARLING_OPTIMISE
# Packages and the image run on machines without Swift. This flag also changes how Swift compiles, so that build has a
# folder of its own. Linker flags alone would not do: they leave out the time zones, without an error.
STATIC_FLAGS=(--static-swift-stdlib)
STATIC_BUILD=$ROOT/.build/static
# The compilers need 6 to 11 % less time with this allocator, so a build uses it if it is there.
COMPILER_MALLOC=libtcmalloc_minimal.so.4
# shellcheck disable=SC2034  # read by up and test
COMPILER_MALLOC_PACKAGE=libtcmalloc-minimal4

ensure_swift() {
    command -v swift >/dev/null ||
        die "no 'swift' in PATH. Install Swift 6.3 or newer (https://www.swift.org/install/linux), then run this again"
    local version
    version=$(swift --version 2>&1) ||
        die "'swift' does not run. Install what it needs (https://www.swift.org/install/linux). It says: $version"
    version=$(sed -nE 's/.*Swift version ([0-9]+)\.([0-9]+).*/\1 \2/p' <<<"$version" | head -n 1)
    read -r major minor <<<"${version:-0 0}"
    ((major > 6 || (major == 6 && minor >= 3))) ||
        die "Swift ${major}.${minor} in PATH is too old; 6.3 or newer is needed (https://www.swift.org/install/linux)"
}

# Usage: swift_build SWIFT-BUILD-ARGUMENTS…
swift_build() {
    local libraries
    # Swift would look for its own libraries beside the script that stands in for the compiler.
    if [[ $* == *-driver-use-frontend-path* ]] && libraries=$(swiftc -print-target-info 2>/dev/null); then
        libraries=$(sed -nE 's/.*"runtimeResourcePath": "(.*)".*/\1/p' <<<"$libraries")
        set -- "$@" -Xswiftc -resource-dir -Xswiftc "$libraries"
    fi
    STARLING_OPTIMISE=$OPTIMISED swift build "$@"
}

# Runs `swift build`, shows its progress and writes its full output to LOG.
# Usage: [EXPECTED_CPU_SECONDS=N] build LOG SWIFT-BUILD-ARGUMENTS…
build() {
    local log=$1
    shift
    check_libraries
    mkdir -p "${log%/*}"
    # The subshell gives the build a process tree of its own, whose CPU time starts at zero.
    if ! (
        pid=$BASHPID
        if [[ $(/sbin/ldconfig -p 2>/dev/null) == *"$COMPILER_MALLOC "* ]]; then export LD_PRELOAD=$COMPILER_MALLOC; fi
        cd "$ROOT" && swift_build "$@" </dev/null 2>&1 | tee "$log" | show_progress "$pid" "${EXPECTED_CPU_SECONDS:-0}"
    ); then
        warn "--- the end of $log"
        grep -E 'error:|fatal' "$log" | sort -u | tail -n 20 >&2 || true
        tail -n 10 "$log" >&2
        die "the build failed; all of its output is in $log"
    fi
}

# The file with the processor seconds of BIN's first build, which is the unit of the tests' cost on this host.
first_build_record() { echo "${BIN%/*}-build.seconds"; }

# Builds the optimised program into BIN. Usage: build_release [SWIFT-BUILD-ARGUMENTS…]
# shellcheck disable=SC2120  # only build_static passes arguments
build_release() {
    local EXPECTED_CPU_SECONDS=0 shell=$BASHPID used cores minutes log=${BIN%/*}-build.log
    # An interrupted first build leaves object files, and continues like a rebuild. The code rules' files do not count.
    if [[ ! -x $BIN && -z $(find "${BIN%/*}/" -name '*.o' -not -path '*Tests.build/*' -print -quit 2>/dev/null) ]]; then
        EXPECTED_CPU_SECONDS=$FIRST_BUILD_CPU_SECONDS
        cores=$(nproc)
        minutes=$((EXPECTED_CPU_SECONDS / cores / 60 + 1))
        say "Building the release. The first time this takes about $minutes minute(s) on $cores core(s); later, seconds."
    else
        say "Building what changed since the last time."
        warn_of_new_headers
    fi
    used=$(cpu_seconds "$shell")
    build "$log" "${RELEASE_FLAGS[@]}" --product starling "$@"
    ((EXPECTED_CPU_SECONDS == 0)) || echo $(($(cpu_seconds "$shell") - used)) >"$(first_build_record)"
    [[ -x $BIN ]] || die "the build did not produce $BIN; its output is in $log"
}

# Builds the program fully optimised and with Swift's libraries inside, and makes it BIN.
build_static() {
    local OPTIMISED=all RELEASE_FLAGS=("${COMMON_FLAGS[@]}")
    BIN=$STATIC_BUILD/release/starling
    build_release "${STATIC_FLAGS[@]}" --scratch-path "$STATIC_BUILD"
}

# Builds the program without the optimiser, as `swift build` and `swift test` do, and makes it BIN.
build_debug() {
    BIN=$ROOT/.build/debug/starling
    say "Building without optimisation."
    build "${BIN%/*}-build.log" --product starling
}

# Installing one Debian package can upgrade others, such as libc6-dev. The compilers then redo all that includes their
# headers. dpkg keeps a file's own modification time, so only its change time shows that it is new.
warn_of_new_headers() {
    local header
    header=$(find /usr/include -type f -cnewer "$BIN" -print -quit 2>/dev/null) || true
    [[ -z $header ]] || say "System headers such as $header are newer than the program. What includes them compiles again."
}
