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

    /// The stub of `cluster/package` ends the release, so its word shows that the tests were accepted.
    @Test(
        .enabled(if: getuid() == 0, "cluster/release needs root"), .needs("git"),
        arguments: [
            (record: "HEAD\n16 \"NO TIMESCALEDB HERE\"", flag: "--tested", tests: false, packs: false),
            (record: "HEAD\n1 \"no data\"", flag: "--tested", tests: false, packs: true),
            (record: "another commit", flag: "--tested", tests: true, packs: false),
            (record: "HEAD", flag: "", tests: true, packs: false),
        ])
    func aReleaseNeedsTheTestsOnTimescaleDB(record: String, flag: String, tests: Bool, packs: Bool) throws {
        try FakeCluster.use { cluster in
            try cluster.install("cluster/package", "#!/bin/sh\necho packing; exit 1\n")
            try cluster.install(
                "cluster/test",
                "#!/bin/sh\necho testing; (git rev-parse HEAD; echo NO TIMESCALEDB) >.build/test-logs/passed\n")
            let script = """
                git init -q . && echo '*' >.git/info/exclude
                git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m one
                mkdir .build/test-logs && echo "${1/HEAD/$(git rev-parse HEAD)}" >.build/test-logs/passed
                cluster/release $2
                """
            let output = try Tool.run("bash", ["-ec", script, "bash", record, flag], in: cluster.folder).output
            #expect(output.contains("testing") == tests && output.contains("packing") == packs, "\(output)")
            #expect(output.contains("skipped the tests on TimescaleDB") != packs, "\(output)")
        }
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
