import Ports
import Telemetry

/// One reading as a row of the table `readings`.
struct SQLiteCommitRow {
    var series: Int64
    var time: Int64
    var value: Double
    var score: Double
    var model: Int64
    /// The reading's batch and its index there, needed to quarantine it.
    var batch: Int32
    var index: Int32
    var result: UInt8
    var isLate: Bool
    /// An index into `SQLiteCommitRows.reasons`, or -1. A row without references is cheap to sort.
    var reason: Int32
}

/// A transaction's readings in primary key order. Adjacent rows share a B-tree page, so SQLite seeks once per page
/// instead of once per row, and each series' count is written once.
struct SQLiteCommitRows {
    private(set) var rows: [SQLiteCommitRow] = []
    private(set) var reasons: [String] = []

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
            rows.append(
                SQLiteCommitRow(
                    series: id, time: readings.times[index].microseconds, value: readings.values[index],
                    score: verdicts.scores[index], model: models[Int(verdicts.modelIndices[index])],
                    batch: number, index: Int32(truncatingIfNeeded: index),
                    result: verdicts.results[index].rawValue, isLate: verdicts.isLate[index],
                    reason: reason == nil ? -1 : Int32(truncatingIfNeeded: reasons.count - 1)))
        }
        return leftOut
    }

    /// Sorts by series, time and arrival, so that the first of two duplicates is kept.
    mutating func sort() {
        rows.sort { one, other in
            if one.series != other.series { return one.series < other.series }
            if one.time != other.time { return one.time < other.time }
            if one.batch != other.batch { return one.batch < other.batch }
            return one.index < other.index
        }
    }
}
