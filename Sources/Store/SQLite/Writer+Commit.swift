import Blocks
import CDatabases
import Logging
import Platform
import Ports
import SQL
import Telemetry

extension Writer {
    /// Atomically stores readings and advances a log's checkpoint; see `ReadingStore.commit`.
    func commit(_ transaction: StoreTransaction) throws(StoreError) -> (row: Checkpoint, isMergeDue: Bool) {
        let count = transaction.readingsCount
        if let error = transaction.imbalance { throw error }
        let now = clock()
        let done = try self.transaction("storing \(count) readings", for: .bulk) { session, connection in
            let row = try connection.checkpoint(of: transaction.log)
            guard var row, row.position == transaction.start, row.writer == transaction.writer else {
                throw transaction.conflict(with: row)
            }
            var step = SQLiteCommitStep(session: session, tables: ReadingTables(connection, damage: damage), now: now)
            try step.store(transaction)
            row.position = transaction.end
            row.accepted = transaction.accepted
            row.stored &+= step.stored
            row.duplicates &+= step.duplicates
            row.discarded &+= step.discarded
            row.damaged &+= transaction.damaged
            let update = CheckpointTable.write(row)
            try connection.run(update.sql, update.values)
            try writeHeard(connection)
            return (row: row, refusals: step.refusals, isMergeDue: step.isMergeDue)
        }
        heard = [:]
        if let first = done.refusals.first {
            log.warning(
                "the store refused readings; they are in its quarantine table",
                metadata: ["count": "\(done.refusals.count)", "first": "\(first.reason)"])
        }
        return (done.row, done.isMergeDue)
    }

    /// A dry run of `commit` that is rolled back; see `ReadingStore.rehearse`.
    func rehearse(_ batches: [ScoredBatch]) throws(StoreError) -> Int {
        let transaction = StoreTransaction(rehearsing: batches)
        let now = clock()
        return try self.transaction("trying \(transaction.readingsCount) readings", for: .trial) {
            session, connection in
            var step = SQLiteCommitStep(session: session, tables: ReadingTables(connection, damage: damage), now: now)
            try step.store(transaction)
            return Int(clamping: step.stored)
        }
    }
}

/// The state and counters of one commit.
private struct SQLiteCommitStep {
    struct Refusal {
        let batch: Int
        let index: Int
        let reason: String

        init(batch: Int, index: Int, reason: String) {
            self.batch = batch
            self.index = index
            self.reason = reason
        }

        init(row: SQLiteCommitRow, reason: String) {
            self.init(batch: Int(row.batch), index: Int(row.index), reason: reason)
        }
    }

    let session: WriteSession
    let tables: ReadingTables
    let now: Instant
    var stored: UInt64 = 0
    var duplicates: UInt64 = 0
    var discarded: UInt64 = 0
    var refusals: [Refusal] = []
    var isMergeDue = false
    /// The error for the last row that a constraint or trigger rejected.
    var refusedByTable: String?

    /// The series that this commit has created.
    var created: [Int64] = []

    private var connection: SQLiteConnection { tables.connection }

    mutating func store(_ whole: StoreTransaction) throws(StoreError) {
        let newest = try connection.int64(DeedTable.newest).map(Instant.init(microseconds:))
        let transaction = try DeedTable.sift(whole, newest: newest, now: SystemClock().instant, connection)
        discarded = UInt64(whole.readingsCount - transaction.readingsCount)
        guard let oldest = transaction.batches.map(\.readings.receivedAt).min() else { return }
        let question = BackdatedTable.clock(of: transaction.log)
        let clock = try connection.select(question.sql, question.values, BackdatedTable.clock(in:)).first
        for note in BackdatedTable.noting(transaction, after: clock, .sqlite) {
            try connection.run(note.sql, note.values)
        }
        let tombstones = try Tombstones(connection, since: oldest)
        let directory = SeriesDirectory(session: session, connection: connection)
        try directory.align()
        var rows = SQLiteCommitRows(reserving: transaction.readingsCount)
        for (number, batch) in transaction.batches.enumerated() {
            var aside = transaction.reasonsAside(in: batch)
            let isStored = aside.isEmpty ? nil : Self.seriesStored(of: batch, aside: aside)
            var series = session.series.ids(of: batch.readings.series)
            for index in series.indices where series[index] == nil || tombstones.mayCover || isStored != nil {
                let one = batch.readings.series[index]
                if try tombstones.cover(one.device, receivedAt: batch.readings.receivedAt) {
                    series[index] = nil
                    for reading in aside.keys where Int(batch.readings.seriesIndices[reading]) == index {
                        aside[reading] = nil
                    }
                } else if isStored?[index] == false {
                    series[index] = nil
                } else if series[index] == nil {
                    series[index] = try id(of: one, in: directory)
                }
            }
            var models: [Int64] = []
            for model in batch.verdicts.models { models.append(try directory.number(of: model)) }
            refusals += aside.sorted { $0.key < $1.key }.map { Refusal(batch: number, index: $0.key, reason: $0.value) }
            discarded += rows.append(
                batch, number: Int32(truncatingIfNeeded: number), series: series, models: models, aside: aside)
        }
        try insert(&rows)
        // If every row was rejected, the table may be at fault rather than the rows; the caller decides.
        if stored == 0, let refusedByTable { throw StoreError(.refused, refusedByTable) }
        if !refusals.isEmpty { try moveToQuarantine(transaction) }
    }

