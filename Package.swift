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
    // `Prefetch` needs an instruction that the standard library does not offer.
    .enableExperimentalFeature("BuiltinModule"),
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
        "Telemetry", "Detection", "Ports", "Plant", "Core", "Reports", "Alerting", "Upkeep", "MQTTCore", "Platform",
        "Formats",
        "Messages", "Blocks", "Transport", "HTTPServer", "CSimdjson",
    ].map { ($0, "Fuzzed\($0)") })
let aliases = fuzzedName.filter { $0.key != "CSimdjson" }.sorted(by: <).flatMap { ["-module-alias", "\($0)=\($1)"] }
let swift = always + (isFuzzing ? [.unsafeFlags(sanitizers + aliases + ["-assert-config", "Debug"])] : [])
let cxx: [CXXSetting] = isFuzzing ? [.unsafeFlags(["-fsanitize=fuzzer-no-link,address"])] : []
/// Without the optimiser, code compiles in a quarter of the time. A separate job for its interface would check it twice.
let unoptimised = swift + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"], .when(configuration: .release))]
let compact: [SwiftSetting] = [.unsafeFlags(["-Osize"], .when(configuration: .release))]
/// Allows `@testable import` in a release build.
let testable: [SwiftSetting] = [.unsafeFlags(["-enable-testing"], .when(configuration: .release))]
/// Other targets may inline a core's small functions and specialise its generic ones.
let inlinedByOthers: [SwiftSetting] = [.unsafeFlags(["-cross-module-optimization"], .when(configuration: .release))]
/// The same for all functions of `Telemetry`, whose small types every stage handles for each reading.
let inlinedWhole: [SwiftSetting] =
    isFuzzing ? inlinedByOthers : [.unsafeFlags(["-enable-cmo-everything"], .when(configuration: .release))]

let testedInside: Set = [
    "Detection", "Gate", "HTTPAPI", "HTTPServer", "Lease", "MQTT", "Modbus", "Node", "Pipeline", "SQL", "Store",
    "Transport", "starling",
]
/// The targets that do no work for each reading, and Modbus, whose machines answer slowly. The scripts in `cluster` build
/// them without the optimiser, except for packages (decision 39).
let besideReadings: Set = [
    "HTTPAPI", "HTTPClient", "Lease", "Messages", "Modbus", "Node", "Reports", "SQL", "Setup", "Upkeep", "starling",
]
/// The targets that mostly hand on whole batches. Those scripts build them with less inlining, which saves a fifth of the time.
let aroundReadings: Set = [
    "Alerting", "Evaluation", "HTTPServer", "InputFiles", "MQTT", "MQTTCore", "Pipeline", "Plant", "Ports", "Store",
    "Transport",
]
/// The fuzzers reach little of these large targets. For a brief run, the optimiser would cost far more than it saves.
let brieflyFuzzed: Set = Context.environment["STARLING_FUZZ"] == "brief" ? ["Detection", "Ports", "Core"] : []
let isFromSource = Context.environment["STARLING_OPTIMISE"] == "readings"
let leftUnoptimised = brieflyFuzzed.union(isFromSource ? besideReadings : [])

func settings(of target: String, ifOptimised more: [SwiftSetting] = []) -> [SwiftSetting] {
    let optimised = swift + more + (isFromSource && !isFuzzing && aroundReadings.contains(target) ? compact : [])
    return (leftUnoptimised.contains(target) ? unoptimised : optimised)
        + (testedInside.contains(target) ? testable : [])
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

func core(
    _ name: String, _ dependencies: [Target.Dependency] = [], path: String? = nil,
    flags: [SwiftSetting] = inlinedByOthers
) -> Target {
    .target(name: name, dependencies: dependencies, path: path, swiftSettings: settings(of: name, ifOptimised: flags))
}

func program(_ name: String, _ dependencies: [Target.Dependency], in folder: String) -> Target {
    .executableTarget(
        name: name, dependencies: dependencies, path: "\(folder)/\(name)", swiftSettings: settings(of: name))
}

func tests(_ name: String, _ dependencies: [Target.Dependency], resources: [Resource] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies, resources: resources, swiftSettings: unoptimised)
}

func deep(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
    .testTarget(name: name, dependencies: dependencies, path: "Tests/Deep/\(name)", swiftSettings: unoptimised)
}

/// Support code that several test targets share.
func kit(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: dependencies, path: "Tests/\(name)", swiftSettings: unoptimised + testable)
}

func tool(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: dependencies, path: "Tests/\(name)", swiftSettings: settings(of: name))
}

