import Formats
import Logging
import ServiceLifecycle
import Telemetry
import UnixSignals

/// One run of `simulate` or `import`, with its counts, its progress line and its reaction to signals.
struct SendingRun {
    /// How long an import waits for one answer. That leaves time for a second try if the connection has died.
    private static let importTimeout = Duration.microseconds(ReplaySender.patienceMicroseconds / 2)

    /// The shutdown timeout: a full request timeout for requests in flight, plus a margin to count their results.
    static let stopLimit = Duration.seconds(12)

    let clock = SystemFleetClock()
    let ledger: FleetLedger

    init(label: String) { ledger = FleetLedger(logger: Logger(label: label)) }

    var seconds: Double { Double(clock.now().microseconds) / 1e6 }

    /// - Returns: The replay after it has ended.
    func replay(
        _ readings: SortedReadings, of files: HistoryFiles, isImport: Bool, pace: ReplayBatches.Pace = .unpaced,
        to servers: [ServerAddress], seed: UInt64 = 1
    ) async throws -> Replay {
        let (key, settings) = try ClientAccess.credentials(for: servers.map(\.description))
        let total = files.extent.count
        // A node holds back its answer until history has room. Sending again would have the readings scored twice.
        let timeout = isImport ? Self.importTimeout : HTTPReadingSender.answerTimeout
        return try await HTTPReadingSender.withClient(settings) { client in
            let replay = Replay(
                ReplayBatches(
                    readings, series: files.entries.map { $0?.series }, states: files.entries.map { $0?.states ?? [:] },
                    pace: pace), readingsCount: total,
                isImport: isImport, servers: servers, seed: seed,
                sender: HTTPReadingSender(client: client, key: key, timeout: timeout),
                clock: clock, ledger: ledger)
            try await serve(replay, total: total, limit: nil)
            return replay
        }
    }

    /// Runs `work` to its end, to `limit`, or to a signal, whichever comes first, with the progress shown beside it.
    func serve(_ work: some Service, total: Int?, limit: Duration?) async throws {
        let reporter = ProgressReporter(
            ledger: ledger, clock: clock, total: total, columns: StandardError.columns
        ) { StandardError.write(Array($0.utf8)) }
        var logger = Logger(label: "starling.lifecycle")
        logger.logLevel = .error
        var services: [ServiceGroupConfiguration.ServiceConfiguration] = [
            .init(service: reporter),
            .init(service: work, successTerminationBehavior: .gracefullyShutdownGroup),
        ]
        if let limit {
            services.append(.init(service: Timer(limit: limit), successTerminationBehavior: .gracefullyShutdownGroup))
        }
        var configuration = ServiceGroupConfiguration(
            services: services, gracefulShutdownSignals: [.sigint, .sigterm], logger: logger)
        configuration.maximumGracefulShutdownDuration = Self.stopLimit
        try await ServiceGroup(configuration: configuration).run()
    }

    /// Ends the run when its time limit expires.
    private struct Timer: Service {
        let limit: Duration

        func run() async throws {
            try? await cancelWhenGracefulShutdown { try await ContinuousClock().sleep(for: limit) }
        }
    }
}