    private mutating func id(of series: Series, in directory: SeriesDirectory) throws(StoreError) -> Int64 {
        if let id = try directory.knownID(of: series) { return id }
        let id = try directory.add(series, now: now)
        created.append(id)
        return id
    }

    /// Whether any reading of a series is to be stored, by the series' index.
    private static func seriesStored(of batch: ScoredBatch, aside: [Int: String]) -> [Bool] {
        var isStored = [Bool](repeating: false, count: batch.readings.series.count)
        for index in 0..<batch.readings.count where aside[index] == nil {
            isStored[Int(batch.readings.seriesIndices[index])] = true
        }
        return isStored
    }

    private mutating func insert(_ rows: inout SQLiteCommitRows) throws(StoreError) {
        refusals += rows.takeUnstorable().map { Refusal(row: $0.row, reason: $0.reason) }
        let count = rows.rows.count
        for note in UnscoredTable.noting(rows.unscored, .sqlite) { try connection.run(note.sql, note.values) }
        let layout = try tables.layout(beforeStoring: count)
        var counts = PackedCounts()
        if layout.writesBlocks {
            var readings = rows.readings
            try session.newest.catchUp(with: layout.commits, tables)
            for series in created { session.newest[series] = .min }
            let known = try tables.duplicates(among: readings, newest: &session.newest, withRows: try tables.hasRows())
            if !known.isEmpty { readings.removeSubranges(RangeSet(known, within: readings)) }
            for segment in readings[...].segments {
                counts.append(Int64(segment.count), to: readings[segment.lowerBound].series)
            }
            (stored, duplicates) = (UInt64(readings.count), UInt64(count - readings.count))
            if !readings.isEmpty {
                session.newest.commit = try tables.append(readings, after: layout.commits)
                isMergeDue = MergePlan(try tables.runs(), commit: session.newest.commit) != nil
            }
        } else {
            var unknown = NewestTimes()
            rows.sortWithoutDuplicates()
            if layout.isClosedToOlder {
                rows.remove(try tables.duplicates(among: rows.readings, newest: &unknown, withRows: false))
            }
            duplicates = UInt64(count - rows.rows.count)
            try insertAsRows(rows, &counts)
        }
        try PendingCounts.write(counts, connection)
    }

    private mutating func insertAsRows(_ rows: SQLiteCommitRows, _ counts: inout PackedCounts) throws(StoreError) {
        try ReadingInserts(connection, reasons: rows.reasons).insert(rows.rows) { row, outcome in
            switch outcome {
            case .stored:
                stored += 1
                counts.append(1, to: row.series)
            case .duplicate: duplicates += 1
            case .refused(let reason):
                refusals.append(Refusal(row: row, reason: reason))
                refusedByTable = reason
            }
        }
    }

    private mutating func moveToQuarantine(_ transaction: StoreTransaction) throws(StoreError) {
        discarded += UInt64(refusals.count)
        let room = SQLiteLimits.quarantineCountMax - Int(try connection.int64("SELECT COUNT(*) FROM quarantine") ?? 0)
        let insert = try connection.statement(
            """
            INSERT INTO quarantine (log, position, device, metric, time, value, reason, at)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?)
            """)
        for refusal in refusals.prefix(max(0, room)) {
            let batch = transaction.batches[refusal.batch]
            let reading = batch.readings[refusal.index]
            try insert.bind(transaction.log.description, 1)
            try insert.bind(Int64(bitPattern: (batch.position + refusal.index).readings), 2)
            try insert.bind(reading.series.device.text, 3)
            try insert.bind(reading.series.metric.text, 4)
            try insert.bind(reading.time.microseconds, 5)
            // Stored as text because the value may not be finite.
            try insert.bind("\(reading.value)", 6)
            try insert.bind(refusal.reason, 7)
            try insert.bind(now.microseconds, 8)
            try insert.run()
        }
    }
}

/// Checks for deletions since a transaction's oldest batch. Usually there are none, and lookups are skipped.
private struct Tombstones {
    private let lookUp: PreparedStatement?

    init(_ connection: SQLiteConnection, since oldest: Instant) throws(StoreError) {
        let newest = try connection.statement("SELECT MAX(time) FROM tombstones")
        defer { newest.reset() }
        let isNeeded = try newest.step() && !newest.isNull(0) && newest.int64(0) >= oldest.microseconds
        lookUp =
            isNeeded ? try connection.statement("SELECT time FROM tombstones WHERE device = ?") : nil
    }

    var mayCover: Bool { lookUp != nil }

    func cover(_ device: DeviceID, receivedAt: Instant) throws(StoreError) -> Bool {
        guard let lookUp else { return false }
        try lookUp.bind(device.text, 1)
        defer { lookUp.reset() }
        return try lookUp.step() && receivedAt.microseconds <= lookUp.int64(0)
    }
}
