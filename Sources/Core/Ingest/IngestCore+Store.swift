import Ports
import Telemetry

/// Stores readings from the checkpoint onward: from memory if they are still there, otherwise from the log.
extension IngestCore {
    /// The start position of the next transaction, once the checkpoint is known.
    private var nextToStore: LogPosition { checkpoint?.position ?? base }

    /// Evicts the oldest entries over the memory limit, provided their verdicts are in the log.
    mutating func evictLogged() {
        window.evictLogged(keeping: unscoredReadings + limits.storingReadingsMax, before: end)
    }

    mutating func storeNext(_ now: Moment, _ effects: inout [Effect]) {
        hold.look(at: window)
        switch store {
        case .reading, .committing, .rehearsing:
            return
        case .unknown(let retryAt):
            guard !phase.isRetired, now >= retryAt else { return }
            store = .reading
            effects.append(.readCheckpoint(log))
        case .idle:
            guard phase == .running, let row = checkpoint else { break }
            if let suspect = search.suspect { return examine(suspect, &effects) }
            let target = window.first?.position ?? end
            if row.position < target {
                storeFromLog(row, upTo: target, &effects)
            } else {
                backfill = nil
                storeFromMemory(row, now, &effects)
            }
            pollCheckpoint(now, &effects)
        }
        orderRetirement(now, &effects)
    }

    /// Polls the checkpoint periodically while there is nothing to store.
    private mutating func pollCheckpoint(_ now: Moment, _ effects: inout [Effect]) {
        guard store == .idle, phase == .running, backfill == nil,
            rowSeenAt.advanced(byMicroseconds: limits.checkpointPollInterval) <= now
        else { return }
        store = .reading
        effects.append(.readCheckpoint(log))
    }

    private mutating func storeFromMemory(_ row: Checkpoint, _ now: Moment, _ effects: inout [Effect]) {
        // An earlier process run stored the beginning of the record.
        if row.position == resumedAt { window.cutFirst(at: row.position, keepsHead: false) }
        guard let first = window.first, first.isComplete else { return }
        // A checkpoint inside an entry means that another writer moved it.
        guard first.position == row.position else { return retire(.rowMisplaced) }
        let isDue = hold.isDue(first, now)
        // This runs on every event, so do not scan the window until a transaction is possible.
        guard isDue || isDraining || end - first.position >= UInt64(limits.commitReadingsMax) else { return }
        let most = commitMax
        if search.readingsMax != nil { window.cutFirst(at: first.position + most, keepsHead: true) }
        let (count, readings) = window.storable(readingsMax: most)
        // The transaction cannot grow: it reached the limit, or the next entry is not adjacent.
        let isFull = count < window.count && window[count].isComplete
        guard isFull || isDue || isDraining || readings >= min(most, limits.commitReadingsMax) else { return }
        committing = (0..<count).map { _ in window.removeFirst() }
        let batches = committing.map(\.scored)
        let last = committing[count - 1].end
        commit(
            StoreTransaction(
                log: log, writer: writer, start: row.position, end: last, batches: batches, damaged: 0,
                accepted: accepted(through: last)),
            &effects)
    }

    /// Marks the checkpoint as unknown and schedules a read with exponential backoff.
    mutating func askStoreLater(_ now: Moment) {
        store = .unknown(retryAt: now.advanced(byMicroseconds: storeRetryDelay))
        storeRetryDelay = min(storeRetryDelay * 2, limits.storeRetryLast)
    }

    /// The `accepted` of a transaction that ends at `position`. A copy may end with readings that its owner never synced.
    func accepted(through position: LogPosition) -> LogPosition {
        max(position, takeover.map { max($0.accepted, checkpoint?.accepted ?? .start) } ?? end)
    }

    mutating func commit(_ transaction: StoreTransaction, _ effects: inout [Effect]) {
        if transaction.damaged > 0, !skipsGaps, !isOwn || copying.isWanted {
            // Until the node knows its flock, it cannot tell whether another copy exists.
            guard isOwn, copying.choice == nil else { return retire(.gap) }
            (backfill, store) = (nil, .unknown(retryAt: rowSeenAt.advanced(byMicroseconds: limits.storeRetryLast)))
            return
        }
        store = .committing(transaction)
        effects.append(.commit(transaction))
    }

    mutating func committed(_ row: Checkpoint, _ now: Moment, _ effects: inout [Effect]) {
        guard case .committing(let transaction) = store else { return }
        committing.removeAll()
        store = .idle
        storeRetryDelay = limits.storeRetryFirst
        search.committed(transaction, hasStored: row.stored > checkpoint?.stored ?? 0, limits, now)
        checkpoint = row
        if !transaction.aside.isEmpty { forgetStored() }
        (rowSeenAt, stored) = (now, row.position)
        effects.append(.trim(log, row.position))
    }

    /// Returns the transaction's entries to the window. Only rereading the checkpoint shows whether it committed.
    mutating func commitFailed(_ failure: CommitFailure, _ now: Moment) {
        guard case .committing(let transaction) = store else { return }
        if search.failed(transaction, failure) { store = .unknown(retryAt: now) } else { askStoreLater(now) }
        window.putBack(committing)
        committing.removeAll()
        backfill = nil
    }

    mutating func checkpointUnavailable(_ now: Moment, _ effects: inout [Effect]) {
        guard store == .reading else { return }
        askStoreLater(now)
        // Accepting and scoring do not wait for an unavailable store.
        if phase == .starting { beginReplay(from: base, now, &effects) }
    }