let pure: [Target] = [
    core("Telemetry", flags: inlinedWhole),
    core("Detection", ["Telemetry", numerics]),
    core("Ports", ["Telemetry"]),
    core("Plant", ["Ports"]),
    core("Core", ["Ports", "Detection"]),
    core("Reports", ["Plant"]),
    core("Alerting", ["Core", "Reports"]),
    core("Upkeep", ["Core"]),
    core("MQTTCore", ["Telemetry"]),
    core("Evaluation", ["Alerting"]),
    core("Simulation", ["Alerting", "Upkeep", "MQTTCore"], path: "Tests/Simulation"),
]

/// The drivers that the fuzzers compile whole.
let codecs: [Target] = [
    library("Platform", ["Telemetry", "CCrypto", "CKernel"]),
    library("Formats", ["Detection", "CSimdjson", "CSnappy", "CZlib"]),
    library("Messages", ["Formats"]),
    library("Blocks", ["Ports", "CZlib", "CZstd"]),
]

let drivers: [Target] = [
    library("Transport", ["Core", "Platform", logging, nioCore, nioPosix, lifecycle]),
    library("InputFiles", ["Formats", "CWorkbook"]),
    library("HTTPClient", ["Platform", "CCurl"]),
    library("Gate", ["Ports", "Platform", "Formats", logging, metrics, lifecycle]),
    library("Setup", ["Gate", "Plant"]),
    library("Pipeline", ["Upkeep", "Formats", "Transport", metrics]),
    library("Node", ["Pipeline", "Plant", "Alerting", "Messages", "HTTPClient", "CCurl"]),
    library("SQL", ["Plant"]),
    library("Store", ["SQL", "Platform", "Blocks", "CDatabases", "CWriteAhead", logging]),
    library("Lease", ["Ports", "Platform", "CDatabases", nioCore, nioPosix, nioSSL, nioTLS]),
    library("HTTPServer", ["Gate", httpTypes, nioCore, nioPosix, nioHTTP1, nioSSL]),
    // Installations copy the folder `starling_HTTPAPI.resources`, which SwiftPM names after this target.
    library(
        "HTTPAPI", ["HTTPServer", "Setup", "Reports", "CPages"],
        resources: [.copy("../Dashboard"), .copy("../../docs"), .copy("sign-in.html"), .copy("openapi.json")]),
    library("MQTT", ["MQTTCore", "Gate", nioCore, nioPosix, nioSSL, nioTLS]),
    library("Modbus", ["Gate", "InputFiles", lifecycle]),
    program(
        "starling",
        [
            "Node", "Store", "Lease", "HTTPAPI", "MQTT", "Modbus", "Evaluation", "InputFiles", "CMemory",
            argumentParser,
            nioSSL, unixSignals,
        ],
        in: "Sources"),
]

let systemLibraries: [Target] = [
    .target(
        name: "CSimdjson", path: "Sources/C/CSimdjson", cxxSettings: cxx, linkerSettings: [.linkedLibrary("simdjson")]),
    .systemLibrary(name: "CCrypto", path: "Sources/C/CCrypto", providers: [.apt(["libssl-dev"])]),
    .systemLibrary(name: "CKernel", path: "Sources/C/CKernel"),
    .target(name: "CMemory", path: "Sources/C/CMemory"),
    .target(name: "CWriteAhead", path: "Sources/C/CWriteAhead", linkerSettings: [.linkedLibrary("sqlite3")]),
    .systemLibrary(name: "CCurl", path: "Sources/C/CCurl", providers: [.apt(["libcurl4-openssl-dev"])]),
    .systemLibrary(
        name: "CPages", path: "Sources/C/CPages",
        providers: [.apt(["libmd4c-dev", "libmd4c-html0-dev", "libqrencode-dev"])]),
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
    // Starts and drives real processes: nodes, servers, a webhook receiver, a browser.
    tool("Harness", [nioCore, nioHTTP1, nioPosix]),
    tool("Campaign", ["Harness", "Simulation"]),
    // Preloaded into a node, so that its wall clock can step. No target links it.
    .target(name: "CClockStep", path: "Tests/CClockStep"),
    .systemLibrary(name: "CEpoll", path: "Tests/CEpoll"),
    program("starling-bench", ["Node", "Harness", "Simulation", "CDatabases", "CEpoll", argumentParser], in: "Tests"),
    program("starling-campaign", ["Campaign", argumentParser], in: "Tests"),
    kit("Depth", []),
    kit("PlantKit", ["Plant"]),
    // The model of the year of a plant, which must share no code with the product.
    kit("YearKit", []),
    kit("APIKit", ["HTTPAPI", "PlantKit"]),
    kit("StoreKit", ["Store", "PlantKit", "Lease", "Upkeep", "Alerting", "Harness", "Depth"]),
    // The tests that use it run the built program. With STARLING_ONLY, run `swift build --product starling` first.
    kit("ProgramKit", ["Harness", "Blocks", "CDatabases"]),
]

