import ArgumentParser
import Foundation
import Logging
import Node
import Pipeline
import Platform
import Ports
import ServiceLifecycle
import Telemetry
import UnixSignals

/// `starling drain`.
struct DrainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain",
        abstract: "Stores the readings left in the ingest log of a decommissioned node.",
        discussion: """
            Scores and stores the readings as the node would at its next start, and those in its copies of other \
            nodes' logs, then exits 0. Stop the node first: a running node locks its data folder. An interrupted drain \
            is safe to repeat; no reading is stored twice.

            Examples:
              starling drain --data-dir ./data/n3 --store sqlite:./data/starling.db
              STARLING_STORE_FILE=/run/secrets/store-url starling drain --data-dir ./data/n3
            """)

    @Option(name: .customLong("data-dir"), help: .init("The data folder of the node.", valueName: "folder"))
    var dataDirectory: String

    @OptionGroup var option: StoreOption

    func run() async throws {
        StandardError.bootstrapLogging(level: .warning, isJSON: false)
        let logger = Logger(label: "starling.drain")
        let store = try await openStore(logger)
        let log = try openLog()
        let row = try await store.checkpoint(of: log.id)
        let hasCopies = log.hasCopiesBeside
        guard row?.position != log.end || hasCopies else {
            await log.close()
            await store.close()
            return StandardOutput.put("All readings of the log in \(dataDirectory) are already stored.")
        }
        let name = row?.node ?? URL(filePath: dataDirectory).lastPathComponent
        var settings = Node.Settings(
            name: name, httpAddress: "", gossipAddress: "", version: Starling.version, inactiveAfter: .seconds(60))
        settings.listens = false
        let node = Node(
            settings: settings, log: log, store: store,
            incarnation: UInt64(clamping: SystemClock().instant.microseconds), logger: logger)
        let drain = Drain(node: node)
        // The node shuts down gracefully when the drain finishes or fails, and on Ctrl-C.
        var configuration = ServiceGroupConfiguration(
            services: [
                .init(service: node),
                .init(
                    service: drain, successTerminationBehavior: .gracefullyShutdownGroup,
                    failureTerminationBehavior: .gracefullyShutdownGroup),
            ], gracefulShutdownSignals: [.sigterm, .sigint], logger: logger)
        configuration.maximumGracefulShutdownDuration = .seconds(10)
        try await ServiceGroup(configuration: configuration).run()
        let ledger = await node.status.cluster().ledger
        let copied = await node.drivers.keeper.pending()
        guard ledger.pending == 0, copied == nil else {
            let left = copied == nil ? "\(ledger.pending)" : "some"
            throw Failure("stopped with \(left) readings left in \(dataDirectory); run it again")
        }
        if case let unopened = await node.drivers.keeper.unopened, !unopened.isEmpty {
            throw Failure(
                "the node's own log is stored, but its copies of other logs in \(unopened.joined(separator: ", ")) cannot be "
                    + "opened; check the disk and the folders' permissions, and run it again")
        }
        StandardOutput.put(
            """
            All stored\(hasCopies ? ", also the copies of other logs" : ""). Ledger of this log: accepted \(ledger.accepted) = stored \(ledger.stored) + duplicates \
            \(ledger.duplicates) + discarded \(ledger.discarded) + damaged \(ledger.damaged)
            """)
    }

    /// Opens the store. A SQLite file must already exist, so that a typo does not drain into a new one.
    private func openStore(_ logger: Logger) async throws -> any Store {
        let found = try option.found(command: "drain")
        if case .sqlite(let path) = found.address, !FileManager.default.fileExists(atPath: path) {
            throw Failure("\(found.origin): there is no \(path); name the store that the node's flock uses")
        }
        let opened = try StoreAssembly.make(found.address, origin: found.origin, logger)
        let flock = try await opened.prepare()
        if let own = FlockFile(dataDirectory: dataDirectory).flock, own != flock {
            await opened.close()
            throw Failure(
                "\(found.origin): the store belongs to flock \(flock), but \(dataDirectory) belongs to flock \(own); name the store "
                    + "that the node used")
        }
        return opened
    }

    private func openLog() throws -> IngestLog {
        guard FileManager.default.fileExists(atPath: dataDirectory + "/log") else {
            throw Failure("--data-dir: there is no ingest log in \(dataDirectory); name the data folder of a node")
        }
        var random = SystemRandomNumberGenerator()
        return try IngestLog.open(
            directory: dataDirectory, settings: IngestLog.Settings(limitBytes: Self.limitBytes),
            newID: LogID(using: &random)
        ).0
    }

    /// Effectively unlimited: no readings are accepted, and verdicts must fit whatever the node's own limit was.
    private static let limitBytes: UInt64 = 1 << 40
}

/// Ends when the node has stored everything.
private struct Drain: Service {
    let node: Node

    private static let lookPeriod = Duration.milliseconds(100)
    /// The drain gives up if the store makes no progress for this long.
    private static let patience = Duration.seconds(60)

    func run() async throws {
        // Group shutdown cancels the sleep, which ends the loop.
        try? await cancelWhenGracefulShutdown {
            let clock = ContinuousClock()
            var pending = UInt64.max
            var movedAt = clock.now
            while true {
                let (isReady, copied) = (node.status.unreadiness == nil, await node.drivers.keeper.pending())
                let left = await node.status.cluster().ledger.pending + (copied ?? 0)
                if left == 0, copied == nil, isReady { return }
                if left != pending { (pending, movedAt) = (left, clock.now) }
                guard movedAt.duration(to: clock.now) < Self.patience else { return }
                try await Task.sleep(for: Self.lookPeriod)
            }
        }
    }
}
