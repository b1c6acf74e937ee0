import Blocks
import Ports
import SQL
import Telemetry

/// One reading of a commit.
struct SQLiteCommitRow {
    var series: Int64
    var time: Int64
    var value: Double
    var score: Double
    var model: Int64
    /// The reading's batch and its index there, needed to quarantine it.
    var batch: Int32
    var index: Int32
    var result: ScoreResult
    var isLate: Bool
    /// An index into `SQLiteCommitRows.reasons`, or -1. A row without references is cheap to sort.
    var reason: Int32
}

/// A transaction's readings, which it puts in the store's order.
struct SQLiteCommitRows {
    private(set) var rows: [SQLiteCommitRow] = []
    private(set) var reasons: [String] = []
    private(set) var unscored: [UnscoredTable.Note] = []

    init(reserving count: Int) {
        rows.reserveCapacity(count)
    }

    /// Adds the readings of a batch.
    /// - Parameters:
    ///   - series: the id of each of the batch's series; nil for those of deleted devices.
    ///   - models: the number of each of the verdicts' models.
    ///   - aside: readings that are not to be stored, by their index.
    /// - Returns: how many were left out.
    mutating func append(
        _ batch: ScoredBatch, number: Int32, series: [Int64?], models: [Int64], aside: [Int: String]
    ) -> UInt64 {
        let readings = batch.readings
        let verdicts = batch.verdicts
        var leftOut: UInt64 = 0
        for index in 0..<readings.count {
            if !aside.isEmpty, aside[index] != nil { continue }
            guard let id = series[Int(readings.seriesIndices[index])] else {
                leftOut += 1
                continue
            }
            let reason = verdicts.reasons.isEmpty ? nil : verdicts.reasons[index]
            if let reason { reasons.append(reason) }
            let isScored = verdicts.results[index] != .unscored
            if !isScored || verdicts.isLate[index], batch.awaitsOwner(index) {
                unscored.append((id, readings.times[index].microseconds, isScored))
            }
            // Two places take a byte in a block instead of nine. Rows get the same, since a file later packs them as they are.
            let score = verdicts.scores[index]
            // Adding 0 to the value turns −0 into 0.
            rows.append(
                SQLiteCommitRow(
                    series: id, time: readings.times[index].microseconds, value: readings.values[index] + 0,
                    score: verdicts.results[index] == .normal ? ScoreColumn.cut(score) : score,
                    model: models[Int(verdicts.modelIndices[index])],
                    batch: number, index: Int32(truncatingIfNeeded: index),
                    result: verdicts.results[index], isLate: verdicts.isLate[index],
                    reason: reason == nil ? -1 : Int32(truncatingIfNeeded: reasons.count - 1)))
        }
        return leftOut
    }

    /// Removes the rows that no layout can hold.
    mutating func takeUnstorable() -> [(row: SQLiteCommitRow, reason: String)] {
        func isUnstorable(_ row: SQLiteCommitRow) -> Bool { !row.value.isFinite || row.score.isNaN }
        let taken = rows.filter(isUnstorable)
        if !taken.isEmpty { rows.removeAll(where: isUnstorable) }
        return taken.map { ($0, $0.value.isFinite ? "the score is not a number" : "the value is not finite") }
    }

    /// The indices of the rows by series, time and value. Of two duplicates, the first stays.
    private var order: [UInt32] { ReadingOrder.indices(of: rows.map { ($0.series, $0.time, $0.value) }) }

    mutating func sortWithoutDuplicates() { rows = order.map { [rows] in rows[Int($0)] } }

    mutating func remove(_ indices: [Int]) {
        if !indices.isEmpty { rows.removeSubranges(RangeSet(indices, within: rows)) }
    }

    /// The rows as blocks hold them, in order and without duplicates.
    var readings: [StoredReading] {
        order.map { index in
            let row = rows[Int(index)]
            return StoredReading(
                series: row.series, time: row.time, value: row.value,
                score: row.score, model: row.model,
                result: row.result, isLate: row.isLate, reason: row.reason < 0 ? nil : reasons[Int(row.reason)])
        }
    }
}
