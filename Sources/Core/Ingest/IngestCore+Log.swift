import Ports
import Telemetry

/// Reads the log: at startup to find unscored readings (replay), and later to reload evicted entries (backfill).
extension IngestCore {
    /// Replay state: the batches read from the log whose verdicts have not been found yet.
    struct Replay: Hashable, Sendable {
        var from = LogPosition.start
        var unscored: [LogPosition: ReadingBatch] = [:]
        /// The keys of `unscored` in ascending order. May include keys that were since removed.
        var order: [LogPosition] = []
        var unscoredReadings = 0
        /// Where to resume once the owners have caught up with the readings found so far.
        var paused: LogCursor?
        /// The pending or failed read, its failure count, and its retry time.
        var reading = ReadStart.position(.start)
        var failures = 0
        var retryAt: Moment?

        mutating func found(_ position: LogPosition, _ batch: ReadingBatch) {
            guard order.last.map({ $0 < position }) ?? true else { return }
            unscored[position] = batch
            order.append(position)
            unscoredReadings += batch.count
        }

        /// Removes the batches that a verdict record covers. Positions already stored or removed are ignored.
        mutating func judged(_ positions: Range<LogPosition>) {
            let first = order.partitionPoint { $0 < positions.lowerBound }
            for position in order[first...].prefix(while: { $0 < positions.upperBound }) {
                if let batch = unscored.removeValue(forKey: position) { unscoredReadings -= batch.count }
            }
            if order.count > 1_024, order.count > 4 * unscored.count { order.removeAll { unscored[$0] == nil } }
        }
    }

    // MARK: Replay

    mutating func beginReplay(from position: LogPosition, _ now: Moment, _ effects: inout [Effect]) {
        phase = .replaying
        replay = Replay()
        replay.from = position
        guard position < end else { return endReplay(now) }
        replay.reading = .position(position)
        effects.append(.readLog(.replay, log, replay.reading))
    }

    mutating func replayRead(
        _ records: [LogRecord], next: LogCursor, isAtEnd: Bool, _ now: Moment
    ) {
        guard phase == .replaying else { return }
        replay.failures = 0
        for record in records {
            switch record {
            case .readings(let position, let batch):
                if position + batch.count > replay.from { replay.found(position, batch) }
            case .verdicts(let position, let verdicts):
                replay.judged(position..<(position + verdicts.count))
            }
        }
        if isAtEnd { return endReplay(now) }
        replay.paused = next
        // A crash never leaves this many readings unscored, but a log with a new ID has no verdicts at all. Load it in
        // portions, as fast as the owners score them.
        if replay.unscoredReadings >= limits.replayReadingsMax { enterReplayed(now) }
    }

    /// Continues the replay when memory has room for more unscored readings.
    mutating func replayNext(_ now: Moment, _ effects: inout [Effect]) {
        if phase == .replaying, let retryAt = replay.retryAt, retryAt <= now {
            replay.retryAt = nil
            return effects.append(.readLog(.replay, log, replay.reading))
        }
        guard phase == .replaying, let cursor = replay.paused, unscoredReadings < limits.scoringReadingsMax else {
            return
        }
        replay.paused = nil
        replay.reading = .cursor(cursor)
        effects.append(.readLog(.replay, log, replay.reading))
    }

    private mutating func enterReplayed(_ now: Moment) {
        for position in replay.order {
            // The checkpoint may have arrived after this batch was read. Stored readings need no verdict.
            guard let batch = replay.unscored[position], position + batch.count > checkpoint?.position ?? .start else {
                continue
            }
            enter(IngestEntry(position: position, readings: batch, since: now), now)
        }
        let from = replay.from
        let paused = replay.paused
        replay = Replay()
        replay.from = from
        replay.paused = paused
    }

    private mutating func endReplay(_ now: Moment) {
        enterReplayed(now)
        replay = Replay()
        phase = .running
    }

    // MARK: Backfill

    /// Stores the readings between the checkpoint and the first entry in memory.
    mutating func storeFromLog(
        _ row: Checkpoint, upTo target: LogPosition, _ effects: inout [Effect]
    ) {
        var gap = backfill ?? Backfill(from: row.position)
        guard !gap.isReading else { return }
        backfill = nil  // keeps the arrays uniquely referenced, avoiding copy-on-write
        defer { backfill = gap }
        // More entries were evicted since the backfill reached the end of the log, so keep reading.
        if gap.isAtEnd, row.position >= gap.covers { gap.isAtEnd = false }
        let target = gap.isAtEnd ? min(target, gap.covers) : target
        gap.advance(from: row.position, to: target, readingsMax: commitMax)
        gap.cutReady(after: search.readingsMax ?? .max, before: target)
        let isExhausted = gap.isExhausted(before: target)
        guard isExhausted || gap.readyReadings >= commitMax else {
            return effects.append(.readLog(.backfill, log, gap.order(upTo: target)))
        }
        let batches = gap.takeReady()
        // Gaps between batches, and before the target once the log is exhausted, are readings lost on disk.
        var next = row.position
        var damaged: UInt64 = 0
        for batch in batches {
            damaged += batch.position - next
            next = batch.end
        }
        if isExhausted {
            damaged += target - next
            next = max(next, target)
        }
        commit(
            StoreTransaction(
                log: log, writer: writer, start: row.position, end: next, batches: batches, damaged: damaged,
                accepted: accepted(through: next)), &effects)
    }

    mutating func backfillRead(_ records: [LogRecord], next: LogCursor, isAtEnd: Bool) {
        guard var gap = backfill, gap.isReading else { return }
        backfill = nil
        gap.take(records, next: next, isAtEnd: isAtEnd)
        backfill = gap
    }

    mutating func logReadFailed(_ purpose: ReadPurpose, _ now: Moment) {
        readFailures += 1
        switch purpose {
        case .replay:
            guard phase == .replaying else { return }
            replay.failures += 1
            if replay.failures < limits.replayTriesMax {
                replay.retryAt = now.advanced(byMicroseconds: limits.replayRetry)
            } else {
                // Unreadable records cannot be scored. Backfill later stores them `unscored` or counts them as damaged.
                endReplay(now)
            }
        case .backfill:
            guard phase == .running else { return }
            backfill = nil
            askStoreLater(now)
        case .copy: copyReadFailed(now)
        }
    }
}
