import Core
import CoreMetrics
import Foundation
import Gate
import Glibc
import HTTPAPI
import HTTPServer
import Logging
import MQTT
import Node
import Pipeline
import Platform
import Ports
import SQL
import ServiceLifecycle
import Store
import Telemetry
import UnixSignals

/// The node's composition root: it chooses the adapter for each port, and the order of startup and shutdown.
enum NodeAssembly {
    /// The graceful shutdown timeout, chosen to finish before a supervisor that kills after five seconds. Store, log
    /// and roles start first and stop last; HTTP stops accepting requests before the roles drain.
    private static let shutdownMax = Duration.milliseconds(4_500)
    /// The hard shutdown deadline, after which the process exits regardless of pending work.
    private static let stopMax = Duration.milliseconds(6_000)

    static func run(_ settings: NodeSettings, version: String, logger: Logger) async throws {
        MemoryTrim.prepare()
        let inputs = try SourceAssembly(settings)
        let help = ([NodeMetrics.help, AlertMetrics.help] + inputs.sources.map(\.metricsHelp)).joined().map {
            ($0.key, $0.value)
        }
        let metrics = PrometheusMetrics(help: HTTPAPI.metricsHelp.merging(help) { first, _ in first })
        MetricsSystem.bootstrap(metrics)
        NodeMetrics.begin()
        AlertMetrics.begin()
        let scheduling = try LeaseAssembly.scheduling(settings)
        let spent = QuotaFile(path: settings.dataDirectory + "/quotas")
        let options = try SettingSwitch(settings)
        let receivers = try WebhookAssembly.receivers(settings, options.live, version: version, spent: spent)
        let telling = WebhookAssembly.telling(settings, to: receivers)
        try await NeighbourhoodAssembly.checkSeeds(settings, version: version)
        let file = FlockFile(dataDirectory: settings.dataDirectory)
        let store = try await StoreAssembly.open(settings.store, hasServed: file.flock != nil, logger)
        let (log, isDamaged) = try openLog(settings, logger)
        let incarnation = try file.nextIncarnation(now: SystemClock().instant)
        let neighbourhood = try await NeighbourhoodAssembly.bind(
            settings, incarnation: incarnation, version: version, file: file, logger: logger)
        let node = Node(
            settings: nodeSettings(settings, at: neighbourhood, version: version), log: log, store: store,
            incarnation: incarnation, neighbourhood: neighbourhood, scheduling: scheduling, telling: telling,
            logger: logger)
        let drivers = node.drivers
        let setup = SetupAssembly.book(
            settings, options, plant: node.plantKeeper, receivers: receivers, broker: inputs.broker)
        var door = try HTTPAssembly.door(
            settings, setup: setup, modbus: inputs.modbus, store: store, witness: drivers.storeGuard?.witness,
            logger: logger)
        door.settings.hearing = drivers.audience.hearing(in:)
        let http = try HTTPAPI(
            node: node, plant: node.plantKeeper, settings: door.settings, metrics: metrics, logger: logger)
        let care = StoreCare(
            settings, options.live, store: store, standing: drivers.standing, board: drivers.board, logger: logger)
        let fetching = SourceService(
            inputs.sources + [http.sink.namesakes], node: node, store: store, sink: http.sink, setup: setup,
            logger: logger)
        let parts: [(any TroubleSource)?] = [
            http.sink.admission, door.settings.certificates, care, fetching, setup, node.plantKeeper,
        ]
        for part in parts.compactMap(\.self) { drivers.board.watch(part) }
        if isDamaged {
            drivers.board.noteLoss(
                in: .disk,
                "The ingest log of node \(settings.name) is damaged, so readings that were not stored yet are lost. "
                    + "The System page counts them. Check the disk of \(settings.dataDirectory)")
        }
        let roster = http.makeSeriesRosterSync()
        await roster.prepare()
        let services: [any Service] =
            [node, MemoryTrim(), care, setup, http.sink] + embeddedServices(settings, store, drivers, logger)
            + door.watches
            + [fetching, roster, http.makeService(), ShutdownDeadline(limit: stopMax, logger: logger)]
        var configuration = ServiceGroupConfiguration(
            services: services.map { .init(service: $0) }, gracefulShutdownSignals: [.sigterm, .sigint], logger: logger)
        configuration.maximumGracefulShutdownDuration = shutdownMax
        try await ServiceGroup(configuration: configuration).run()
    }

