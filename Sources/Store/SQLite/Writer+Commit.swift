import CDatabases
import Core
import Logging
import Telemetry

extension Writer {
    /// Atomically stores readings and advances a log's checkpoint; see `ReadingStore.commit`.
    func commit(_ transaction: StoreTransaction) throws(StoreError) -> Checkpoint {
        let count = transaction.readingsCount
        if let error = transaction.imbalance { throw error }
        let now = clock()
        let done = try self.transaction("storing \(count) readings") { session, connection in
            let row = try connection.checkpoint(of: transaction.log)
            guard var row, row.position == transaction.start, row.writer == transaction.writer else {
                throw transaction.conflict(with: row)
            }
            var step = SQLiteCommitStep(session: session, connection: connection, now: now)
            try step.store(transaction)
            row.position = transaction.end
            row.accepted = transaction.accepted
            row.stored &+= step.stored
            row.duplicates &+= step.duplicates
            row.discarded &+= step.discarded
            row.damaged &+= transaction.damaged
            let update = CheckpointTable.write(row)
            try connection.run(update.sql, update.values)
            return (row: row, refusals: step.refusals)
        }
        if let first = done.refusals.first {
            log.warning(
                "the store refused readings; they are in its quarantine table",
                metadata: ["count": "\(done.refusals.count)", "first": "\(first.reason)"])
        }
        return done.row
    }

    /// A dry run of `commit` that is rolled back; see `ReadingStore.rehearse`.
    func rehearse(_ batches: [ScoredBatch]) throws(StoreError) -> Int {
        let transaction = StoreTransaction(rehearsing: batches)
        let now = clock()
        return try rolledBack("trying \(transaction.readingsCount) readings") {
            session, connection in
            var step = SQLiteCommitStep(session: session, connection: connection, now: now)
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
    let connection: SQLiteConnection
    let now: Instant
    var stored: UInt64 = 0
    var duplicates: UInt64 = 0
    var discarded: UInt64 = 0
    var refusals: [Refusal] = []
    /// The error for the last row that a constraint or trigger rejected.
    var refusedByTable: String?

    mutating func store(_ transaction: StoreTransaction) throws(StoreError) {
        guard let oldest = transaction.batches.map(\.readings.receivedAt).min() else { return }
        let tombstones = try Tombstones(connection, since: oldest)
        let directory = SeriesDirectory(session: session, connection: connection)
        try directory.align()
        var rows = SQLiteCommitRows(reserving: transaction.readingsCount)
        for (number, batch) in transaction.batches.enumerated() {
            var aside = transaction.reasonsAside(in: batch)
            let isStored = aside.isEmpty ? nil : Self.seriesStored(of: batch, aside: aside)
            var series: [Int64?] = []
            series.reserveCapacity(batch.readings.series.count)
            for (index, one) in batch.readings.series.enumerated() {
                if try tombstones.cover(one.device, receivedAt: batch.readings.receivedAt) {
                    series.append(nil)
                    for reading in aside.keys where Int(batch.readings.seriesIndices[reading]) == index {
                        aside[reading] = nil
                    }
                } else {
                    series.append(isStored?[index] == false ? nil : try directory.id(of: one, now: now))
                }
            }
            var models: [Int64] = []
            for model in batch.verdicts.models { models.append(try directory.number(of: model)) }
            refusals += aside.sorted { $0.key < $1.key }.map { Refusal(batch: number, index: $0.key, reason: $0.value) }
            discarded += rows.append(
                batch, number: Int32(truncatingIfNeeded: number), series: series, models: models, aside: aside)
        }
        rows.sort()
        try insert(rows.rows, reasons: rows.reasons)
        // If every row was rejected, the table may be at fault rather than the rows; the caller decides.
        if stored == 0, let refusedByTable { throw StoreError(.refused, refusedByTable) }
        if !refusals.isEmpty { try moveToQuarantine(transaction) }
    }

    /// Whether any reading of a series is to be stored, by the series' index.
    private static func seriesStored(of batch: ScoredBatch, aside: [Int: String]) -> [Bool] {
        var isStored = [Bool](repeating: false, count: batch.readings.series.count)
        for index in 0..<batch.readings.count where aside[index] == nil {
            isStored[Int(batch.readings.seriesIndices[index])] = true
        }
        return isStored
    }

    /// The hot loop, with one iteration per reading.
    private mutating func insert(_ rows: [SQLiteCommitRow], reasons: [String]) throws(StoreError) {
        let insert = try connection.statement(
            """
            INSERT INTO readings (series, time, value, score, result, late, model, reason)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?)
            ON CONFLICT (series, time, value) DO NOTHING
            """)
        var counts = PackedCounts()
        let pointer = insert.pointer
        var series: Int64 = 0
        var storedOfSeries: Int64 = 0
        for row in rows {
            if row.series != series {
                if storedOfSeries > 0 { counts.append(storedOfSeries, to: series) }
                stored += UInt64(storedOfSeries)
                series = row.series
                storedOfSeries = 0
                try insert.bind(series, 1)
            }
            guard row.value.isFinite else {
                refusals.append(Refusal(row: row, reason: "the value is not finite"))
                continue
            }
            // A failed binding would leave the last row's argument in place.
            let bound =
                sqlite3_bind_int64(pointer, 2, row.time) | sqlite3_bind_double(pointer, 3, row.value)
                | sqlite3_bind_double(pointer, 4, row.score) | sqlite3_bind_int(pointer, 5, Int32(row.result))
                | sqlite3_bind_int(pointer, 6, row.isLate ? 1 : 0) | sqlite3_bind_int64(pointer, 7, row.model)
            guard bound == SQLITE_OK else { throw .sqlite(bound, on: connection.pointer) }
            if row.reason >= 0 { try insert.bind(reasons[Int(row.reason)], 8) } else { sqlite3_bind_null(pointer, 8) }
            let result = sqlite3_step(pointer)
            if result == SQLITE_DONE {
                if sqlite3_changes(connection.pointer) > 0 { storedOfSeries += 1 } else { duplicates += 1 }
            } else if StoreError.refusesRow(result) {
                let reason = String(cString: sqlite3_errmsg(connection.pointer))
                refusals.append(Refusal(row: row, reason: reason))
                refusedByTable = reason
            } else {
                let error = StoreError.sqlite(result, on: connection.pointer)
                sqlite3_reset(pointer)
                throw error
            }
            sqlite3_reset(pointer)
        }
        if storedOfSeries > 0 { counts.append(storedOfSeries, to: series) }
        stored += UInt64(storedOfSeries)
        try PendingCounts.write(counts, connection)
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

    func cover(_ device: DeviceID, receivedAt: Instant) throws(StoreError) -> Bool {
        guard let lookUp else { return false }
        try lookUp.bind(device.text, 1)
        defer { lookUp.reset() }
        return try lookUp.step() && receivedAt.microseconds <= lookUp.int64(0)
    }
}
