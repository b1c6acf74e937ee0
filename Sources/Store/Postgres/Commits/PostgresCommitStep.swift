import Platform
import Ports
import SQL
import Telemetry

/// Atomically stores readings and advances a log's checkpoint; see `ReadingStore.commit`.
struct PostgresCommitStep {
    private let link: Link
    private var transaction: StoreTransaction
    private let cutsScores: Bool
    private var stored: UInt64 = 0
    private var duplicates: UInt64 = 0
    private var discarded: UInt64 = 0
    /// The number of stored readings by series ID.
    private(set) var counts: [Int64: Int64] = [:]
    /// The series that received readings old enough to fall into an existing outline.
    private(set) var late: Set<Int64> = []
    private(set) var refused: [RefusedRow] = []
    private var refusedByServer = 0
    /// The rows to insert, sorted by primary key.
    private var rows: [PostgresCommitRow] = []
    private var unscored: [UnscoredTable.Note] = []

    init(_ transaction: StoreTransaction, on link: Link, cutsScores: Bool = false) {
        self.cutsScores = cutsScores
        self.transaction = transaction
        self.link = link
    }

    mutating func run() throws(Failure) -> Checkpoint {
        if let error = transaction.imbalance { throw .store(error) }
        do throws(Failure) {
            let row = try commit()
            link.unsettledCommits += 1
            return row
        } catch {
            throw link.rolledBack(after: error)
        }
    }

    /// A dry run: stores the readings like `run`, without the checkpoint, and then rolls back.
    /// - Returns: The number of readings that would have been stored.
    mutating func rehearse() throws(Failure) -> Int {
        do throws(Failure) {
            let opening = try link.pipeline([.init("BEGIN"), DeletionLock.keepOut, Self.readFlock])
            try open(opening[2])
            let changes = ReadingCounts.statements(counts)
            if !changes.isEmpty { _ = try link.pipeline(changes) }
            try link.query("ROLLBACK")
            link.names.forget()
            return Int(clamping: stored)
        } catch {
            throw link.rolledBack(after: error)
        }
    }

    private mutating func commit() throws(Failure) -> Checkpoint {
        let opening = try link.pipeline([
            .init("BEGIN"), DeletionLock.keepOut, .init(shared: CheckpointTable.lock(transaction.log)),
            Self.readFlock, .init(shared: BackdatedTable.clock(of: transaction.log)),
        ])
        let found = try opening[2].decoded(CheckpointTable.row).first
        guard var row = found, row.position == transaction.start, row.writer == transaction.writer else {
            throw .store(transaction.conflict(with: found))
        }
        let flock = opening[3]
        try open(flock)
        row.position = transaction.end
        row.accepted = transaction.accepted
        row.stored &+= stored
        row.duplicates &+= duplicates
        row.discarded &+= discarded
        row.damaged &+= transaction.damaged
        let removal = Outline.removal(for: rows, now: flock.time(0, 2))
        late = removal.series
        let clock = try opening[4].decoded(BackdatedTable.clock(in:)).first
        let notes =
            UnscoredTable.noting(unscored, .postgres) + BackdatedTable.noting(transaction, after: clock, .postgres)
        let changes = ReadingCounts.statements(counts) + removal.statements + notes.map(Link.Statement.init(shared:))
        let ending = changes + [.init(shared: CheckpointTable.write(row)), .init("COMMIT")]
        try Link.checkCommitted(try link.pipeline(ending).last)
        return row
    }

    private static let readFlock = Link.Statement(
        "SELECT \(NameCache.stamp), (SELECT max(time) FROM tombstones), now(), (\(DeedTable.newest)) FROM flock")

    /// Stores the readings, given what `readFlock` found.
    private mutating func open(_ flock: Rows) throws(Failure) {
        guard flock.count == 1 else {
            throw .store(StoreError(.unusable, "the flock row is gone: restore a backup"))
        }
        link.names.align(stamp: flock.text(0, 0))
        let count = transaction.readingsCount
        transaction = try DeedTable.sift(
            transaction, newest: flock.timeIfAny(0, 3), now: SystemClock().instant, link)
        discarded = UInt64(count - transaction.readingsCount)
        try store(newestTombstone: flock.isNull(0, 1) ? nil : flock.time(0, 1))
    }