    private static func embeddedServices(
        _ settings: NodeSettings, _ store: any Store, _ drivers: Drivers, _ logger: Logger
    ) -> [any Service] {
        guard let store = store as? SQLiteStore else { return [] }
        let conversion = StoreConversion(store: store, standing: drivers.standing, logger: logger)
        guard let limit = settings.diskLimitBytes else { return [conversion] }
        let watch = DiskLimitWatch(store, limit: limit, pruneEvery: settings.pruneEvery)
        drivers.board.watch(watch)
        return [conversion, watch]
    }

    private static func nodeSettings(
        _ settings: NodeSettings, at neighbourhood: Node.Networking, version: String
    ) -> Node.Settings {
        let http = settings.advertisedHTTP(host: neighbourhood.address.host, httpPort: settings.http.port)
        var node = Node.Settings(
            name: settings.name, httpAddress: "\(http)", gossipAddress: "\(neighbourhood.address)",
            version: version, inactiveAfter: settings.inactiveAfter)
        node.dataDirectory = settings.dataDirectory
        node.setupFacts = ReleasedSetup.facts
        node.acceptAfter = settings.acceptAfter
        node.wallClock = LocalClock(settings.timeZone)
        node.limits.backlogReadingsMax = backlogReadingsMax
        node.limits.callDelay = callDelay
        node.machine = HostName.short
        node.copies = settings.copies
        node.site = Site(
            machine: settings.machine ?? Site.machine(at: neighbourhood.address.host), zone: settings.zone ?? "")
        if case .sqlite(let path) = settings.store {
            (node.storeFile, node.limits.commitReadingsMax) = (path, sqliteCommitReadingsMax)
            node.limits.calmCommitDelay = sqliteCalmCommitDelay
        }
        return node
    }

    /// Limits a transaction to about 50 ms, because the nodes of a machine share one write lock.
    private static let sqliteCommitReadingsMax = 8_000
    /// A commit writes at least three pages, and the embedded store may lie on a memory card.
    private static let sqliteCalmCommitDelay: Int64 = 60_000_000
    /// While the store is behind, one round of all nodes' transactions takes about 400 ms.
    private static let backlogReadingsMax = 96_000
    /// Too short for a dashboard or an alert to notice.
    private static let callDelay: Int64 = 10_000

    private static func openLog(_ settings: NodeSettings, _ logger: Logger) throws -> (IngestLog, isDamaged: Bool) {
        var random = SystemRandomNumberGenerator()
        let reserve: String? =
            if case .sqlite(let path) = settings.store { ReserveFile.path(ofStore: path) } else { nil }
        let (log, found) = try IngestLog.open(
            directory: settings.dataDirectory,
            settings: IngestLog.Settings(limitBytes: UInt64(clamping: settings.logLimitBytes), reserveFile: reserve),
            newID: LogID(using: &random))
        let metadata: Logger.Metadata = [
            "log": "\(log.id)", "readings": "\(log.end - log.base)", "bytes": "\(log.sizeBytes)",
            "torn_bytes": "\(found.tornBytes)", "damaged_spans": "\(found.damagedSpans)",
            "missing_readings": "\(found.missingReadings)",
        ]
        let isDamaged = found.damagedSpans > 0 || found.missingReadings > 0
        if isDamaged {
            logger.error(
                "the ingest log is damaged: some accepted readings are lost; their segment is kept for inspection",
                metadata: metadata)
        } else if found.tornBytes > 0 {
            logger.notice("the ingest log's torn end was cut; nothing acknowledged was in it", metadata: metadata)
        } else {
            logger.info("ingest log", metadata: metadata)
        }
        return (log, isDamaged)
    }
}
