import Ports
import Telemetry

/// Finds individual readings that the store rejects and quarantines them, so that later readings can be stored.
extension IngestCore {
    /// Maximum number of readings in the next transaction.
    var commitMax: Int {
        let usual = max(limits.commitReadingsMax, limits.backlogReadingsMax / max(1, ring.owners.count))
        return min(usual, search.readingsMax ?? usual)
    }

    /// Whether the store is reachable but rejects every write.
    package var isStoreTakingNothing: Bool { search.controlsFailed > 0 }

    /// Starts the next rehearsal (a dry-run write), alternating between a control reading and the suspect.
    mutating func examine(_ suspect: RefusalSearch.Suspect, _ effects: inout [Effect]) {
        store = .rehearsing
        effects.append(.rehearse(suspect.isControlNext ? [control(for: suspect)] : suspect.probe))
    }

    mutating func rehearsed(_ storedCount: Int, _ now: Moment, _ effects: inout [Effect]) {
        guard store == .rehearsing, let suspect = search.suspect else { return }
        // A control that stores nothing proves nothing.
        guard suspect.isControlNext else {
            // The suspect passed, so commit it normally. A single reading waits first: its commit just failed.
            return search.acquit() ? store = .idle : askStoreLater(now)
        }
        guard storedCount > 0 else { return controlFailed(now) }
        store = .idle
        search.suspect?.isControlNext = false
        if search.isProven(suspect, limits, now) { setAside(suspect, &effects) }
    }

    mutating func rehearsalFailed(_ reason: String, isAnswer: Bool, _ now: Moment) {
        guard store == .rehearsing, var suspect = search.suspect else { return }
        guard !suspect.isControlNext else { return controlFailed(now) }
        suspect.reason = reason
        suspect.failures += 1
        if isAnswer { suspect.refusals += 1 }
        suspect.isControlNext = true
        search.suspect = suspect
        // Pause so that locks held by other sessions can clear.
        let pause = search.isProven(suspect, limits, now) ? 0 : limits.refusalPause
        store = .unknown(retryAt: now.advanced(byMicroseconds: pause))
    }

    /// Backs off, leaving all readings in the log. The store rejects either every write or this particular control.
    private mutating func controlFailed(_ now: Moment) {
        search.controlFailed()
        askStoreLater(now)
    }

    /// The suspect's readings go to quarantine, in a transaction of their own.
    private mutating func setAside(_ suspect: RefusalSearch.Suspect, _ effects: inout [Effect]) {
        let refused = suspect.transaction
        commit(
            StoreTransaction(
                log: log, writer: writer, start: refused.start, end: refused.end, batches: refused.batches,
                damaged: refused.damaged, accepted: accepted(through: refused.end),
                aside: [SetAside(positions: refused.start..<refused.end, reason: suspect.reason)]), &effects)
    }

    /// Builds a reading that a healthy store must accept. It alternates between the last stored series and a synthetic
    /// device, because the store may reject either. It uses the newest receive time, because a store that cannot create
    /// today's table still accepts yesterday's readings. It is only rehearsed, so queries never see it.
    private func control(for suspect: RefusalSearch.Suspect) -> ScoredBatch {
        let known = search.controlsFailed % 2 == 0 ? search.stored?.readings[0].series : nil
        let newest = window.isEmpty ? nil : window[window.count - 1].readings.receivedAt
        let receivedAt = newest ?? suspect.transaction.batches.first?.readings.receivedAt ?? .epoch
        let reading = Reading(
            series: known ?? Self.controlSeries, time: receivedAt.advanced(byMicroseconds: 1), value: Self.controlValue)
        // Use a receive time later than any tombstone, or the store would skip the reading.
        return ScoredBatch(
            position: suspect.transaction.start,
            readings: ReadingBatch(receivedAt: .distantFuture, readings: [reading]),
            verdicts: VerdictBatch(repeating: .unscored, count: 1))
    }

    static let controlSeries = Series(
        device: DeviceID(unchecked: "starling-rehearsal"), metric: Metric(unchecked: "rehearsal"))
    static let controlValue = 0.5
}
