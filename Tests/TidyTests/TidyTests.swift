import Foundation
import Testing

/// Checks the sources against the project's coding rules.
@Suite struct TidyTests {
    private let sources: [SourceFile]
    private let tests: [SourceFile]
    private let pureTargets: Set<String>

    /// Read once for all tests.
    private static let files = Result { () throws -> (sources: [SourceFile], tests: [SourceFile]) in
        let below = try Repository.swiftFiles(in: "Tests")
        // The simulation and the two tools are programs, so the rules for sources apply to them.
        let isProgram = { (file: SourceFile) in
            ["Simulation", "starling-bench", "starling-campaign"].contains(file.target)
        }
        return (try Repository.swiftFiles(in: "Sources") + below.filter(isProgram), below.filter { !isProgram($0) })
    }

    init() throws {
        (sources, tests) = try Self.files.get()
        pureTargets = Rules.pureTargets(in: try Repository.read("Package.swift"))
        try #require(sources.count > 20 && tests.count > 10, "the rules must see the sources")
        try #require(
            pureTargets.isSuperset(of: ["Telemetry", "Detection", "Ports", "Core", "Evaluation", "Simulation"]))
    }

    private var all: [SourceFile] { sources + tests }

    @Test func pureTargetsImportPureTargetsAlone() {
        #expect(sources.flatMap { Rules.imports(in: $0, pureTargets: pureTargets) } == [])
    }

    @Test func pureTargetsCallNothingOfTheWorld() {
        let pure = sources.filter { $0.target.map(pureTargets.contains) ?? false }
        #expect(!pure.isEmpty)
        #expect(Rules.bannedInPureTargets.flatMap { call in pure.flatMap(call.find) } == [])
    }

    @Test func nothingEndsTheProcessOverData() {
        #expect(Rules.bannedInSources.flatMap { call in sources.flatMap(call.find) } == [])
    }

    @Test func onlyReadersOfReleasedFormatsParseAReason() {
        let calls = ["Finding(parsing", "AlarmLimit.priority(of", "(sentences:"]
        let files = sources.filter { $0.path.hasPrefix("Sources/") && $0.target != "Telemetry" }
            .filter { file in calls.contains { file.code.contains($0) } }.compactMap {
                $0.path.split(separator: "/").last
            }
        let readers = ["AlertMessage", "AnomalyEpisode", "ForecastReply", "JSONWriter+Latest", "PeerCalls"]
        #expect(files.map(String.init).sorted() == readers.map { "\($0).swift" })
    }

    @Test func testsWaitForConditionsAndNotForTime() {
        #expect(Rules.bannedInTests.flatMap { call in tests.flatMap(call.find) } == [])
    }

    /// The hard limit on file length, which also applies to the exceptions in `longFiles`.
    private static let fileLinesMax = 600

    private static let longFiles = Ratchet(limit: 300, exceptions: [:])

    @Test func filesStaySmall() {
        let sizes = Dictionary(uniqueKeysWithValues: all.map { ($0.path, $0.linesCount) })
        #expect(Self.longFiles.check(sizes) == [])
        #expect(Self.longFiles.exceptions.values.allSatisfy { $0 <= Self.fileLinesMax })
    }

    private static let longFunctions = Ratchet(limit: 70, exceptions: [:])

    @Test func functionsFitOnAScreen() {
        var sizes: [String: Int] = [:]
        for file in all {
            for function in FunctionLengths.all(in: file) {
                let name = "\(file.path) \(function.name)"
                sizes[name] = max(sizes[name] ?? 0, function.linesCount)
            }
        }
        #expect(sizes.count > 200, "the counter must see the functions")
        #expect(Self.longFunctions.check(sizes) == [])
    }

    /// Syntax that `SourceText` misreads would hide the rest of its file from the rules.
    @Test func everyFileIsReadToItsEnd() {
        #expect(all.filter { !$0.hasBalancedBraces }.map(\.path) == [])
    }

    /// Types with all their extensions. To add to a listed type, first move a job out of it into a type of its own.
    private static let longTypes = Ratchet(
        limit: 800,
        exceptions: [
            "Handlers": 2_505,
            "IngestCore": 1_387,
            "MembershipCore": 820,
            "Scoring": 913,
            "SeriesState": 852,
            "SlotCore": 861,
            "World": 1_500,
        ])

    /// Suites and their kits are exempt, because they grow with every case.
    @Test func typesStaySmall() {
        let sizes = TypeLengths.all(in: sources)
        #expect(sizes.count > 200, "the counter must see the types")
        #expect(Self.longTypes.check(sizes) == [])
    }

    /// A call without a number works on its own node, and fails towards every other.
    @Test func everyCallBetweenNodesHasANumber() throws {
        let table = try Repository.read("Sources/Pipeline/Calls/WireCalls.swift")
        let lines = sources.filter { $0.target == "Pipeline" }.flatMap(\.codeLines).filter {
            $0.contains("distributed func ")
        }
        let names = lines.compactMap { $0.prefix { $0 != "(" }.split(separator: " ").last }
        #expect(names.count > 20 && names.filter { !table.contains("$0.\($0)(") } == [])
    }

    private static let toolsFolder = "tools"

    /// Shell scripts, by path.
    private static func scripts() throws -> [String] {
        let files = try ["cluster", "cluster/cross", "cluster/packaging", "cluster/" + toolsFolder].flatMap { folder in
            try Repository.files(in: folder).map { "\(folder)/\($0)" }
        }
        // Skip folders and binary files.
        return files.filter { path in
            guard let text = try? Repository.read(path) else { return false }
            return path.hasSuffix(".sh") || text.hasPrefix("#!/usr/bin/env bash")
        }
    }

    /// Python programs, by path.
    private static func tools() throws -> [String] {
        let folder = "cluster/" + toolsFolder
        return try Repository.files(in: folder).filter { $0.hasSuffix(".py") }.map { "\(folder)/\($0)" }
    }

    @Test func nothingIsLeftUnfinished() throws {
        var findings = all.flatMap { Rules.unfinished(path: $0.path, text: $0.text) }
        findings += Rules.unfinished(path: "Package.swift", text: try Repository.read("Package.swift"))
        for script in try Self.scripts() + Self.tools() {
            findings += Rules.unfinished(path: script, text: try Repository.read(script))
        }
        #expect(findings == [])
        #expect(all.map(\.path).filter { $0.hasSuffix("/_.swift") } == [], "placeholders")
    }

    @Test func theFormatIsTheFormatters() throws {
        let result = try Tool.run(
            "swift", ["format", "lint", "--strict", "--recursive", "--parallel", "Package.swift", "Sources", "Tests"],
            in: Repository.root)
        #expect(result.status == 0, "\(result.output.prefix(4000))")
    }

    @Test(.needs("shellcheck"))
    func scriptsAreClean() throws {
        let scripts = try Self.scripts()
        try #require(
            Set(scripts).isSuperset(
                of: [
                    "lib.sh", "servers.sh", "postgres.sh", "campaign", "up", "down", "kill", "stop", "start", "add",
                    "test", "fuzz", "endurance", "init-database.sh", "tools/make-secrets", "cross/arm64",
                ].map { "cluster/" + $0 }))
        let result = try Tool.run("shellcheck", scripts + [".ci/run"], in: Repository.root)
        #expect(result.status == 0, "\(result.output.prefix(4000))")
    }

    /// `--help` must work without scikit-learn, which is only required to load a forest.
    @Test(.needs("python3"))
    func toolsTellWhatTheyDo() throws {
        let tools = try Self.tools()
        let names = [
            "apt_source.py", "bench_copies.py", "bench_disk.py", "bench_fleet.py", "bench_incidents.py", "bench_log.py",
            "bench_mqtt.py", "bench_plant.py", "bench_reading.py", "bench_sites.py", "bench_small.py",
            "bench_steady.py", "check_api.py", "check_backup.py", "check_grafana.py", "check_influx.py",
            "check_manifests.py", "check_metrics.py", "check_mixed.py", "check_package.py", "check_receivers.py",
            "export_isolation_forest.py", "make_sbom.py", "run_suites.py", "watch_cluster.py",
        ]
        #expect(tools == names.map { "cluster/tools/" + $0 })
        for tool in tools {
            let result = try Tool.run("python3", [tool, "--help"], in: Repository.root)
            #expect(result.status == 0 && result.output.contains("examples:"), "\(result.output.prefix(4000))")
        }
    }
}