    private mutating func store(newestTombstone: Instant?) throws(Failure) {
        guard let oldest = transaction.batches.map(\.readings.receivedAt).min() else { return }
        let tombstones = try newestTombstone.map { $0 >= oldest } == true ? self.tombstones(since: oldest) : [:]
        func isDeleted(_ series: Series, _ batch: ScoredBatch) -> Bool {
            tombstones[series.device].map { batch.readings.receivedAt <= $0 } ?? false
        }
        let aside = transaction.batches.map { transaction.reasonsAside(in: $0) }
        let names = zip(transaction.batches, aside).map { Self.reasonsAgainstNames(of: $0, aside: $1) }
        var wanted: Set<Series> = []
        var models: Set<ModelID> = []
        let cached = transaction.batches.map { $0.readings.series.map { link.names[$0]?.series } }
        for (number, batch) in transaction.batches.enumerated() {
            for (index, series) in batch.readings.series.enumerated()
            where cached[number][index] == nil && !isDeleted(series, batch) && names[number][index] == nil {
                wanted.insert(series)
            }
            models.formUnion(batch.verdicts.models)
        }
        let directory = NameDirectory(link: link)
        let ids = try directory.ids(of: wanted)
        let numbers = try directory.numbers(of: models)
        var rows = PostgresCommitRows(reserving: transaction.readingsCount)
        for (number, batch) in transaction.batches.enumerated() {
            var badNames = names[number]
            let series = batch.readings.series.enumerated().map { index, series -> Int64? in
                guard isDeleted(series, batch) else {
                    return badNames[index] == nil ? cached[number][index] ?? ids[series] : nil
                }
                badNames[index] = nil
                return nil
            }
            discarded += rows.append(
                batch, number: number, series: series, badNames: badNames, aside: aside[number],
                models: batch.verdicts.models.map { numbers[$0] ?? 0 })
        }
        if cutsScores { rows.cutScores() }
        rows.sortAndDeduplicate()
        unscored = rows.unscored
        duplicates = rows.duplicates
        refused = rows.refused
        self.rows = rows.rows
        try insert(self.rows[...])
        try checkOthersWentIn()
        try setAside()
    }

    /// The deletion times, since `oldest`, of the devices in this transaction.
    private func tombstones(since oldest: Instant) throws(Failure) -> [DeviceID: Instant] {
        let devices = Set(transaction.batches.flatMap { $0.readings.series.map(\.device) })
            .filter { SafeText.isStorable($0.text) }
        let rows = try link.query(
            "SELECT device, time FROM tombstones WHERE device = ANY ($1) AND time >= $2",
            [.texts(devices.map(\.text)), .time(oldest)])
        var times: [DeviceID: Instant] = [:]
        for row in rows.indices { times[DeviceID(unchecked: rows.text(row, 0))] = rows.time(row, 1) }
        return times
    }

    /// The series that must not be looked up or inserted, by index and with the reason: those with unstorable names and
    /// those whose readings are all quarantined.
    private static func reasonsAgainstNames(of batch: ScoredBatch, aside: [Int: String]) -> [Int: String] {
        var reasons: [Int: String] = [:]
        for (index, reason) in aside { reasons[Int(batch.readings.seriesIndices[index])] = reason }
        if !reasons.isEmpty {
            for index in 0..<batch.readings.count where aside[index] == nil {
                reasons[Int(batch.readings.seriesIndices[index])] = nil
            }
        }
        for (index, series) in batch.readings.series.enumerated()
        where !SafeText.isStorable(series.device.text) || !SafeText.isStorable(series.metric.text) {
            reasons[index] = "the name of the device or the metric cannot be stored"
        }
        return reasons
    }

    // MARK: Rows

