import Ports
package import Telemetry

/// Keeps calm readings in the log for a while, so that many requests share one commit (docs/develop/decisions/0085).
package struct CommitHold: Hashable, Sendable {
    /// A reader who waits for held readings.
    package struct Release: Hashable, Sendable {
        package let through: LogPosition
        package let at: Moment
    }

    private let usualDelay: Int64
    private var longDelay: Int64
    /// The entries before this position are not held.
    private var dueThrough = LogPosition.start
    /// The entries before this position have all their verdicts.
    package private(set) var lookedThrough = LogPosition.start
    /// The last time that held readings were let go.
    package private(set) var release: Release?

    init(_ limits: IngestLimits, isOwnLog: Bool) {
        (usualDelay, longDelay) = (limits.commitDelay, isOwnLog ? limits.calmCommitDelay : 0)
    }

    package var isAllowed: Bool { longDelay > usualDelay }

    /// What an earlier run has left in the log is not held.
    mutating func start(at end: LogPosition) { (dueThrough, lookedThrough, release) = (end, end, nil) }

    /// Holds nothing any more, because other nodes read the store too.
    mutating func end() { longDelay = 0 }

    /// Lets go of everything up to a reading that is not calm. Alarms and searches look for those in the store.
    mutating func look(at window: EntryWindow) {
        guard isAllowed else { return }
        var index = window.firstIndex(atOrAfter: lookedThrough)
        while index < window.count, window[index].isComplete {
            lookedThrough = window[index].end
            if !window[index].verdicts.areCalm { dueThrough = max(dueThrough, lookedThrough) }
            index += 1
        }
    }

    func holds(_ entry: IngestEntry) -> Bool { isAllowed && dueThrough <= entry.position }

    /// Whether the first entry of the window has waited long enough for others.
    mutating func isDue(_ first: IngestEntry, _ now: Moment) -> Bool {
        guard now.microseconds(since: first.since) >= usualDelay else { return false }
        guard holds(first) else { return true }
        if now.microseconds(since: first.since) >= longDelay { ask(after: first, through: lookedThrough, now) }
        return !holds(first)
    }

    /// Lets go of all readings up to `end`. A reader waits for those that would be stored by now without the hold.
    mutating func ask(after first: IngestEntry?, through end: LogPosition, _ now: Moment) {
        if let first, first.isComplete, holds(first), now.microseconds(since: first.since) >= usualDelay {
            release = Release(through: lookedThrough, at: now)
        }
        dueThrough = max(dueThrough, end)
    }
}

extension VerdictBatch {
    fileprivate var areCalm: Bool {
        results.allSatisfy { $0 == .normal || $0 == .learning } && !isLate.contains(true)
    }
}
