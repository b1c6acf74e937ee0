import Foundation
import Testing

/// The scripts' shared functions on machines that are set up differently.
@Suite(.timeLimit(.minutes(2))) struct OtherMachineTests {
    /// Runs the script in an empty folder, as a user with a CDPATH. `stub NAME CODE` replaces a program.
    private func output(of script: String) throws -> String {
        let start = #"""
            export CDPATH=. PATH=$PWD:$PATH
            cd "$1" && source cluster/lib.sh && cd "$OLDPWD" || exit
            stub() { printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod +x "$1"; }

            """#
        return try Tool.withFolder {
            try Tool.run("bash", ["-c", start + script, "bash", Repository.root.path], in: $0)
        }
        .output
    }

    @Test(.needs("dpkg-query")) func onlyPackagesOfThisArchitectureCount() throws {
        let script = #"""
            printf 'Package: %s\nStatus: install ok installed\nArchitecture: %s\nMulti-Arch: %s\nVersion: 1\n\n' \
                both "$(dpkg --print-architecture)" same both m68k same other m68k same any all no >status
            DPKG_ADMINDIR=$PWD missing_packages both other any none
            """#
        #expect(try output(of: script) == "other\nnone\n")
    }

    @Test func aSwiftThatDoesNotRunSaysWhy() throws {
        #expect(try output(of: "stub swift 'echo no libncurses >&2; exit 127'; ensure_swift").contains("no libncurses"))
    }

    @Test func onlyABrokenPythonEnvironmentIsMadeAgain() throws {
        let script = """
            mkdir -p {good,moved}/bin; stub good/bin/pip true; stub moved/bin/pip 'exit 127'; stub python3 'echo "$*"'
            ensure_venv good; ensure_venv moved
            """
        #expect(try output(of: script) == "-m venv --clear moved\n")
    }

    @Test func sourcesWithoutGitHaveNoDescription() throws {
        #expect(try output(of: "ROOT=$PWD; describe_source; echo on") == "on\n")
    }

    @Test func aSkipIsNamedInABinaryLogAndWithoutAReason() throws {
        let script = #"""
            LOGS=$PWD; source "$1/cluster/steps.sh"; mkdir suites
            printf '\0\n➜ Test a() skipped: "install socat"\n➜ Test b() skipped.\n' >suites/T.log
            skipped
            """#
        #expect(try output(of: script) == "install socat:\n    T\nno reason given:\n    T\n")
    }
}
