import ArgumentParser
import Formats
import Foundation
import Logging
import Telemetry

/// `starling simulate`.
struct SimulateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "simulate",
        abstract: "Sends readings of simulated devices, or of a recording.",
        discussion: """
            Each device sends temperature and humidity with its own level, a daily cycle, noise, and anomalies at \
            --anomaly-rate. While no server answers, a device buffers its last \(DeviceSender.bufferCountMax) messages \
            (dropping the oldest) and retries with randomized backoff. It resends unanswered messages unchanged, so no \
            reading is stored twice. Press Ctrl-C to stop.

            \(ClientAccess.help)

            --record writes each reading to a file as five tab-separated fields, once before it is sent \
            and again when a server accepts it:
              sent      device-07  temperature  1795796407000250  21.4375
              accepted  device-07  temperature  1795796407000250  21.4375
            Readings that were never sent are omitted; resent readings appear again.

            --replay sends its rows as the device given with --device. The default is the file name without .csv \
            (hall.1.csv becomes hall.1), so files with the same name in different folders count as one device. It \
            reads the same files as 'starling import', and sends them oldest first with their own times: as fast as the \
            server takes them, or paced by --interval or --speed.

            Examples:
              starling simulate --devices 50 --interval 0.5
              starling simulate --server http://127.0.0.1:8080,http://127.0.0.1:8081
              starling simulate greenhouse-7 --anomaly-rate 0.05
              starling simulate --devices 100 --duration 5m --record sent.tsv
              starling simulate --replay nyc_taxi.csv --device nyc --type taxi_rides
              starling simulate --replay cold-room.csv --speed 60
            """)

    @OptionGroup var options: SimulateOptions

    /// Validates here rather than in `run`, so that errors are printed with this command's usage.
    func validate() throws {
        let environment = ProcessInfo.processInfo.environment
        _ = try options.level(environment)
        _ = try options.servers(environment)
        if let path = options.replay {
            _ = try options.reading(ofFile: path, environment)
            _ = try options.pace()
        } else {
            _ = try options.fleet(environment)
            _ = try options.limit()
        }
    }

    func run() async throws {
        let environment = ProcessInfo.processInfo.environment
        let level = try options.level(environment)
        if let path = options.replay {
            let servers = try options.servers(environment)
            StandardError.bootstrapLogging(level: level, isJSON: false)
            try await replay(path, options.reading(ofFile: path, environment), to: servers)
        } else {
            let fleet = try options.fleet(environment)
            let limit = try options.limit()
            StandardError.bootstrapLogging(level: level, isJSON: false)
            let record = try options.record.map { path in
                do { return try SendingRecord(path) } catch { throw Failure("\(error)") }
            }
            try await simulate(fleet, limit: limit, record: record)
        }
    }

    private func simulate(_ options: FleetOptions, limit: Duration?, record: SendingRecord?) async throws {
        let (key, settings) = try ClientAccess.credentials(for: options.servers.map(\.description))
        let run = SendingRun(label: "starling.simulate")
        let total = options.messagesCountMax.map { $0 * options.devices.count * SignalProfile.usual.count }
        try await HTTPReadingSender.withClient(settings) { client in
            let fleet = Fleet(
                options: options, sender: HTTPReadingSender(client: client, key: key), clock: run.clock,
                ledger: run.ledger,
                record: record)
            try await run.serve(fleet, total: total, limit: limit)
        }
        let summary = ProgressLine.summary(run.ledger.counts, devices: options.devices.count, seconds: run.seconds)
        StandardOutput.put(ShownText(trustedText: summary))
    }

    private func replay(_ path: String, _ reading: HistoryOptions, to servers: [ServerAddress]) async throws {
        var sorter = ReadingSorter()
        let files = try HistoryFiles([path], reading) { try sorter.add($0) }
        files.tellProblems()
        try files.checkNotEmpty()
        StandardError.put(files.understanding)
        if reading.device == nil, files.devices.count == 1 {
            StandardError.put(
                "\(path): its rows are sent as device \(files.devices.abridged), type \(files.metrics.abridged); use --device to change the name"
            )
        }
        let run = SendingRun(label: "starling.simulate")
        let replay = try await run.replay(
            sorter.finish(), of: files, isImport: false, pace: options.pace(), to: servers, seed: options.seed)
        let counts = run.ledger.counts
        let summary = ProgressLine.summary(
            counts, distinct: replay.distinctCount, skipped: files.skippedCount, seconds: run.seconds)
        StandardOutput.put(ShownText(trustedText: summary))
        if counts.buffered > 0 {
            throw Failure("stopped before all rows were acknowledged; run the same command again to finish")
        }
        if counts.accepted == 0 {
            throw Failure("the server accepted no rows; \(run.ledger.lastError ?? "it gave no reason")")
        }
    }
}
