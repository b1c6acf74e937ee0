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
///     append                        1            appended | appendFailed; `written` may come first
///     ship(keeper)                  1            shipped; may be lost or repeated: the core has a deadline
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
///    waiting on an unresponsive owner for `unscoredAfter` (plus up to one call deadline). The `HistoryLine` has one
///    further call in flight. The driver must complete each call to this node itself, because that has no deadline.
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
/// 8. **A contradiction retires the log ID.** If the checkpoint has another writer, is past the log's end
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
/// 11. **Two copies before acknowledging.** Where the `KeeperChoice` wants it, `acknowledge` also waits for the keeper or
///     the store. Records are shipped once they are written, and never before: a refused append frees its positions.
/// 12. **A takeover commits as the log's own writer.** Its readings are that writer's, position by position, so either
///     process may move the checkpoint. Neither moves it over a gap that the other could fill: it retires its log ID.
package struct IngestCore: Hashable, Sendable {
    package let limits: IngestLimits
    package internal(set) var log: LogID
    /// Identifies this process run in its calls.
    let caller: WriterID
    /// The log and the run in whose name this core commits.
    var source: LogSource
    /// Nil for the node's own log, and once a copy has a new ID.
    var takeover: Takeover?
    let isOwn: Bool
    /// The name of this node on the ring.
    let node: String?
    var copying: Copying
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
    var calls: [CallNumber: OpenCall] = [:]
    var callsCount: UInt64 = 0
    /// Slots that their owner on the ring has redirected.
    var detours: [Slot: SlotRedirect] = [:]
    /// The slots that are held back, and their chunks.
    var holds: [Slot: SlotHold] = [:]
    var held: [Chunk] = []
    var history = HistoryLine()
    /// When this process last ran again after a stall. The driver sets it, and earlier failures of calls do not count.
    package var wokeAt = Moment(microseconds: .min)

    // Store state.
    package internal(set) var phase = Phase.starting
    package internal(set) var store = StoreState.unknown(retryAt: Moment(microseconds: .min))
    var storeRetryDelay: Int64
    /// Entries of the transaction in flight. They return to the window if it fails.
    var committing: [IngestEntry] = []
    /// The furthest position to which the previous writer can have moved the checkpoint. A claim holds only up to it.
    package internal(set) var claimedReach: LogPosition?
    var rowSeenAt = Moment(microseconds: .min)
    var retireAgainAt = Moment(microseconds: .min)
    package internal(set) var hold: CommitHold
    var backfill: Backfill?
    var replay = Replay()
    var search = RefusalSearch()
    /// The checkpoint position when this process run claimed it. It may lie inside a record.
    var resumedAt = LogPosition.start
    /// The position of the last checkpoint that agreed with the log.
    var stored: LogPosition
    /// Whether the other copies are stored under other IDs, so that none waits to fill a gap. That holds after a
    /// retirement because of a gap, and for a copy whose writer has retired the ID itself.
    var skipsGaps = false
    /// The number of failed reads of the log in a row.
    var readFailures = 0

    /// The writer in the checkpoint.
    package var writer: WriterID { source.run.writer }

    /// - Parameters:
    ///   - log: The opened log. The `started` event passes it again.
    ///   - writer: A fresh ID that each process generates for itself.
    ///   - takeover: Given if the log is a copy of a peer's.
    package init(
        log: OpenLog, writer: WriterID, node: String? = nil, limits: IngestLimits = IngestLimits(),
        copies: CopyPolicy = .one, takeover: Takeover? = nil
    ) {
        self.node = node
        self.limits = limits
        self.takeover = takeover
        caller = writer
        source = takeover?.source ?? LogSource(log, of: node ?? "", writer: writer)
        isOwn = takeover == nil
        copying = Copying(policy: copies)
        (stored, hold) = (log.base, CommitHold(limits, isOwnLog: isOwn))
        (self.log, base, end) = (log.id, log.base, log.end)
        storeRetryDelay = limits.storeRetryFirst
    }

    package mutating func handle(_ event: Event, now: Moment) -> [Effect] {
        var effects: [Effect] = []
        if case .logRead = event { readFailures = 0 }
        switch event {
        case .started(let log): start(log, &effects)
        case .retired(let log):
            skipsGaps = phase == .retiring(.gap, isOrdered: true) || takeover != nil && checkpoint?.writer == .retired
            takeover = nil
            start(log, &effects)
        case .offered(let offers): for one in offers { offer(one, now, &effects) }
        case .written(let number): written(number, now)
        case .keepers(let choice): adopt(choice)
        case .shipped(let number, let end): shipped(number, end, now)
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
        case .logRead(.copy, let records, let next, let isAtEnd): copyRead(records, next: next, isAtEnd: isAtEnd, now)
        case .logReadFailed(let purpose, let id): if id == log || purpose == .copy { logReadFailed(purpose, now) }
        case .retireFailed(let cause): retireFailed(cause, now, &effects)
        case .logFailed(let message): closeLog(message, &effects)
        case .asked: hold.ask(after: window.first, through: end, now)
        case .drain: isDraining = true
        case .tick:
            expireCalls(now)
            giveUpOnOwners(now)
            effects += history.refuseOverdue(limits, now)
        }
        proceed(now, &effects)
        return effects
    }

    /// Starts all work that is now possible. It runs after every event, so handlers need not know what they unblock.
    private mutating func proceed(_ now: Moment, _ effects: inout [Effect]) {
        copyNext(now, &effects)
        replayNext(now, &effects)
        appendNext(now, &effects)
        callOwners(now, &effects)
        evictLogged()
        storeNext(now, &effects)
    }
}
