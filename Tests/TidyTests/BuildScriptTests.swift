import Foundation
import Testing

/// The scripts that build, test and release, with stubs in place of the slow programs.
@Suite(.timeLimit(.minutes(2))) struct BuildScriptTests {
    private static let recordingSwift = """
        #!/bin/bash
        if [[ $1 == --version ]]; then echo 'Swift version 6.3.1 (fake)'; else echo "$*" >>"$FAKE_NODES/../builds"; fi
        """

    @Test func aDebugClusterKeepsItsProgramForLaterNodes() throws {
        try FakeCluster.use(program: FakeCluster.badNode) { cluster in
            try FileManager.default.createDirectory(
                at: cluster.folder.appending(path: ".build/debug"), withIntermediateDirectories: true)
            try cluster.install(".build/debug/starling", FakeCluster.goodNode)
            try cluster.install("bin/swift", Self.recordingSwift)
            let up = try cluster.run("up", "1", "--debug", "--detach", "--devices", "0")
            #expect(up.status == 0, "\(up.output)")
            #expect(try cluster.run("add").status == 0)
            #expect(try cluster.read("builds") == "build --product starling\n")
        }
    }

    /// The stub of `cluster/package` ends the release, so its word shows that the tests were accepted. The record is that
    /// of one deep part, and all other runs have passed.
    @Test(
        .enabled(if: getuid() == 0, "cluster/release needs root"), .needs("git"),
        arguments: [
            (record: "HEAD all\nNO TIMESCALEDB HERE:", flag: "--tested", tests: "", end: "the tests on TimescaleDB"),
            (record: "HEAD all\ninstall pgbouncer:", flag: "--tested", tests: "", end: "for lack of these packages"),
            (record: "HEAD all\nno data:", flag: "--tested", tests: "", end: "packing"),
            (record: "HEAD readings", flag: "--tested", tests: "databases", end: "the tests on TimescaleDB"),
            (record: "another commit", flag: "--tested", tests: "databases", end: "the tests on TimescaleDB"),
            (record: "HEAD all", flag: "", tests: "quick", end: "the tests on TimescaleDB"),
        ])
    func aReleaseNeedsTheTestsOnTimescaleDB(record: String, flag: String, tests: String, end: String) throws {
        try FakeCluster.use { cluster in
            try cluster.install("cluster/package", "#!/bin/sh\necho packing; exit 1\n")
            try cluster.install(
                "cluster/test",
                """
                #!/bin/sh
                echo "testing ${2:-quick}"
                printf '%s all\\nNO TIMESCALEDB' $(git rev-parse HEAD) >.build/test-logs/${2:-quick}/passed
                """)
            let script = """
                git init -q . && echo '*' >.git/info/exclude
                git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m one
                source cluster/deep.sh
                for run in quick $(deep_parts); do
                    mkdir -p .build/test-logs/$run && echo "$(git rev-parse HEAD) all" >.build/test-logs/$run/passed
                done
                echo "${1/HEAD/$(git rev-parse HEAD)}" >.build/test-logs/databases/passed
                cluster/release $2
                """
            let output = try Tool.run("bash", ["-ec", script, "bash", record, flag], in: cluster.folder).output
            #expect(output.contains("testing \(tests)") == !tests.isEmpty, "\(output)")
            #expect(output.contains(end) && output.contains("packing") == (end == "packing"), "\(output)")
        }
    }

    /// A target that no part names would never be compiled or run.
    @Test func everyDeepTargetRunsInAPart() throws {
        let script = #"""
            source cluster/deep.sh
            parts=$(for part in $(deep_parts); do declare -f "run_$part" || exit; done)
            for folder in Tests/Deep/*; do
                grep -qw "${folder##*/}" <<<"$parts" && grep -q "deep(\"${folder##*/}\"" Package.swift || echo "$folder"
            done
            """#
        let result = try Tool.run("bash", ["-ec", script], in: Repository.root)
        #expect(result.status == 0 && result.output.isEmpty, "\(result.output)")
    }

    /// Apt knows all packages but `b`.
    @Test(arguments: [(isRoot: true, left: "b"), (isRoot: false, left: "a b c")])
    func aMissingPackageIsNamedAndEndsNothing(isRoot: Bool, left: String) throws {
        let script = """
            source "$1/cluster/lib.sh"
            as_root() { \(isRoot); }
            missing_packages() { for one; do [[ -e $one ]] || echo "$one"; done; }
            ensure_packages() { [[ $* != *b* ]] || exit 1; touch "$@"; }
            try_packages a b c
            """
        let result = try Tool.withFolder { try Tool.run("bash", ["-c", script, "bash", Repository.root.path], in: $0) }
        #expect(result.status == 0 && result.output == "Going on without: \(left)\n", "\(result.output)")
    }

    @Test func theSummaryNamesWhatWasSkippedAndTheCost() throws {
        let script = #"""
            source "$1/cluster/lib.sh"; LOGS=$PWD BIN=$PWD/release/starling; source "$1/cluster/steps.sh"
            echo 100 >release-build.seconds
            printf 'passed\t0\t0\t%s\t%s\n' 100 "build of the program" 50 "build of the tests" 25 tests >steps.tsv
            mkdir suites && echo '➜ Test a() skipped: "SKIPPED: install socat"' >suites/T.Serial.log
            skip "check lines" "install socat"
            LC_ALL=C summary
            """#
        let output = try Tool.withFolder { try Tool.run("bash", ["-c", script, "bash", Repository.root.path], in: $0) }
            .output
        #expect(output.contains("install socat:\n    T.Serial\n    check lines\n"), "\(output)")
        #expect(output.contains("175 processor seconds, 1.75 times the first build"), "\(output)")
        #expect(output.contains("1.00 to build the program, 0.50 to build the tests, 0.25 to set up"), "\(output)")
    }

    @Test func aFailedStepInTheBackgroundFailsTheRun() throws {
        let script = """
            source "$1/cluster/lib.sh"; LOGS=$PWD; source "$1/cluster/steps.sh"
            gives_up() { echo before; false; echo after; }
            step "first one" gives_up &
            step second true
            wait
            passed second && ! passed "first one" && ! summary
            """
        let result = try Tool.withFolder { try Tool.run("bash", ["-c", script, "bash", Repository.root.path], in: $0) }
        #expect(result.status == 0 && result.output.contains("before") && !result.output.contains("after"))
    }

    /// A stub bundle lists two suites. It exits with 0 even when it runs too few tests, as a wrong filter would make it.
    @Test(
        .needs("python3"),
        arguments: [("--tag=waits", 0), ("--without=waits", 1), ("--tag=unknown", 1)] as [(String, Int32)])
    func suitesAreChosenByTagAndMustRunWhole(option: String, status: Int32) throws {
        try FakeCluster.use { cluster in
            try cluster.install(
                "bin/bundle",
                #"""
                #!/bin/bash
                [[ $3 == --list-tests ]] || { echo 'Test run with 1 test passed'; exit; }
                printf '{"kind":"test","payload":{"kind":"%s","id":"T.%s","_tags":[%s]}}\n' suite Slow '".waits"' \
                    function 'Slow/a()/F:1' '' function 'Busy/a()/F:2' '' function 'Busy/b()/F:3' '' >"${!#}"
                """#)
            let result = try cluster.run("tools/run_suites.py", "bin/bundle", option)
            #expect(result.status == status, "\(result.output)")
            #expect(cluster.exists(".build/test-logs/suites/T.Slow.log") == (status == 0))
        }
    }

    @Test(.needs("python3")) func aSuiteThatNeverEndsFailsByName() throws {
        try FakeCluster.use { cluster in
            try cluster.install(
                "bin/bundle",
                #"""
                #!/bin/bash
                [[ $3 == --list-tests ]] || { trap 'exit 1' QUIT; while :; do read -rt 1 <> <(:); done; }
                echo '{"kind":"test","payload":{"kind":"function","id":"T.Stuck/a()/F:1"}}' >"${!#}"
                """#)
            let result = try cluster.run("tools/run_suites.py", "bin/bundle", "--seconds=1")
            #expect(result.status == 1 && result.output.contains("FAILED: T.Stuck"), "\(result.output)")
            #expect(result.output.contains("timeout: "), "\(result.output)")
        }
    }
}
