package import Ports
package import Telemetry

/// The parts of the core's state, and what drivers read of it.
extension IngestCore {
    /// The lifecycle of a log under one ID.
    package enum Phase: Hashable, Sendable {
        /// Waiting for the checkpoint. → replaying
        case starting
        /// Looks for readings without a verdict; batches wait. → running
        case replaying
        /// Accepting, scoring and storing. → retiring
        case running
        /// Giving up the log ID: waits for the pending append and calls, then for the new ID. → starting
        case retiring(RetireReason, isOrdered: Bool)

        var isRetiring: Bool {
            if case .retiring = self { true } else { false }
        }

        var isRetired: Bool {
            if case .retiring(_, isOrdered: true) = self { true } else { false }
        }
    }

    /// The state of the core's exchange with the store.
    package enum StoreState: Hashable, Sendable {
        /// The checkpoint is unread or a commit got no response. It will be read at `retryAt`. → reading
        case unknown(retryAt: Moment)
        /// Reading, claiming or registering the checkpoint. → idle, unknown
        case reading
        /// `checkpoint` is up to date. → committing, rehearsing
        case idle
        /// A transaction is in flight. → idle, unknown
        case committing(StoreTransaction)
        /// A dry-run write is in flight. → idle, unknown
        case rehearsing
    }

    package typealias Offer = IngestOffer

    /// The append that is outstanding.
    struct Append: Hashable, Sendable {
        let number: AppendNumber
        let requests: [RequestID]
        let readings: [IngestOffer.Piece]
        let verdicts: [LogRecord]
        let end: LogPosition
        var isWritten = false

        var records: [LogRecord] { verdicts + readings.map { .readings($0.position, $0.batch) } }

        static func == (lhs: Append, rhs: Append) -> Bool { lhs.number == rhs.number }
        func hash(into hasher: inout Hasher) { hasher.combine(number) }
    }

    /// The ledger of this log. It is derived from the core's own state, so it always balances.
    package var ledger: Ledger {
        var ledger = Ledger()
        ledger.accepted = max(end, checkpoint?.position ?? .start).readings
        ledger.singleCopy = copying.singleCount
        guard let checkpoint else {
            ledger.pending = ledger.accepted
            return ledger
        }
        ledger.stored = checkpoint.stored
        ledger.duplicates = checkpoint.duplicates
        ledger.discarded = checkpoint.discarded
        ledger.damaged = checkpoint.damaged
        ledger.pending = end - checkpoint.position
        return ledger
    }

    /// Whether startup is complete and batches are appended without being held.
    package var isRunning: Bool { phase == .running && failure == nil }

    /// Whether the next readings to store wait in the `CommitHold`.
    package var isHolding: Bool { window.first.map(hold.holds) == true && committing.isEmpty }

    /// Whether the store has all readings, or all that it lacks are held. The core then has no deadline of less than a second.
    package var isAtRest: Bool {
        isRunning && (checkpoint?.position == end || isHolding && hold.lookedThrough == end && verdictRecords.isEmpty)
    }

    /// Whether the store has every reading up to the first that lacks a verdict.
    package var hasStoredScored: Bool {
        isRunning && checkpoint.map { $0.position >= window.firstUnscored ?? end } == true
    }

    /// Number of accepted entries that are neither stored nor evicted yet.
    package var entriesInMemory: Int { window.count + committing.count }

    /// The reason the log closed permanently, if it did.
    package var logFailure: String? { failure }

    /// Whether every accepted reading is stored and no request awaits a response.
    package var isDrained: Bool {
        waiting.isEmpty && !history.hasOffers && append == nil && !phase.isRetiring
            && (checkpoint.map { end <= $0.position } ?? (end == .start))
    }

    package mutating func use(_ names: NameCatalogue) { history.operands.use(names) }

    package var isStoreReachable: Bool {
        switch store {
        case .idle, .committing, .rehearsing: true
        case .unknown, .reading: false
        }
    }
}
