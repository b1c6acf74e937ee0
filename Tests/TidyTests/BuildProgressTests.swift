import Foundation
import Testing

/// The progress line of `cluster/progress.sh`, with shell functions in place of the compiler.
@Suite(.timeLimit(.minutes(2))) struct BuildProgressTests {
    /// Runs `script` with the functions of `cluster/lib.sh` and an empty folder as the repository.
    private func shell(_ script: String) throws -> String {
        let library = Repository.root.appending(path: "cluster/lib.sh").path
        let start = #"source "$1"; ROOT=$PWD BIN=$PWD/.build/release/starling PROGRESS_LOG_SECONDS=1; "#
        let result = try Tool.withFolder { try Tool.run("bash", ["-c", start + script, "bash", library], in: $0) }
        #expect(result.status == 0, "\(result.output)")
        return result.output
    }

    @Test(arguments: [
        ("125 250 1000 120 60", "2:05, 25 %, about 7 min left"),
        ("31 250 1000 240 30", "0:31, 25 %, about 2 min left"),
        ("500 999 1000 60 60", "8:20, 99 %, about 1 min left"),
        ("60 10 1000 10 60", "1:00, 1 %"),
        ("300 250 1000 0 60", "5:00, 25 %"),
        ("600 1000 1000 60 60", "10:00, longer than expected"),
        ("7 0 0 0 7", "0:07"),
    ])
    func theEstimateFollowsProcessorTime(seconds: String, text: String) throws {
        #expect(try shell("progress_text \(seconds)") == text)
    }

    @Test func finishedGrandchildrenAreCounted() throws {
        let script = """
            work() { local me=$BASHPID; until (($(cpu_seconds "$me") >= 1 || SECONDS > 60)); do :; done; }
            cpu_seconds $$
            ( (work); cpu_seconds $$ )
            """
        #expect(try shell(script) == "0\n1\n")
    }

    @Test(arguments: [true, false])
    func onlyACleanBuildShowsAPercentage(isClean: Bool) throws {
        let script = """
            \(isClean) || install -D /dev/null .build/release/Core.build/Ring.o
            FIRST_BUILD_CPU_SECONDS=1000
            cpu_seconds() { echo 400; }
            swift() {
                until grep -q Core shown || ((SECONDS > 60)); do echo '[96/100] Compiling Core'; sleep 0.1; done
                install -D /dev/null "$BIN"
            }
            build_release >shown
            cat shown
            """
        let output = try shell(script)
        #expect(output.contains("Compiling Core") && !output.contains("96"), "\(output)")
        #expect(output.contains("40 %") == isClean, "\(output)")
    }
}
