// swift-tools-version: 6.2
import PackageDescription

// MARK: Compiler settings, the same for every Swift target

let always: [SwiftSetting] = [
    // https://github.com/swiftlang/swift-evolution/blob/main/proposals/0335-existential-any.md
    .enableUpcomingFeature("ExistentialAny"),
    // https://github.com/swiftlang/swift-evolution/blob/main/proposals/0409-access-level-on-imports.md
    .enableUpcomingFeature("InternalImportsByDefault"),
    // https://github.com/swiftlang/swift-evolution/blob/main/proposals/0444-member-import-visibility.md
    .enableUpcomingFeature("MemberImportVisibility"),
    // https://github.com/swiftlang/swift-evolution/blob/main/proposals/0461-async-function-isolation.md
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    // https://github.com/swiftlang/swift-evolution/blob/main/proposals/0470-isolated-conformances.md
    .enableUpcomingFeature("InferIsolatedConformances"),
    // https://github.com/swiftlang/swift-evolution/blob/main/proposals/0481-weak-let.md
    .enableUpcomingFeature("ImmutableWeakCaptures"),
    // https://github.com/swiftlang/swift-evolution/blob/main/proposals/0480-swiftpm-warning-control.md
    .treatAllWarnings(as: .error),
]

/// Fuzzers need coverage counters, AddressSanitizer and assertions in all code they reach (docs/develop/fuzzing.md).
let isFuzzing = Context.environment["STARLING_FUZZ"] != nil
let sanitizers = ["-sanitize=fuzzer,address"]
/// The fuzzers compile these targets a second time. Under other names, the copies can share a build folder with the
/// program, and so the libraries that it has compiled.
let fuzzedName = Dictionary(
    uniqueKeysWithValues: [
        "Telemetry", "Detection", "Ports", "Core", "MQTTCore", "Platform", "Formats", "Blocks", "Transport",
        "CSimdjson",
    ].map { ($0, "Fuzzed\($0)") })
let aliases = fuzzedName.filter { $0.key != "CSimdjson" }.sorted(by: <).flatMap { ["-module-alias", "\($0)=\($1)"] }
let swift = always + (isFuzzing ? [.unsafeFlags(sanitizers + aliases + ["-assert-config", "Debug"])] : [])
let cxx: [CXXSetting] = isFuzzing ? [.unsafeFlags(["-fsanitize=fuzzer-no-link,address"])] : []
/// Test code compiles several times faster without the optimiser, and the code that it tests is optimised all the same.
/// No target imports it, so a separate job for its interface would only expand the macros twice.
let unoptimised = swift + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"], .when(configuration: .release))]
/// Tests of these targets use `@testable import`, which an optimised build allows only with this flag.
let testedInside: Set = ["Detection", "MQTT", "Modbus", "Node", "Store", "Transport", "starling"]
/// Other targets may inline a core's small functions and specialise its generic ones.
let inlinedByOthers: [SwiftSetting] = [.unsafeFlags(["-cross-module-optimization"], .when(configuration: .release))]
/// The fuzzers reach little of these large targets. For a brief run, the optimiser would cost far more than it saves.
let brieflyFuzzed: Set = Context.environment["STARLING_FUZZ"] == "brief" ? ["Detection", "Ports", "Core"] : []

func settings(of target: String) -> [SwiftSetting] {
    swift + (testedInside.contains(target) ? [.unsafeFlags(["-enable-testing"], .when(configuration: .release))] : [])
}

// MARK: Libraries, each at one exact version

let argumentParser = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")
let httpTypes = Target.Dependency.product(name: "HTTPTypes", package: "swift-http-types")
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let metrics = Target.Dependency.product(name: "CoreMetrics", package: "swift-metrics")
let nioCore = Target.Dependency.product(name: "NIOCore", package: "swift-nio")
let nioEmbedded = Target.Dependency.product(name: "NIOEmbedded", package: "swift-nio")
let nioHTTP1 = Target.Dependency.product(name: "NIOHTTP1", package: "swift-nio")
let nioSSL = Target.Dependency.product(name: "NIOSSL", package: "swift-nio-ssl")
let nioPosix = Target.Dependency.product(name: "NIOPosix", package: "swift-nio")
let nioTLS = Target.Dependency.product(name: "NIOTLS", package: "swift-nio")
let numerics = Target.Dependency.product(name: "RealModule", package: "swift-numerics")
let lifecycle = Target.Dependency.product(name: "ServiceLifecycle", package: "swift-service-lifecycle")
let unixSignals = Target.Dependency.product(name: "UnixSignals", package: "swift-service-lifecycle")

