import Blocks
import Platform
package import Ports
import SQL
import Synchronization
import Telemetry

/// Copies an embedded store that no node uses into an empty PostgreSQL database.
///
/// The names come first, with their numbers. The readings then take the way of a node's commits, under a log of their own.
/// The last transaction copies all other tables and the flock's id. Until then nodes refuse the database.
package struct StoreMove: Sendable {
    private let source: SQLiteStore
    private let target: PostgresStore

    private static let log = LogID(high: 0, low: 1)
    private static let writer = WriterID(1)
    private static let readingsPerCommit = 20_000
    private static let names = ["devices", "series", "model_ids"]
    /// Tables that the commits fill, or that each store keeps in its own way.
    static let derived = [
        "readings", "reading_counts", "outlines", "packed_days", "fitted_series", "deleted_series", "witnesses",
        "steady_devices",
    ]

    package init(from source: SQLiteStore, to target: PostgresStore) { (self.source, self.target) = (source, target) }

    /// A second run after an interruption starts anew.
    /// - Parameter progress: Receives the number of readings copied so far.
    /// - Returns: The number of all readings.
    package func run(progress: (Int) -> Void = { _ in }) async throws(StoreError) -> Int {
        target.isMoveTarget.store(true, ordering: .relaxed)
        _ = (try await source.prepare(), try await target.prepare())
        let logs = try await target.checkpoints().map(\.log)
        guard logs.allSatisfy({ $0 == Self.log }),
            try await target.devices(after: nil, limit: 1).isEmpty || !logs.isEmpty
        else { throw StoreError(.unusable, "the database already holds a flock's data: name an empty one") }
        try await source.write("adding up counts") { try PendingCounts.settle($0) }
        let before = try await source.checkpoints()
        let row = try await target.register(log: Self.log, node: "move-store", by: Self.writer, replacing: nil)
        try await copy(Self.names, first: "TRUNCATE \(Self.derived.joined(separator: ", "))")
        let count = try await copyReadings(from: row.position, progress: progress)
        guard try await source.checkpoints() == before else {
            throw StoreError(.unusable, "a node used the embedded store meanwhile: stop all nodes, and run this again")
        }
        let rest = PostgresMigrations.tables.filter { !Self.derived.contains($0) }
        try await copy(rest, first: "DELETE FROM reading_counts", withFlock: true)
        return count
    }

    /// Keeps a node from serving a part of the readings as if it were all.
    static func refuseUnfinished(_ link: Link, _ url: PostgresURL) throws(Failure) {
        guard try link.query("SELECT 1 FROM checkpoints WHERE log = $1", [.uuid(log)]).count > 0 else { return }
        throw .store(StoreError(.unusable, "the move into \(url) is unfinished: run 'starling move-store' again"))
    }

    /// Replaces the rows of these tables in one transaction.
    private func copy(_ tables: [String], first: String, withFlock: Bool = false) async throws(StoreError) {
        let place = DatabaseLocation(unchecked: source.path)
        try await target.write("copying tables") { link in
            let file = try SQLiteOpening.reader(place) { SystemClock().instant }
            try link.script(first)
            for table in tables + (withFlock ? ["flock"] : []) { try TableMove.copy(table, from: file, to: link) }
            guard withFlock else { return }
            try link.run(
                "UPDATE flock SET schema_version = $1 + \(LatestView.isMade)::integer",
                [.int64(Int64(PostgresMigrations.newest))])
        }
    }

    private func copyReadings(from start: LogPosition, progress: (Int) -> Void) async throws(StoreError) -> Int {
        var (position, after) = (start, StoredReading(series: 0, time: .min, value: 0))
        while case let page = try await page(after: after), let last = page.last {
            let end = try await commit(page[...], at: position)
            (position, after) = (end, last.stored)
            progress(Int(position - start))
        }
        guard try await target.checkpoint(of: Self.log)?.discarded == 0 else {
            throw StoreError(.unusable, "the database has refused readings: its table quarantine says why")
        }
        return Int(position - start)
    }

    private struct Named: Sendable {
        let stored: StoredReading
        let series: Series
        let model: ModelID
    }

    private func page(after last: StoredReading) async throws(StoreError) -> [Named] {
        try await source.scanning("reading readings") { tables in
            let models = try tables.connection.select("SELECT id, name, version FROM model_ids", []) {
                ($0.int64(0), $0.model(1, 2))
            }
            let model = Dictionary(models) { first, _ in first }
            let select = try tables.connection.prepare(
                """
                SELECT series.id, name, metric FROM series CROSS JOIN devices ON devices.id = series.device
                WHERE series.id >= ? ORDER BY series.id
                """)
            try select.bind(last.series, 1)
            var page: [Named] = []
            while page.count < Self.readingsPerCommit, try select.step() {
                let (id, series) = (select.int64(0), select.series(1, 2))
                try tables.scan(id, (id == last.series ? last.time : .min)...Int64.max) { readings in
                    page += readings.filter(last.precedes).map {
                        Named(stored: $0, series: series, model: model[$0.model] ?? .none)
                    }
                    return page.count < Self.readingsPerCommit
                }
            }
            return page
        }
    }

    /// A commit that spans too many years for the server is halved.
    private func commit(_ page: ArraySlice<Named>, at start: LogPosition) async throws(StoreError) -> LogPosition {
        var (readings, verdicts) = (ReadingBatch.Builder(receivedAt: .distantFuture), VerdictBatch())
        for one in page {
            let stored = one.stored
            readings.append(Reading(series: one.series, time: Instant(microseconds: stored.time), value: stored.value))
            verdicts.append(
                Verdict(
                    result: stored.result, score: stored.score, model: one.model, isLate: stored.isLate,
                    reason: stored.reason))
        }
        let batch = ScoredBatch(position: start, readings: readings.build(), verdicts: verdicts)
        do throws(StoreError) {
            return try await target.commit(
                StoreTransaction(
                    log: Self.log, writer: Self.writer, start: start, end: batch.end, batches: [batch], damaged: 0,
                    accepted: batch.end)
            ).position
        } catch {
            guard error.code == .refused, page.count > 1 else { throw error }
            let middle = try await commit(page.prefix(page.count / 2), at: start)
            return try await commit(page.dropFirst(page.count / 2), at: middle)
        }
    }
}
