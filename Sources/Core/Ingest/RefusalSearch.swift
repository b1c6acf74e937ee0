import Ports
import Telemetry

/// The state of the search for the readings that make the store reject a transaction.
///
/// A failing transaction shrinks until a single reading, the suspect, fails. Rehearsals (dry-run writes) then show
/// whether the reading or the store is at fault: a control reading is tried before and after each try of the suspect.
struct RefusalSearch: Hashable, Sendable {
    /// A transaction that still failed at the minimum size.
    struct Suspect: Hashable, Sendable {
        let transaction: StoreTransaction
        /// The store's last error message.
        var reason: String
        /// How often the store rejected the suspect after accepting a control reading.
        var refusals: Int
        /// Like `refusals`, but also counts timeouts and transient errors such as lock conflicts.
        var failures: Int
        /// Number of refusals required to quarantine the suspect.
        let refusalsNeeded: Int
        var isControlNext = true

        /// The reading to rehearse. For a group this is its last, so that the group cannot extend past the rejected
        /// run.
        var probe: [ScoredBatch] { transaction.batches.last.map { [$0.slice($0.readings.count - 1)] } ?? [] }
    }

    /// A range of the log in which a transaction failed, with the size that failed.
    private struct Trouble: Hashable, Sendable {
        /// Size of the smallest transaction that failed before `end`.
        var failedCount: Int
        var end: LogPosition
        /// Successful transactions of half that size, and how many allow trying a larger one, since the store may have
        /// recovered. A failed attempt costs a full timeout, so attempts become rarer each time.
        var halvesCount = 0
        var halvesNeeded = 8
        var isTryingMore = false

        mutating func failed(_ count: Int, end: LogPosition) {
            if isTryingMore { halvesNeeded *= 2 }
            (failedCount, self.end, halvesCount, isTryingMore) = (count, max(self.end, end), 0, false)
        }

        /// The size of the next transaction after one of `size`.
        mutating func size(after size: Int) -> Int {
            isTryingMore = false
            if size >= failedCount / 2 { halvesCount += 1 }
            if halvesCount >= halvesNeeded {
                (failedCount, halvesCount, isTryingMore) = (failedCount * 2, 0, true)
            }
            return max(size, min(size * 2, failedCount / 2))
        }
    }

    private struct Failure: Hashable, Sendable {
        let transaction: StoreTransaction
        let reason: String
        let isAnswer: Bool
    }

    /// The failed transaction, kept until the checkpoint shows whether it committed.
    private var open: Failure?
    private(set) var readingsMax: Int?
    private var trouble: Trouble?
    var suspect: Suspect?
    /// The end of the last quarantined readings, and when the first of that run failed on its own.
    private var asideEnd: LogPosition?
    private var runSince: Moment?
    /// Number of readings tested as one group: 1, until a run of rejected readings takes too long.
    private var groupMax = 1
    /// The newest reading stored by this process run.
    private(set) var stored: ScoredBatch?
    /// Number of consecutive control readings that the store rejected.
    private(set) var controlsFailed = 0

    /// - Returns: Whether a smaller transaction may be tried immediately.
    mutating func failed(_ transaction: StoreTransaction, _ failure: IngestCore.CommitFailure) -> Bool {
        suspect = nil
        open = nil
        guard transaction.readingsCount > 0 else { return false }
        switch failure {
        case .conflict: return false
        case .unknown(let reason): open = Failure(transaction: transaction, reason: reason, isAnswer: false)
        case .refused(let reason): open = Failure(transaction: transaction, reason: reason, isAnswer: true)
        }
        if case .refused = failure { return transaction.aside.isEmpty } else { return false }
    }

    /// Uses the checkpoint just read to decide whether the unresolved transaction committed.
    mutating func rowStands(at position: LogPosition, _ limits: IngestLimits, _ now: Moment) {
        if suspect?.transaction.start != position { suspect = nil }
        guard let failure = open else { return }
        open = nil
        let transaction = failure.transaction
        // A failed quarantine transaction shows only that the store is unhealthy.
        guard position == transaction.start, transaction.aside.isEmpty else { return }
        let count = transaction.readingsCount
        guard count <= groupMax else {
            if trouble == nil { trouble = Trouble(failedCount: count, end: transaction.end) }
            trouble?.failed(count, end: transaction.end)
            readingsMax = max(groupMax, count / limits.commitDivisor)
            return
        }
        let isNeighbour = asideEnd == position
        runSince = runSince ?? now
        suspect = Suspect(
            transaction: transaction, reason: failure.reason, refusals: failure.isAnswer ? 1 : 0, failures: 1,
            refusalsNeeded: isNeighbour && failure.isAnswer ? limits.neighbourRefusalsMax : limits.refusalsMax)
    }

    /// Whether the reading, not the store, is at fault. Transient errors prove this only if they persist.
    func isProven(_ suspect: Suspect, _ limits: IngestLimits, _ now: Moment) -> Bool {
        if suspect.refusals >= suspect.refusalsNeeded { return true }
        let hasLasted = runSince.map { $0.advanced(byMicroseconds: limits.transientErrorTimeout) <= now } ?? false
        return hasLasted && suspect.failures >= suspect.refusalsNeeded
    }

    /// Clears the suspect after a successful rehearsal. For a group only the last reading passed, so it is halved.
    /// - Returns: Whether the readings may be retried immediately.
    mutating func acquit() -> Bool {
        defer { suspect = nil }
        guard let count = suspect?.transaction.readingsCount, count > 1 else { return false }
        groupMax = count / 2
        readingsMax = groupMax
        return true
    }

    /// Resets the search. The store is unhealthy or rejects this control, so the earlier failures are no evidence
    /// against the readings.
    mutating func controlFailed() {
        controlsFailed += 1
        (suspect, runSince, groupMax, trouble) = (nil, nil, 1, nil)
    }

    /// - Parameter hasStored: Whether the transaction added new readings to the store.
    mutating func committed(_ transaction: StoreTransaction, hasStored: Bool, _ limits: IngestLimits, _ now: Moment) {
        open = nil
        suspect = nil
        if hasStored, let last = transaction.batches.last { stored = last.slice(last.readings.count - 1) }
        guard transaction.aside.isEmpty else {
            asideEnd = transaction.end
            trouble = nil
            let isLong = runSince.map { $0.advanced(byMicroseconds: limits.refusedRunTimeout) <= now } ?? false
            if isLong { groupMax = min(groupMax * 2, limits.recordReadingsMax) }
            readingsMax = groupMax
            return
        }
        (asideEnd, runSince, groupMax, controlsFailed) = (nil, nil, 1, 0)
        guard let size = readingsMax else { return }
        var next = size * limits.commitDivisor
        // Stay below the failed size until that range is stored: each failure can cost a full store timeout.
        if let end = trouble?.end, transaction.end < end {
            next = trouble?.size(after: size) ?? next
        } else {
            trouble = nil
        }
        readingsMax = next < max(limits.commitReadingsMax, limits.backlogReadingsMax) ? next : nil
    }
}

extension ScoredBatch {
    /// Returns a batch with only the reading at `index`.
    fileprivate func slice(_ index: Int) -> ScoredBatch {
        ScoredBatch(
            position: position + index, readings: readings.slice(index..<(index + 1)),
            verdicts: verdicts.slice(index..<(index + 1)))
    }
}