    /// Tries COPY first: it is twice as fast as the alternatives, and duplicates are rare.
    private mutating func insert(_ rows: ArraySlice<PostgresCommitRow>) throws(Failure) {
        guard !rows.isEmpty else { return }
        do throws(Failure) {
            try link.beginCopy(
                "\(link.settings)SAVEPOINT load; COPY readings (\(CopyRows.columns)) FROM STDIN (FORMAT binary)")
            var copy = CopyRows(link)
            stored = UInt64(clamping: try copy.send(rows))
            for row in rows { counts[row.series, default: 0] += 1 }
        } catch {
            guard case .server(let state, _) = error, state.isUniqueViolation || state.refusesRow else { throw error }
            try link.script("ROLLBACK TO load")
            try merge(rows)
        }
    }

    /// Inserts the rows that do not exist yet. Rows that the server rejects are isolated by bisection.
    private mutating func merge(_ rows: ArraySlice<PostgresCommitRow>) throws(Failure) {
        do throws(Failure) {
            let added = try link.pipeline([.init("SAVEPOINT load"), Self.mergeStatement(rows)])[1]
            var count: UInt64 = 0
            for row in added.indices {
                counts[added.int64(row, 0), default: 0] &+= added.int64(row, 1)
                count &+= added.bits(row, 1)
            }
            stored &+= count
            duplicates += UInt64(rows.count) - min(UInt64(rows.count), count)
        } catch {
            guard case .server(let state, let message) = error, state.refusesRow else { throw error }
            try link.script("ROLLBACK TO load")
            if rows.count == 1, let row = rows.first {
                let reason = "\(message) (SQLSTATE \(state))"
                refused.append(RefusedRow(batch: Int(row.batch), index: Int(row.index), reason: reason))
                refusedByServer += 1
                return
            }
            try merge(rows.prefix(rows.count / 2))
            try merge(rows.dropFirst(rows.count / 2))
        }
    }

    private static func mergeStatement(_ rows: ArraySlice<PostgresCommitRow>) -> Link.Statement {
        .init(
            """
            WITH added AS (
                INSERT INTO readings (\(CopyRows.columns))
                SELECT series, time, value, score, model, result, late, nullif(reason, '')
                FROM unnest($1, $2, $3, $4, $5, $6, $7, $8)
                    AS rows (series, time, value, score, model, result, late, reason)
                ON CONFLICT (series, time, value) DO NOTHING RETURNING series)
            SELECT series, count(*) FROM added GROUP BY series
            """,
            [
                .int64s(rows.map(\.series)), .times(rows.map(\.time)), .doubles(rows.map(\.value)),
                .doubles(rows.map(\.score)), .int32s(rows.map(\.model)), .int16s(rows.map { Int16($0.result) }),
                .bools(rows.map(\.isLate)), .texts(rows.map { $0.reason ?? "" }),
            ])
    }

    /// Throws if the server rejected every row. The table may be at fault rather than the rows; the caller decides.
    private func checkOthersWentIn() throws(Failure) {
        guard stored == 0, let last = refused.last, refusedByServer > 0 else { return }
        throw .store(StoreError(.refused, last.reason))
    }

    private mutating func setAside() throws(Failure) {
        guard !refused.isEmpty else { return }
        discarded += UInt64(refused.count)
        let count = try link.query("SELECT count(*) FROM quarantine").int64(0, 0)
        let kept = refused.prefix(Int(max(0, PostgresLimits.quarantineCountMax - max(0, count))))
        guard !kept.isEmpty else { return }
        let readings = kept.map { transaction.batches[$0.batch].readings[$0.index] }
        let positions = kept.map { Int64(bitPattern: (transaction.batches[$0.batch].position + $0.index).readings) }
        try link.query(
            """
            INSERT INTO quarantine (log, position, device, metric, time, value, reason, at)
            SELECT $1, position, device, metric, time, value, reason, now()
            FROM unnest($2, $3, $4, $5, $6, $7) AS refused (position, device, metric, time, value, reason)
            """,
            [
                .uuid(transaction.log), .int64s(positions), .texts(readings.map(\.series.device.text)),
                .texts(readings.map(\.series.metric.text)), .times(readings.map(\.time)),
                // Stored as text so that non-finite values remain readable.
                .texts(readings.map { "\($0.value)" }), .texts(kept.map(\.reason)),
            ])
    }
}