/// Every build names them all. SwiftPM deletes the checkouts that a build leaves out, and later compiles them again.
let packages: [Package.Dependency] = [
    .package(url: "https://github.com/apple/swift-argument-parser.git", exact: "1.8.2"),
    .package(url: "https://github.com/apple/swift-http-types.git", exact: "1.8.0"),
    .package(url: "https://github.com/apple/swift-log.git", exact: "1.16.2"),
    .package(url: "https://github.com/apple/swift-metrics.git", exact: "2.13.0"),
    .package(url: "https://github.com/apple/swift-nio.git", exact: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-ssl.git", exact: "2.37.6"),
    .package(url: "https://github.com/apple/swift-numerics.git", exact: "1.1.1"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle.git", exact: "2.13.0"),
]

// MARK: Targets (docs/develop/architecture.md has the table)

func library(_ name: String, _ dependencies: [Target.Dependency], resources: [Resource] = []) -> Target {
    .target(name: name, dependencies: dependencies, resources: resources, swiftSettings: settings(of: name))
}

func core(_ name: String, _ dependencies: [Target.Dependency] = [], path: String? = nil) -> Target {
    let chosen = brieflyFuzzed.contains(name) ? unoptimised : settings(of: name) + inlinedByOthers
    return .target(name: name, dependencies: dependencies, path: path, swiftSettings: chosen)
}

func program(_ name: String, _ dependencies: [Target.Dependency], in folder: String) -> Target {
    .executableTarget(
        name: name, dependencies: dependencies, path: "\(folder)/\(name)", swiftSettings: settings(of: name))
}

func tests(_ name: String, _ dependencies: [Target.Dependency], resources: [Resource] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, resources: resources, swiftSettings: unoptimised)
}

let pure: [Target] = [
    core("Telemetry"),
    core("Detection", ["Telemetry", numerics]),
    core("Ports", ["Telemetry"]),
    core("Core", ["Ports", "Detection"]),
    core("MQTTCore", ["Telemetry"]),
    core("Evaluation", ["Core"]),
    core("Simulation", ["Core"], path: "Tests/Simulation"),
]

let platform = library("Platform", ["Telemetry", "CCrypto", "CKernel"])
let formats = library("Formats", ["Detection", "CSimdjson", "CSnappy", "CZlib"])
let blocks = library("Blocks", ["Ports", "CZlib", "CZstd"])

let drivers: [Target] = [
    platform,
    formats,
    blocks,
    library("Transport", ["Core", "Platform", logging, nioCore, nioPosix, lifecycle]),
    library("HTTPClient", ["Platform", "CCurl"]),
    library("Gate", ["Ports", "Platform", "Formats", logging, metrics, lifecycle]),
    library("Node", ["Core", "Formats", "Transport", "HTTPClient", "CCurl", metrics]),
    library("Store", ["Ports", "Platform", "Blocks", "CDatabases", logging, nioCore, nioPosix, nioSSL, nioTLS]),
    // Installations copy the folder `starling_HTTPAPI.resources`, which SwiftPM names after this target.
    library(
        "HTTPAPI", ["Ports", "Formats", "Gate", "CPages", httpTypes, nioCore, nioPosix, nioHTTP1, nioSSL],
        resources: [.copy("../Dashboard"), .copy("../../docs"), .copy("sign-in.html"), .copy("openapi.json")]),
    library("MQTT", ["MQTTCore", "Gate", nioCore, nioPosix, nioSSL, nioTLS]),
    library("Modbus", ["Gate", "CModbus", lifecycle]),
    program(
        "starling",
        [
            "Node", "Store", "HTTPAPI", "MQTT", "Modbus", "Evaluation", "CMemory", "CWorkbook", argumentParser, nioSSL,
            unixSignals,
        ],
        in: "Sources"),
]

let systemLibraries: [Target] = [
    .target(
        name: "CSimdjson", path: "Sources/C/CSimdjson", cxxSettings: cxx, linkerSettings: [.linkedLibrary("simdjson")]),
    .systemLibrary(name: "CCrypto", path: "Sources/C/CCrypto", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CKernel", path: "Sources/C/CKernel"),
    .target(name: "CMemory", path: "Sources/C/CMemory"),
    .systemLibrary(name: "CCurl", path: "Sources/C/CCurl", providers: [.apt(["libcurl4-openssl-dev"])]),
    .systemLibrary(
        name: "CPages", path: "Sources/C/CPages",
        providers: [.apt(["libmd4c-dev", "libmd4c-html0-dev", "libqrencode-dev"])]),
    .systemLibrary(name: "CModbus", path: "Sources/C/CModbus", providers: [.apt(["libmodbus-dev"])]),
    .systemLibrary(name: "CSnappy", path: "Sources/C/CSnappy", providers: [.apt(["libsnappy-dev"])]),
    .systemLibrary(
        name: "CDatabases", path: "Sources/C/CDatabases", pkgConfig: "libpq",
        providers: [.apt(["libpq-dev", "libsqlite3-dev", "libhiredis-dev"])]),
    .systemLibrary(
        name: "CWorkbook", path: "Sources/C/CWorkbook", providers: [.apt(["libminizip-dev", "libexpat1-dev"])]),
    .systemLibrary(name: "CZlib", path: "Sources/C/CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
    .systemLibrary(name: "CZstd", path: "Sources/C/CZstd", providers: [.apt(["libzstd-dev"])]),
]

let testTools: [Target] = [
    // Starts and drives real processes: nodes, servers, a webhook receiver, a browser, fault campaigns.
    .target(
        name: "Harness", dependencies: ["Simulation", nioCore, nioHTTP1, nioPosix], path: "Tests/Harness",
        swiftSettings: swift),
    // Preloaded into the nodes of a campaign, so that their wall clocks can step. No target links it.
    .target(name: "CClockStep", path: "Tests/CClockStep"),
    program("starling-bench", ["Node", "Harness", "CDatabases", argumentParser], in: "Tests"),
    program("starling-campaign", ["Harness", argumentParser], in: "Tests"),
]

let testTargets: [Target] = [
    tests("TelemetryTests", ["Telemetry"]),
    tests("DetectionTests", ["Detection"], resources: [.copy("Released")]),
    tests("CoreTests", ["Core", "Simulation"]),
    tests("EvaluationTests", ["Evaluation"]),
    tests("SimulationTests", ["Simulation"]),
    tests("PlatformTests", ["Platform"]),
    tests("FormatsTests", ["Formats"], resources: [.copy("Models/Parity")]),
    tests("BlocksTests", ["Blocks"]),
    tests("TransportTests", ["Transport"]),
    tests("GateTests", ["Gate"]),
    tests("NodeTests", ["Node", "Harness", nioSSL]),
    tests("StoreTests", ["Store", "Harness", nioEmbedded]),
    tests("HTTPAPITests", ["HTTPAPI", "Harness"]),
    tests("MQTTCoreTests", ["MQTTCore"]),
    tests("MQTTTests", ["MQTT"]),
    tests("ModbusTests", ["Modbus"]),
    tests("CommandTests", ["starling"]),
    // These tests run the built program. With STARLING_ONLY, run `swift build --product starling` first.
    tests("ProgramTests", ["Harness", "Platform", "Blocks", "CDatabases"]),
    tests("TidyTests", []),
]

// MARK: Fuzzers: one program for each decoder, built only with STARLING_FUZZ

func fuzzer(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
    .executableTarget(
        name: name, dependencies: ["FuzzKit"] + dependencies, path: "Tests/Fuzz/\(name)", swiftSettings: swift,
        linkerSettings: [.unsafeFlags(sanitizers + ["-use-ld=lld"])])
}

let fuzzers: [Target] = [
    .systemLibrary(name: "CLibFuzzer", path: "Tests/Fuzz/CLibFuzzer"),
    .target(name: "FuzzKit", dependencies: ["CLibFuzzer"], path: "Tests/Fuzz/FuzzKit", swiftSettings: swift),
    // Only the decoders of two targets, because the sanitizers make the rest slow to compile.
    .target(
        name: "Transport", dependencies: ["Core", "Platform", nioCore], path: "Tests/Fuzz/Transport",
        swiftSettings: swift),
    .target(
        name: "Settings", dependencies: ["Core", "Formats", "Platform", logging], path: "Sources/starling/Settings",
        swiftSettings: swift),
    fuzzer("BlockFuzz", ["Blocks"]),
    fuzzer("CallFuzz", ["Transport"]),
    fuzzer("DatagramFuzz", ["Core"]),
    fuzzer("FrameFuzz", ["Transport"]),
    fuzzer("GzipFuzz", ["Formats"]),
    fuzzer("HTTPFuzz", ["Core", "Formats", "Platform", httpTypes, nioCore, nioEmbedded, nioHTTP1]),
    fuzzer("LineFuzz", ["Formats"]),
    fuzzer("LogFuzz", ["Core"]),
    fuzzer("MQTTFuzz", ["MQTTCore", "Core", "Formats"]),
    fuzzer("MetricsFuzz", ["Formats"]),
    fuzzer("ModelFuzz", ["Formats"]),
    fuzzer("ReadingFuzz", ["Formats"]),
    fuzzer("StateFuzz", ["Core"]),
    fuzzer("TableFuzz", ["Formats"]),
    fuzzer("TextFuzz", ["Settings"]),
]

let fuzzed = pure + [platform, formats, blocks] + systemLibraries

func renamedForFuzzing(_ target: Target) -> Target {
    target.path = target.path ?? "Sources/\(target.name)"
    target.name = fuzzedName[target.name] ?? target.name
    target.dependencies = target.dependencies.map { dependency in
        guard case .byNameItem(let name, _) = dependency else { return dependency }
        return .target(name: fuzzedName[name] ?? name)
    }
    return target
}

// MARK: A part of the package, built alone
//
// `STARLING_ONLY=DetectionTests swift test` sees only that target and what it needs, so the tests of a pure target
// build in seconds and without the HTTP server.

func closure(of names: [String], in targets: [Target]) -> [Target] {
    let byName = Dictionary(uniqueKeysWithValues: targets.map { ($0.name, $0) })
    var wanted: Set<String> = []
    var queue = names
    while let name = queue.popLast() {
        guard let target = byName[name], wanted.insert(name).inserted else { continue }
        for dependency in target.dependencies {
            switch dependency {
            case .byNameItem(let name, _), .targetItem(let name, _): queue.append(name)
            default: break
            }
        }
    }
    return targets.filter { wanted.contains($0.name) }
}

let whole = pure + drivers + systemLibraries + testTools + testTargets
// SwiftPM compiles a target again only if a module that it names has changed. One that gets a type through another target
// would keep that type's old layout, and crash.
for target in whole where !isFuzzing {
    let named = target.dependencies.compactMap { if case .byNameItem(let name, _) = $0 { name } else { nil } }
    let used = closure(of: named, in: whole).filter { $0.type == .regular && !named.contains($0.name) }
    target.dependencies += used.map { .byName(name: $0.name) }
}
let all = isFuzzing ? fuzzed + fuzzers : whole
let chosen =
    Context.environment["STARLING_ONLY"].map {
        closure(of: $0.split(separator: ",").map(String.init), in: all)
    } ?? (isFuzzing ? closure(of: fuzzers.map(\.name), in: all) : all)

let package = Package(
    name: "starling",
    platforms: [.macOS(.v26)],
    products: chosen.contains { $0.name == "CClockStep" }
        ? [.library(name: "ClockStep", type: .dynamic, targets: ["CClockStep"])] : [],
    dependencies: packages,
    targets: isFuzzing ? chosen.map(renamedForFuzzing) : chosen,
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx20
)