let quickTests: [Target] = [
    tests("TelemetryTests", ["Telemetry"]),
    tests("DetectionTests", ["Detection", "Depth"], resources: [.copy("Released")]),
    tests("CoreTests", ["Simulation", "Depth"]),
    tests("PlantModelTests", ["PlantKit", "Simulation", "YearKit", "Depth"]),
    tests("EvaluationTests", ["Evaluation"]),
    tests("SimulationTests", ["Simulation", "Depth"]),
    tests("PlatformTests", ["Platform"]),
    tests("FormatsTests", ["Messages", "Depth"], resources: [.copy("Models/Parity")]),
    tests("BlocksTests", ["Blocks", "Depth"]),
    tests("TransportTests", ["Transport", "Depth"]),
    tests("GateTests", ["Setup", "PlantKit"]),
    tests("NodeTests", ["Node", "PlantKit", "Harness", "Simulation", "Depth", nioSSL]),
    tests("StoreTests", ["StoreKit", nioEmbedded]),
    tests("HTTPAPITests", ["APIKit", "YearKit"]),
    tests("MQTTCoreTests", ["Simulation", "Depth"]),
    tests("MQTTTests", ["MQTT", "Depth"]),
    tests("ModbusTests", ["Modbus", "Depth"]),
    tests("CommandTests", ["starling"]),
    tests("CorpusTests", ["starling", nioEmbedded]),
    tests("ProgramTests", ["ProgramKit", "Platform"]),
    tests("TidyTests", []),
]

/// Only `cluster/test --deep` compiles these. `cluster/deep.sh` gives each its part.
let deepTests: [Target] = [
    deep("AccuracyTests", ["Evaluation", "APIKit"]),
    deep("BrowserTests", ["ProgramKit"]),
    deep("CampaignsTests", ["ProgramKit", "Campaign"]),
    deep("ClientsTests", ["ProgramKit"]),
    deep("CrashesTests", ["ProgramKit", "Core", "Platform"]),
    deep("DatabasesTests", ["StoreKit"]),
    deep("FlocksTests", ["ProgramKit"]),
    deep("LoadsTests", ["ProgramKit"]),
    deep("OutagesTests", ["ProgramKit", "YearKit", "Depth"]),
    deep("PageTests", ["APIKit", "Harness"]),
    deep("PlantTests", ["ProgramKit"]),
    deep("RecordingsTests", ["ProgramKit"]),
    deep("UpgradesTests", ["ProgramKit"]),
    deep("WorldsTests", ["Simulation"]),
]

// MARK: The fuzzers' program, built only with STARLING_FUZZ

/// Only the decoders of a target, because the sanitizers make the rest slow to compile.
func decoders(of name: String, _ dependencies: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: dependencies, path: "Tests/Fuzz/\(name)", swiftSettings: settings(of: name))
}

let fuzzers: [Target] = [
    .systemLibrary(name: "CLibFuzzer", path: "Tests/Fuzz/CLibFuzzer"),
    decoders(of: "Transport", ["Core", "Platform", nioCore]),
    decoders(of: "HTTPServer", ["Ports", "Formats", "Platform", httpTypes, nioCore, nioHTTP1]),
    .target(
        name: "Settings", dependencies: ["Alerting", "Upkeep", "Messages", "Platform", logging],
        path: "Sources/starling/Settings", swiftSettings: swift),
    .executableTarget(
        name: "starling-fuzz",
        dependencies: ["CLibFuzzer", "MQTTCore", "Blocks", "Transport", "HTTPServer", "Settings", nioEmbedded],
        path: "Tests/Fuzz/starling-fuzz", swiftSettings: swift + [.define("FUZZING")],
        linkerSettings: [.unsafeFlags(sanitizers + ["-use-ld=lld"])]),
]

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

let all = pure + codecs + systemLibraries + (isFuzzing ? fuzzers : drivers + testTools + quickTests + deepTests)
// SwiftPM compiles a target again only if a module that it names has changed. One that gets a type through another target
// would keep that type's old layout, and crash.
for target in all {
    let named = target.dependencies.compactMap { if case .byNameItem(let name, _) = $0 { name } else { nil } }
    let used = closure(of: named, in: all).filter { $0.type == .regular && !named.contains($0.name) }
    target.dependencies += used.map { .byName(name: $0.name) }
}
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
