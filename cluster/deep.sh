# shellcheck shell=bash
# The parts of `cluster/test --deep`. A part NAME is a row of this table and a function run_NAME, which uses the
# functions of cluster/test.

DEEP_PARTS="\
accuracy     the detectors on recorded and labelled data
browser      every job on the page, in Chromium
campaigns    a real flock under a seeded schedule of faults
clients      real brokers, machines, proxies, senders and receivers
crashes      one node with full disks, damaged files and stepping clocks
databases    TimescaleDB, poolers, Redis clusters, backups and Grafana's queries
flocks       nodes that join, leave, freeze and lose their network
interfaces   generated requests to every route; planted faults in the deployment files
loads        large fleets on the page, over Modbus and during changes of the flock; an import on a busy machine
outages      a flock that loses PostgreSQL, Redis or a disk
plant        alarms, commands and people, on running nodes
sanitizers   the fuzzers, with AddressSanitizer
seeds        the seeded suites of the quick run, with all their seeds and inputs
upgrades     a rolling upgrade from the previous release, and the way back
worlds       the simulations' rare seeds and planted faults"

NAMESPACE_PACKAGES=(iproute2 iptables)
# Generated requests per route; this many take about three minutes in all.
API_EXAMPLES=25
API_KEY=starling_of-the-node-that-is-asked-all-that-it-documents

deep_parts() { cut -d ' ' -f 1 <<<"$DEEP_PARTS"; }

# Builds the program and a part's bundle. Usage: prepare PART TARGET[,TARGET…] [PACKAGE…]
prepare() {
    set_up "${@:3}"
    build_program
    vital_step "build of the tests" build_bundle "$1" "$2"
}

# Usage: program_part PART TARGET[,TARGET…] [PACKAGE…]
program_part() {
    prepare "$@"
    test_program "$1"
}

run_accuracy() { program_part accuracy AccuracyTests,RecordingsTests; }
run_browser() { program_part browser BrowserTests,PageTests; }
run_campaigns() { program_part campaigns CampaignsTests,CClockStep,starling-campaign "${NAMESPACE_PACKAGES[@]}"; }
run_crashes() { program_part crashes CrashesTests,CClockStep; }
run_flocks() { program_part flocks FlocksTests dnsmasq-base "${NAMESPACE_PACKAGES[@]}"; }
run_outages() { program_part outages OutagesTests pgbouncer "${NAMESPACE_PACKAGES[@]}"; }
# One of its tests starts the program of 0.3, which links libmodbus.
run_plant() { program_part plant PlantTests libmodbus5; }
# The benchmarks have no tests of their own, but must compile.
run_loads() { program_part loads LoadsTests,starling-bench wrk; }

run_clients() {
    prepare clients ClientsTests mbpoll socat influxdb-client prometheus-alertmanager "${NAMESPACE_PACKAGES[@]}"
    test_program clients &
    check influx influxdb-client
    check metrics prometheus
    check receivers "prometheus-alertmanager openssl"
}

run_databases() {
    prepare databases DatabasesTests pgbouncer
    step "tests of the databases" suites databases --jobs "$DRIVER_SUITES"
    check grafana postgresql
    check backup postgresql
}

run_interfaces() {
    set_up
    build_program
    STARLING_API_KEY=$API_KEY check api "" --examples "$API_EXAMPLES" "--node-flag=--api-keys=$API_KEY" &
    check manifests "nginx-light prometheus" --all --self-check
}

run_sanitizers() {
    set_up
    vital_step "build of the fuzzers" cluster/fuzz --build
    step "fuzzers" cluster/fuzz --no-build
}

run_seeds() {
    prepare units "$(unit_targets)"
    STARLING_DEEP=1 test_units --tag seeded
}

run_upgrades() {
    # The program of 0.3 links libmodbus.
    prepare upgrades UpgradesTests libmodbus5
    if [[ -z ${STARLING_FORMER_BINARY:-} && -n ${STARLING_RELEASED:-} ]]; then
        export STARLING_FORMER_BINARY=$ROOT/.build/released/starling
        vital_step "the previous release" unpack_released
    fi
    test_program upgrades
}

run_worlds() {
    set_up
    vital_step "build of the tests" build_bundle worlds WorldsTests
    step "simulations" suites worlds --jobs "$(nproc)"
}

# Unpacks the program of the newest release into STARLING_FORMER_BINARY.
unpack_released() {
    local archive folder=${STARLING_FORMER_BINARY%/*} without="STARLING_RELEASED= goes on without it"
    archive=$(printf '%s\n' "$STARLING_RELEASED"/*-starling.xz | sort -V | tail -n 1)
    [[ -e $archive ]] || die "no program (*-starling.xz) in $STARLING_RELEASED; $without"
    rm -rf "$folder"
    mkdir -p "$folder"
    # The archive has no dashboard, and a program does not start without one.
    ln -s "$BUILT/starling_HTTPAPI.resources" "$folder/"
    xz -dc "$archive" >"$STARLING_FORMER_BINARY"
    chmod +x "$STARLING_FORMER_BINARY"
    # The program is linked with the libraries of the distribution that built it.
    "$STARLING_FORMER_BINARY" --version >/dev/null ||
        die "the program in $archive does not run here. Test on the distribution that built it; $without"
}
