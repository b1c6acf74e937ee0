import Ports
import Telemetry

/// Size limits and timeouts of the ingest path, from the client to the store.
package struct IngestLimits: Hashable, Sendable {
    /// Maximum readings per log record, set by the log format. Longer batches are split.
    package var recordReadingsMax = 4_096
    /// Maximum readings per group commit. Encoding a larger group would delay its first request.
    package var appendReadingsMax = 16_384
    /// Maximum readings queued for an append. Above it the disk is the bottleneck and clients must retry later.
    package var waitingReadingsMax = ReadingBatch.offeredMax
    /// How long readings may wait behind a full group before new requests are refused, in microseconds. Clients often
    /// disconnect after a second. As in CoDel, only a standing queue counts as overload, however slow the disk is
    /// (Nichols and Jacobson, ACM Queue 10(5), 2012).
    package var standingTimeMax: Int64 = 300_000
    /// For this many microseconds after an overload, a standing queue is refused as soon as it has both sizes below.
    /// Otherwise each wave of a lasting overload would queue all that arrives within `standingTimeMax`.
    package var overloadRemembered: Int64 = 2_000_000
    /// A few clients with large batches never reach the first size, and small requests share one group below the second.
    package var overloadRequestsMax = 64
    package var overloadReadingsMax = 4_096
    /// Maximum unscored readings in memory. Above it the owners are the bottleneck and appends wait.
    package var scoringReadingsMax = 400_000
    /// Maximum readings per call: enough to amortize dispatch (about 18 µs), few enough to score in milliseconds.
    package var callReadingsMax = 4_096
    /// The same for calls to this node itself, which no message limits. A large call visits each slot and series once for
    /// several readings, and most of the time of scoring goes into fetching their state from memory.
    package var ownCallReadingsMax = 32_768
    /// A queue of this many batches comes from many small requests, and gets calls of the usual size.
    package var crowdedChunksMin = 2_000
    /// How long a small call waits for the readings that are being synced, in microseconds. A call costs as much as
    /// scoring several readings, and its verdicts need an append.
    package var callDelay: Int64 = 0
    /// Maximum scored readings kept in memory for the store. The excess is read back from the log. At full speed,
    /// about this many arrive while the store saves a large fleet's states.
    package var storingReadingsMax = 240_000
    /// A transaction of this many readings waits for no more. Transactions of 1,000 rows measured an eighth of the
    /// throughput.
    package var commitReadingsMax = 20_000
    /// How far transactions grow beyond that while the store is behind. The nodes share this number, because they may
    /// wait for each other. A fleet writes to one page per series, so only large transactions put several rows on a page.
    package var backlogReadingsMax = 0
    /// Factor by which the transaction size shrinks after a failure and grows after a success.
    package var commitDivisor = 8
    /// How often the store must reject a reading, each time between two accepted controls, before it is quarantined.
    package var refusalsMax = 3
    /// Replaces `refusalsMax` for a reading directly after a quarantined one that the store explicitly rejected.
    package var neighbourRefusalsMax = 2
    /// Delay between trials of a rejected reading, in microseconds, so that another session's lock can clear.
    package var refusalPause: Int64 = 3_000_000
    /// How long to retry a reading after transient errors (a lock, a full disk, a dropped connection), in microseconds.
    /// Rewriting or compressing a table locks it for minutes.
    package var transientErrorTimeout: Int64 = 900_000_000
    /// How long consecutive rejected readings are tested one by one, in microseconds. After that they are quarantined
    /// in groups of two, four and so on, so that later readings do not wait for hours.
    package var refusedRunTimeout: Int64 = 300_000_000
    /// How long a reading waits for others to fill its transaction, in microseconds.
    package var commitDelay: Int64 = 200_000
    /// The same for calm readings on a node that alone reads its store (`CommitHold`). With 0 they get `commitDelay`.
    package var calmCommitDelay: Int64 = 0
    /// Call timeout in microseconds. It exceeds the slowest healthy call, one to a slot that is warming up.
    package var callDeadline: Int64 = 4_000_000
    /// The timeout of a call with history, which may wait for many first models. Owners cache verdicts for longer.
    package var historyDeadline: Int64 = 20_000_000
    /// For how long an owner may answer nothing until its history is treated like live readings, in microseconds.
    package var historyPatience: Int64 = 60_000_000
    /// Senders of history wait while the log would have more than this many of its readings without a verdict.
    package var historyReadingsMax = 32_768
    /// A sender that has waited for this many microseconds may fill `historyBacklogMax`. Many clients give up after 10 s.
    package var historyHeldFor: Int64 = 5_000_000
    /// History leaves the other half of the room for unscored readings to live ones.
    var historyBacklogMax: Int { scoringReadingsMax / 2 }
    /// History stops waiting for the store once this many scored readings are in memory.
    var heldBehindHistoryMax: Int { storingReadingsMax + historyBacklogMax }
    /// After this many microseconds a sender of history is refused. A proxy such as nginx gives up after a minute.
    package var historyHeldMax: Int64 = 50_000_000
    /// Scoring has stalled if a live reading has waited for this node's own verdict for this many microseconds.
    package var stalledAfter: Int64 = 10_000_000
    /// The same for one call of history. It is shorter than the patience with the store, which would get the blame.
    package var historyStalledAfter: Int64 = 30_000_000
    /// The same for a live reading behind its device's history. Its limits are checked meanwhile.
    package var followerStalledAfter: Int64 = 180_000_000
    /// Delay before calling an owner again after a failed call, in microseconds.
    package var callRetry: Int64 = 100_000
    /// Retry delay for a slot that moved to a node not yet in the ring, in microseconds. A new ring ends the wait and
    /// arrives within a few such delays.
    package var movedPause: Int64 = 200_000
    /// How long a reading is retried after its first failed call, or waits on an empty ring, before it is stored as
    /// `unscored`, in microseconds.
    package var unscoredAfter: Int64 = 5_000_000
    /// A reading is stored as `unscored` once this many owners were lost while scoring it.
    package var ownersLostMax = 2
    /// Checkpoint polling interval of an idle log, in microseconds. Polling detects a restored store, or a second
    /// process with a copy of this log, even when no readings arrive.
    package var checkpointPollInterval: Int64 = 10_000_000
    /// Initial and maximum backoff between attempts to reach the store, in microseconds. It doubles each time.
    package var storeRetryFirst: Int64 = 50_000
    package var storeRetryLast: Int64 = 2_000_000
    /// Retry delay for verdicts that did not fit in the log, in microseconds.
    package var verdictRetry: Int64 = 1_000_000
    /// Failed verdict appends after which a retiring log gets its new ID without those verdicts.
    package var verdictTriesMax = 5
    /// Consecutive failed reads after which the replay ends early, and the delay between them.
    package var replayTriesMax = 5
    package var replayRetry: Int64 = 1_000_000
    /// The `Retry-After` values sent to refused clients.
    package var fullRetryAfterSeconds = 5
    package var busyRetryAfterSeconds = 1
    package var copies = CopyLimits()

    package init() {}

    /// Unscored readings that a replay collects before sending them to owners. No process run can have had more at
    /// once: `scoringReadingsMax` plus one group on either side (a client batch may exceed a group, but not
    /// `waitingReadingsMax`). So the replay finds every logged verdict before it would score those readings again.
    var replayReadingsMax: Int { scoringReadingsMax + 2 * max(appendReadingsMax, waitingReadingsMax) }
}