    mutating func checkpointRead(_ row: Checkpoint?, _ now: Moment, _ effects: inout [Effect]) {
        guard store == .reading, !phase.isRetired else { return }
        guard let row, row.log == log else {
            // The store has no checkpoint for this log. If part of the log was already stored or trimmed, its positions
            // mean nothing to this store, so the log needs a new ID.
            if base == .start && checkpoint == nil {
                return effects.append(.register(log, by: writer, replacing: source.replaces))
            }
            store = .idle
            return retire(.rowMissing)
        }
        if checkpoint == nil, row.writer != writer, let reach = source.reach(of: row.writer), row.position <= reach {
            claimedReach = reach
            return effects.append(.claim(log, from: row.writer, by: writer))
        }
        store = .idle
        rowSeenAt = now
        let contradiction = contradiction(of: row)
        let isClaimed = checkpoint == nil
        checkpoint = row
        if takeover != nil, contradiction == .claimedByAnother {
            retireAgainAt = now.advanced(byMicroseconds: limits.copies.returnPatience)
        }
        if let contradiction { return retire(contradiction) }
        // The checkpoint may show that the log was once longer. Skip the lost positions; they later count as damaged.
        if isClaimed {
            if takeover == nil { end = max(end, row.accepted) }
            resumedAt = row.position
        }
        (backfill, stored) = (nil, row.position)
        forgetStored()
        search.rowStands(at: row.position, limits, now)
        effects.append(.trim(log, row.position))
        if phase == .starting { beginReplay(from: max(row.position, base), now, &effects) }
    }

    /// Returns how the checkpoint contradicts this log, or nil if the two are consistent.
    private func contradiction(of row: Checkpoint) -> RetireReason? {
        if takeover != nil {
            guard row.writer == writer else { return .claimedByAnother }
            return row.position < stored ? .rowMovedBack : nil
        }
        guard checkpoint != nil else {
            // A peer has reached the store first, and has recorded this run's own readings in its name.
            if row.writer == writer, copying.shipmentsCount > 0, row.accepted <= end { return nil }
            // Compare with the log's end at opening: positions assigned since then refer to different readings.
            let openedEnd = source.run.start
            if row.position > openedEnd { return .rowBeyondLog }
            guard row.writer == writer, row.position <= claimedReach ?? openedEnd else { return .claimedByAnother }
            let hasGivenSince = end > openedEnd || append.map { !$0.readings.isEmpty } ?? false
            return row.accepted > openedEnd && hasGivenSince ? .rowBeyondLog : nil
        }
        // In a store that has stepped back, this run's positions still mean the same readings. Storing resumes there.
        return row.writer == writer ? nil : .claimedByAnother
    }

    /// Drops entries before the checkpoint, such as those stored by a commit whose response was lost.
    private mutating func forgetStored() {
        if let position = checkpoint?.position { unscoredReadings -= window.remove(through: position) }
    }

    mutating func retire(_ reason: RetireReason) {
        phase = .retiring(reason, isOrdered: false)
    }

    /// Requests a new log ID once no append or call is in flight. By then the outcome of every append is known and
    /// every returned verdict is in the log.
    private mutating func orderRetirement(_ now: Moment, _ effects: inout [Effect]) {
        // A full disk rejects verdicts too, and only a new ID lets the log drain. Drop them and score again later.
        let isLogged = verdictRecords.isEmpty || verdictFailures >= limits.verdictTriesMax
        guard case .retiring(let reason, isOrdered: false) = phase, store == .idle, append == nil, calls.isEmpty,
            isLogged, retireAgainAt <= now
        else { return }
        phase = .retiring(reason, isOrdered: true)
        effects.append(.retire(log, reason))
    }

    mutating func retireFailed(_ cause: AppendFailure, _ now: Moment, _ effects: inout [Effect]) {
        guard case .retiring(let reason, isOrdered: true) = phase else { return }
        phase = .retiring(reason, isOrdered: false)
        retireAgainAt = now.advanced(byMicroseconds: limits.storeRetryLast)
        // Nothing can be accepted until the log has a new ID, so refuse the waiting requests now.
        refuseWaiting(cause.refusal(limits), &effects)
    }

    /// Resets the state for a newly opened or renamed log. Pending readings are read back from the log.
    mutating func start(_ opened: OpenLog, _ effects: inout [Effect]) {
        log = opened.id
        base = opened.base
        end = opened.end
        source = takeover?.source ?? LogSource(opened, of: source.node, writer: caller)
        (stored, copying.link) = (max(base, takeover?.stored ?? .start), nil)
        copying.gapEnd = .start
        // The gap may be where the readings of a waiting client were.
        for group in skipsGaps ? exchange(&copying.held, with: []) : [] {
            effects.append(.refuse(group.requests, .overloaded(retryAfterSeconds: limits.busyRetryAfterSeconds)))
        }
        for index in copying.held.indices { copying.held[index].end = end }
        hold.start(at: end)
        (claimedReach, phase) = (nil, .starting)
        checkpoint = nil
        window = EntryWindow()
        unscoredReadings = 0
        queues = [:]
        ownerless = []
        calls = [:]
        (detours, holds, held) = ([:], [:], [])
        history.forgetChunks()
        committing = []
        backfill = nil
        replay = Replay()
        search = RefusalSearch()
        verdictRecords = []
        (verdictsAlone, verdictFailures) = (false, 0)
        storeRetryDelay = limits.storeRetryFirst
        store = .reading
        effects.append(.readCheckpoint(log))
    }
}
