package import Telemetry

/// A log's row in the store: the stored position and the ledger. For the readings before `position`, accepted = stored
/// + duplicates + discarded + damaged.
package struct Checkpoint: Hashable, Sendable {
    package var log: LogID
    package var node: String
    /// The only writer allowed to advance this checkpoint.
    package var writer: WriterID
    package var position: LogPosition
    /// The log's synced position when this row was written. Readings between `position` and here are `orphaned` if the
    /// log has no live node.
    package var accepted: LogPosition
    package var stored: UInt64
    package var duplicates: UInt64
    /// Readings that were received before they or their device were deleted, or were quarantined.
    package var discarded: UInt64
    package var damaged: UInt64

    package init(
        log: LogID, node: String, writer: WriterID, position: LogPosition = .start, accepted: LogPosition = .start,
        stored: UInt64 = 0, duplicates: UInt64 = 0, discarded: UInt64 = 0, damaged: UInt64 = 0
    ) {
        self.log = log
        self.node = node
        self.writer = writer
        self.position = position
        self.accepted = accepted
        self.stored = stored
        self.duplicates = duplicates
        self.discarded = discarded
        self.damaged = damaged
    }
}

/// Readings and their verdicts, starting at `position` in a log.
package struct ScoredBatch: Hashable, Sendable {
    package let position: LogPosition
    package let readings: ReadingBatch
    package let verdicts: VerdictBatch

    package init(position: LogPosition, readings: ReadingBatch, verdicts: VerdictBatch) {
        precondition(
            readings.count == verdicts.count, "\(verdicts.count) verdicts on \(readings.count) readings")
        self.position = position
        self.readings = readings
        self.verdicts = verdicts
    }

    package var end: LogPosition { position + readings.count }

    /// Whether a reading has missed its owner, or is late and may be part of a fault. No other search finds a late one if its
    /// owner dies before it has saved its state.
    package func awaitsOwner(_ index: Int) -> Bool {
        guard verdicts.results[index] != .unscored else { return true }
        guard verdicts.isLate[index],
            readings.receivedAt.microseconds(since: readings.times[index]) <= ReadingBatch.bufferedAgeMax
        else { return false }
        return verdicts.results[index] == .anomaly
            || verdicts[index].priority != nil
    }
}

/// Advances a log's checkpoint over the readings in `start..<end`, of which `damaged` were lost on disk.
package struct StoreTransaction: Hashable, Sendable {
    package let log: LogID
    package let writer: WriterID
    package let start: LogPosition
    package let end: LogPosition
    package let batches: [ScoredBatch]
    package let damaged: UInt64
    /// The log's current synced position, written to the checkpoint.
    package let accepted: LogPosition
    /// Readings in `batches` that the store refused earlier. They are quarantined instead of stored.
    package let aside: [SetAside]

    package init(
        log: LogID, writer: WriterID, start: LogPosition, end: LogPosition, batches: [ScoredBatch], damaged: UInt64,
        accepted: LogPosition, aside: [SetAside] = []
    ) {
        self.log = log
        self.writer = writer
        self.start = start
        self.end = end
        self.batches = batches
        self.damaged = damaged
        self.accepted = accepted
        self.aside = aside
    }

    /// Creates a dry-run transaction for `rehearse`. It belongs to no log and must never be committed.
    package init(rehearsing batches: [ScoredBatch]) {
        let end = LogPosition.start + batches.reduce(0) { $0 + $1.readings.count }
        self.init(
            log: LogID(high: 0, low: 0), writer: .unclaimed, start: .start, end: end, batches: batches, damaged: 0,
            accepted: end)
    }

    package var readingsCount: Int { batches.reduce(0) { $0 + $1.readings.count } }

    /// The quarantine reasons for a batch's readings, by index. Usually empty.
    package func reasonsAside(in batch: ScoredBatch) -> [Int: String] {
        var reasons: [Int: String] = [:]
        for one in aside where one.positions.overlaps(batch.position..<batch.end) {
            let part = one.positions.clamped(to: batch.position..<batch.end)
            for index in Int(part.lowerBound - batch.position)..<Int(part.upperBound - batch.position) {
                reasons[index] = one.reason
            }
        }
        return reasons
    }
}

/// Readings that a transaction moves to quarantine, and why.
package struct SetAside: Hashable, Sendable {
    package let positions: Range<LogPosition>
    /// The store's error message when it refused the readings.
    package let reason: String

    package init(positions: Range<LogPosition>, reason: String) {
        self.positions = positions
        self.reason = reason
    }
}
