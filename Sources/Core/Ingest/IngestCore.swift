package import Ports
package import Telemetry

/// The origin node's state machine: moves each reading from a client's batch to the store, exactly once.
///
/// It uses no clock, disk, store or randomness, so the same events produce the same effects. `Ingest` drives it in a
/// node. The simulator drives it too, searching for schedules that break the rules below.
///
/// ## How to drive it
///
///     var core = IngestCore(log: opened, writer: drawnForThisProcess)
///     on every event:  for effect in core.handle(event, now: clock) { perform(effect) }
///
/// Send `started` first, a `ring` as soon as one exists, and a `tick` about twenty times a second. Perform
/// `acknowledge` and `refuse` immediately and in order. All other effects may run concurrently, take any time and fail.
/// The driver reports the outcome of each with one event:
///
///     effect                        in flight    completed by
///     append                        1            appended | appendFailed
///     call(owner)                   1 per owner  scored | callFailed; may be lost or repeated: the core has a deadline
///     claim, register, readCheckpoint, commit, rehearse
///                                   1 in total   checkpoint | checkpointUnavailable; committed | commitFailed;
///                                                rehearsed | rehearsalFailed
///     readLog                       1 per kind   logRead | logReadFailed
///     retire                        1            retired | retireFailed | logFailed
///     trim                          any          no event; the trim may be late or never happen
///
/// No state needs to survive a crash: open the log, generate a new writer ID and create a new core.
///
/// ## Order of effects
///
///     offered ─▶ append(readings) ─▶ appended ─┬▶ acknowledge
///                                              └▶ call ─▶ scored ─┬▶ append(verdicts)
///                                                                 └▶ commit ─▶ committed ─▶ trim
///     commitFailed ─▶ readCheckpoint ─▶ checkpoint ─▶ commit …
///     started | retired ─▶ readCheckpoint ─▶ checkpoint ─▶ claim | register ─▶ checkpoint ─▶ trim
///                                        └────────── or checkpointUnavailable ──────────┴▶ readLog(replay) … ─▶
///                                        running
///
/// New batches wait for the replay to end, and scoring waits for the first ring. A store outage delays neither.
///
/// 1. **Sync before acknowledging.** `appended` means that the readings are synced. No 202 and no call is sent earlier.
///    One append is in flight, and batches that arrive meanwhile share the next one (group commit).
/// 2. **Call in order.** One call is in flight per owner and per slot, with readings in log order. After a ring change,
///    only slots with a call in flight to their former owner wait. Owners deduplicate retries. A redirect is followed
///    immediately and is not a failure. Readings are stored as `unscored` after losing two owners, or after failing or
///    waiting on an unresponsive owner for `unscoredAfter` (plus up to one call deadline).
/// 3. **Score once.** Verdicts are appended, without a sync, before they may be evicted from memory. Startup reads the
///    log once (`replay`) and scores only the readings that have no verdict in it.
/// 4. **Store without gaps.** A transaction starts at the checkpoint (the log's row in the store), covers every
///    position up to its end, and moves the checkpoint atomically. Readings lost on disk are counted as damaged.
/// 5. **One writer.** A process run claims the checkpoint before its first commit, and only from an earlier run of this
///    same log that did not move it past the log's end. The claim fences off pending commits from earlier runs and from
///    copies of the data directory, so only the run's own commits move the checkpoint.
/// 6. **A commit without a response has an unknown outcome.** The core decides nothing until it has reread the
///    checkpoint, which is at either the start or the end of the transaction.
/// 7. **Store before trimming.** `trim` follows only a checkpoint that was just committed, or read and validated.
/// 8. **A contradiction retires the log ID.** If the checkpoint has another writer, moved back, is past the log's end
///    or is missing, the log's contents are stored under a new ID. Readings are identified by content, so those already
///    stored count as duplicates. Pending calls finish and their verdicts are appended first.
/// 9. **Memory is a bounded window.** Entries whose verdicts are in the log may be evicted and read back for storing
///    (`backfill`), so the store may be down for as long as the log has room. Full buffers apply backpressure: clients
///    are refused, and no accepted reading is dropped.
/// 10. **Quarantine only the rejected readings.** A failed transaction is retried in smaller sizes, down to one
///     reading. That reading is quarantined only after the store rejects it between two accepted control readings,
///     several times in a row (`rehearse`, a dry run). If the store rejects everything, all readings wait in the log.
///     Consecutive rejected readings need fewer trials, and a very long run of them is quarantined in growing groups
///     (`RefusalSearch`).
package struct IngestCore: Hashable, Sendable {
    package let limits: IngestLimits
    package internal(set) var log: LogID
    /// Identifies this process run in the checkpoint.
    package let writer: WriterID
    /// The name of this node on the ring.
    let node: String?
    /// The last checkpoint seen, or nil until this process run has claimed it.
    package internal(set) var checkpoint: Checkpoint?

    // Accept state: the queued batches, the append in flight, and the synced end of the log.
    var waiting: [Offer] = []
    var waitingReadings = 0
    /// Arrival time of each batch in `waiting`.
    var waitingSince: [Moment] = []
    /// Arrival time of the oldest batch that did not fit in the last group, or nil if all did.
    var standingSince: Moment?
    /// When the queue was last found overloaded.
    var overloadedAt: Moment?
    var append: Append?
    var appendsCount: UInt64 = 0
    package internal(set) var end: LogPosition
    var base: LogPosition
    /// The state of the log when it was opened.
    var opened: OpenLog
    var verdictRecords: [LogRecord] = []
    /// Whether the next append holds only verdicts, because appending them together with readings failed.
    var verdictsAlone = false
    var verdictsHeldUntil = Moment(microseconds: .min)
    /// Number of consecutive verdict-only appends that failed for lack of room.
    var verdictFailures = 0
    var failure: String?
    var isDraining = false

    // Scoring state: the entries in memory, the queue of each owner, and the calls in flight.
    var window = EntryWindow()
    var unscoredReadings = 0
    package internal(set) var ring = Ring([])
    /// Whether a ring has arrived. The timeout for ownerless readings starts only then.
    var hasRing = false
    /// Chunks whose slots have no owner on the ring.
    var ownerless: [Chunk] = []
    var queues: [Owner: CallQueue] = [:]
    var calls: [CallNumber: Call] = [:]
    var callsCount: UInt64 = 0
    /// Slots that their owner on the ring has redirected.
    var detours: [Slot: SlotRedirect] = [:]
    /// The slots that are held back, and their chunks.
    var holds: [Slot: Hold] = [:]
    var held: [Chunk] = []

    // Store state.
    package internal(set) var phase = Phase.starting
    package internal(set) var store = StoreState.unknown(retryAt: Moment(microseconds: .min))
    var storeRetryDelay: Int64
    /// Entries of the transaction in flight. They return to the window if it fails.
    var committing: [IngestEntry] = []
    /// The furthest position to which the previous writer can have moved the checkpoint.
    var claimedReach: LogPosition?
    var rowSeenAt = Moment(microseconds: .min)
    var retireAgainAt = Moment(microseconds: .min)
    var backfill: Backfill?
    var replay = Replay()
    var search = RefusalSearch()
    /// The checkpoint position when this process run claimed it. It may lie inside a record.
    var resumedAt = LogPosition.start

    /// - Parameters:
    ///   - log: The opened log. The `started` event passes it again.
    ///   - writer: A fresh ID that each process generates for itself.
    package init(log: OpenLog, writer: WriterID, node: String? = nil, limits: IngestLimits = IngestLimits()) {
        self.node = node
        self.limits = limits
        self.writer = writer
        self.log = log.id
        base = log.base
        end = log.end
        opened = log
        storeRetryDelay = limits.storeRetryFirst
    }

    package mutating func handle(_ event: Event, now: Moment) -> [Effect] {
        var effects: [Effect] = []
        switch event {
        case .started(let log), .retired(let log): start(log, &effects)
        case .offered(let offers): for one in offers { offer(one, now, &effects) }
        case .appended(let number): appended(number, now, &effects)
        case .appendFailed(let number, let failure): appendFailed(number, failure, now, &effects)
        case .ring(let ring): adopt(ring, now)
        case .scored(let number, let answer): scored(number, answer, now)
        case .callFailed(let number, let failure): callFailed(number, failure, now)
        case .committed(let row): committed(row, now, &effects)
        case .commitFailed(let failure): commitFailed(failure, now)
        case .rehearsed(let storedCount): rehearsed(storedCount, now, &effects)
        case .rehearsalFailed(let reason, let isAnswer): rehearsalFailed(reason, isAnswer: isAnswer, now)
        case .checkpoint(let row): checkpointRead(row, now, &effects)
        case .checkpointUnavailable: checkpointUnavailable(now, &effects)
        case .logRead(.replay, let records, let next, let isAtEnd):
            if next.log == log { replayRead(records, next: next, isAtEnd: isAtEnd, now) }
        case .logRead(.backfill, let records, let next, let isAtEnd):
            if next.log == log { backfillRead(records, next: next, isAtEnd: isAtEnd) }
        case .logReadFailed(let purpose, let id): if id == log { logReadFailed(purpose, now) }
        case .retireFailed(let cause): retireFailed(cause, now, &effects)
        case .logFailed(let message): closeLog(message, &effects)
        case .drain: isDraining = true
        case .tick:
            expireCalls(now)
            giveUpOnOwners(now)
        }
        proceed(now, &effects)
        return effects
    }

    /// Starts all work that is now possible. It runs after every event, so handlers need not know what they unblock.
    private mutating func proceed(_ now: Moment, _ effects: inout [Effect]) {
        replayNext(now, &effects)
        appendNext(now, &effects)
        callOwners(now, &effects)
        evictLogged()
        storeNext(now, &effects)
    }
}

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

    /// A client's batch before its append.
    package struct Offer: Hashable, Sendable {
        package let request: RequestID
        package let batch: ReadingBatch

        package init(request: RequestID, batch: ReadingBatch) {
            self.request = request
            self.batch = batch
        }
    }

    /// The append that is outstanding.
    struct Append: Hashable, Sendable {
        let number: AppendNumber
        let requests: [RequestID]
        let readings: [(position: LogPosition, batch: ReadingBatch)]
        let verdicts: [LogRecord]
        let end: LogPosition

        static func == (lhs: Append, rhs: Append) -> Bool { lhs.number == rhs.number }
        func hash(into hasher: inout Hasher) { hasher.combine(number) }
    }

    /// The ledger of this log. It is derived from the core's own state, so it always balances.
    package var ledger: Ledger {
        var ledger = Ledger()
        ledger.accepted = max(end, checkpoint?.position ?? .start).readings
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

    /// Number of accepted entries that are neither stored nor evicted yet.
    package var entriesInMemory: Int { window.count + committing.count }

    /// The reason the log closed permanently, if it did.
    package var logFailure: String? { failure }

    /// Whether every accepted reading is stored and no request awaits a response.
    package var isDrained: Bool {
        waiting.isEmpty && append == nil && !phase.isRetiring
            && (checkpoint.map { end <= $0.position } ?? (end == .start))
    }

    package var isStoreReachable: Bool {
        switch store {
        case .idle, .committing, .rehearsing: true
        case .unknown, .reading: false
        }
    }
}
