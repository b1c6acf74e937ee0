import Ports
import SQL
import Telemetry

/// One reading as a row of the table `readings`.
struct PostgresCommitRow {
    var series: Int64
    var time: Instant
    var value: Double
    var score: Double
    var model: Int32
    /// The reading's batch and its index there, needed to quarantine it.
    var batch: Int32
    var index: Int32
    var result: UInt8
    var isLate: Bool
    var reason: String?
}

/// A refused reading and the reason for its refusal.
struct RefusedRow {
    let batch: Int
    let index: Int
    let reason: String
}

/// A transaction's readings, deduplicated and sorted by primary key. Adjacent rows then share index pages, and all
/// nodes lock keys in the same order.
struct PostgresCommitRows {
    private(set) var rows: [PostgresCommitRow] = []
    private(set) var duplicates: UInt64 = 0
    private(set) var refused: [RefusedRow] = []
    private(set) var unscored: [UnscoredTable.Note] = []

    init(reserving count: Int) {
        rows.reserveCapacity(count)
    }

    /// Adds the readings of a batch.
    /// - Parameters:
    ///   - series: the id of each of the batch's series; nil for those of deleted devices and those with a bad name.
    ///   - badNames: why the readings of a series are refused, by its index.
    ///   - aside: why single readings are refused, by their index.
    ///   - models: the number of each of the verdicts' models.
    /// - Returns: how many were left out because their device was deleted.
    mutating func append(
        _ batch: ScoredBatch, number: Int, series: [Int64?], badNames: [Int: String], aside: [Int: String],
        models: [Int32]
    ) -> UInt64 {
        let readings = batch.readings
        let verdicts = batch.verdicts
        var leftOut: UInt64 = 0
        for index in 0..<readings.count {
            let place = Int(readings.seriesIndices[index])
            let (time, value) = (readings.times[index], readings.values[index])
            if let reason = aside[index], series[place] != nil || badNames[place] != nil {
                refused.append(RefusedRow(batch: number, index: index, reason: reason))
                continue
            }
            guard let id = series[place] else {
                if let reason = badNames[place] {
                    refused.append(RefusedRow(batch: number, index: index, reason: reason))
                } else {
                    leftOut += 1
                }
                continue
            }
            guard value.isFinite, PostgresTime.isExact(time) else {
                let reason = value.isFinite ? "the time is none that the store can hold" : "the value is not finite"
                refused.append(RefusedRow(batch: number, index: index, reason: reason))
                continue
            }
            let isScored = verdicts.results[index] != .unscored
            if !isScored || verdicts.isLate[index], batch.awaitsOwner(index) {
                unscored.append((id, time.microseconds, isScored))
            }
            rows.append(
                PostgresCommitRow(
                    // Adding zero normalizes −0 to 0.
                    series: id, time: time, value: value + 0, score: verdicts.scores[index],
                    model: models[Int(verdicts.modelIndices[index])], batch: Int32(truncatingIfNeeded: number),
                    index: Int32(truncatingIfNeeded: index), result: verdicts.results[index].rawValue,
                    isLate: verdicts.isLate[index], reason: verdicts.reasons.isEmpty ? nil : verdicts.reasons[index]))
        }
        return leftOut
    }

    /// Rounds the scores of normal readings down to 256ths. TimescaleDB compresses a number by its trailing zero bits, so
    /// these take about one byte instead of eight, which hundredths would not.
    mutating func cutScores() {
        for index in rows.indices where rows[index].result == ScoreResult.normal.rawValue {
            rows[index].score = (rows[index].score * 256).rounded(.down) / 256
        }
    }

    /// Sorts by key and removes duplicates, keeping the first received.
    mutating func sortAndDeduplicate() {
        rows.sort { one, other in
            if one.series != other.series { return one.series < other.series }
            if one.time != other.time { return one.time < other.time }
            if one.value != other.value { return one.value < other.value }
            return (one.batch, one.index) < (other.batch, other.index)
        }
        var kept = 0
        for index in rows.indices {
            if kept > 0, rows[kept - 1].hasKey(of: rows[index]) {
                duplicates += 1
                continue
            }
            rows[kept] = rows[index]
            kept += 1
        }
        rows.removeLast(rows.count - kept)
    }
}

extension PostgresCommitRow {
    fileprivate func hasKey(of other: PostgresCommitRow) -> Bool {
        series == other.series && time == other.time && value == other.value
    }
}
