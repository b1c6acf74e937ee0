/// All size limits, timeouts and counts of this adapter.
enum PostgresLimits {
    // MARK: The server

    /// The oldest tested `server_version_num`.
    static let oldestServerVersion: Int32 = 140_000

    // MARK: Timeouts. The server's expire first, so that it can report the cause.

    /// Timeout for connecting to one address, including TLS and authentication.
    static let connectMicroseconds: Int64 = 10_000_000
    /// Maximum number of addresses tried for one host name.
    static let addressesMax = 8
    /// The server's `statement_timeout`.
    static let statementMilliseconds = 30_000
    /// The server's `lock_timeout`.
    static let lockMilliseconds = 10_000
    /// The server's timeout for idle transactions, which releases the locks of a vanished node.
    static let idleInTransactionMilliseconds = 15_000
    /// Client-side response timeout. It exceeds the statement timeout, so expiry indicates a network failure.
    static let answerMicroseconds: Int64 = 35_000_000
    /// Timeout for the deletion lock. It is short and retried, because writers queue behind a waiting deletion.
    static let deletionLockMilliseconds = 1_000
    static let deletionLockAttemptsMax = 8
    /// Timeout for migrations, including the wait for another node that is running them.
    static let migrationMilliseconds = 300_000
    static let migrationAnswerMicroseconds: Int64 = 310_000_000

    /// The interval at which a writing session checks whether the server has become read-only.
    static let writesCheckedMicroseconds: Int64 = 1_000_000

    // MARK: Dead peers. Keepalives find one in 15 seconds on a quiet connection, and `Link` does after a write.

    /// How long sent data may stay unacknowledged. `tcp_user_timeout` is not used for this: since Linux 5.11 it also
    /// breaks a connection to a live server that is too busy to read a large write.
    static let unacknowledgedMicroseconds: Int64 = 15_000_000
    static let keepaliveIdleSeconds = 9
    static let keepaliveIntervalSeconds = 2
    static let keepaliveCount = 3
    /// The interval at which the server checks for a client disconnect during a pooled statement.
    static let lineCheckMilliseconds = 1_000

    // MARK: Retries

    /// The reconnect delay doubles from the minimum to the maximum. Each wait is random within its upper half.
    static let backOffMicrosecondsMin: Int64 = 100_000
    static let backOffMicrosecondsMax: Int64 = 10_000_000
    /// Maximum attempts at a transaction that the server rolls back because of a deadlock.
    static let deadlockAttemptsMax = 4

    // MARK: Memory

    /// Bytes of rows that are handed to libpq at once.
    static let copyChunkBytes = 128 << 10
    static let modelCacheCountMax = 10_000
    /// Number of slots whose `latest` rows one query fetches.
    static let slotsPerQuery = 256
    /// Maximum length of a stored name: above that of any device ID and below the limit of an index entry.
    static let nameBytesMax = 1_024
    static let passwordFileBytesMax = 64 << 10

    // MARK: Transactions

    /// Rows of deleted series that are removed in one transaction.
    static let sweptRowsPerTransaction = 10_000
    /// How long `prepare` spends resuming an interrupted sweep.
    static let sweepOnPrepareMicroseconds: Int64 = 2_000_000
    /// Rows of `reading_counts` that are added to `series` in one transaction.
    static let settledCountsMax: Int64 = 1_024
    /// Beside a `LatestView`, the counts wait for so many seconds, or until there are so many of them or of their rows.
    /// Each list of devices reads them all.
    static let seldomCounts: (seconds: Int64, counts: Int64, rows: Int64) = (300, 300_000, 16_384)
    /// See `SparingStore`. One flush can save all of these after a change of the limits.
    static let sparedSeriesMax = 20_000
    /// How long the change of `latest` to a view waits for running queries. All saving waits behind it.
    static let viewLockMilliseconds = 1_000
    /// Pending counts are added to `series` after this many commits, unless a flush has added them.
    static let commitsBeforeSettling = 256
    /// A flush adds pending counts to `series` at most this often, since that rewrites the row of every active series.
    static let settlingPauseMicroseconds: Int64 = 5_000_000
    /// Maximum number of rows in `quarantine`. Further readings are only counted and logged.
    static let quarantineCountMax: Int64 = 100_000

    // MARK: Pruning

    /// Lock timeout in a fenced transaction, which holds the pruner's job row and so blocks elections.
    static let fencedLockMilliseconds = 1_000
    /// Idle timeout of a fenced transaction. The server then ends the session, so a frozen leader blocks no other node.
    static let fencedIdleMilliseconds = 1_000
    /// Statement timeout in a fenced transaction, since a statement keeps running while its node is frozen.
    static let fencedStatementMilliseconds = 2_500
    /// Attempts to lock the job row in an election, each lasting up to `fencedLockMilliseconds`.
    static let electionAttemptsMax = 3
    /// Time between attempts to take a lock, in which the sessions that waited behind the attempt go first.
    static let lockRetryPauseSeconds = 0.25
    /// No attempt starts after this time, so that an election returns within three seconds.
    static let electionMicroseconds: Int64 = 2_200_000
    /// Maximum number of devices hidden or deleted per call. Deletions block writers.
    static let hiddenAtOnceMax = 1_000
    static let deletedAtOnceMax = 200

    // MARK: Retention: limits per transaction

    static let retentionSeriesMax: Int64 = 1_000
    static let retentionRowsMax: Int64 = 10_000
    /// Chunks dropped at once, oldest first. Each locks a dozen tables, and a server has only a few thousand locks.
    static let retentionChunksMax: Int64 = 20
    static let retentionOutlinesMax: Int64 = 100_000
    static let retentionSilencesMax: Int64 = 10_000
    /// Lock timeout when dropping chunks. It is below the server's `deadlock_timeout`.
    static let chunkLockMilliseconds = 500

    // MARK: Outlines

    /// The age at which a stretch may be outlined. Commits skip invalidation for readings younger than half of it; the
    /// other half is a margin for long transactions.
    static let outlinedAfterMicroseconds: Int64 = 3_600_000_000
    /// Maximum number of stretches in one chart: three years.
    static let outlineStretchesMax: Int64 = 160_000
    /// Stretches outlined per transaction: a day, or 86,400 readings at 1 Hz. Commits of old readings wait for it.
    static let outlinedAtOnceMax: Int64 = 144
    /// The number of new readings after which a series is outlined in the background.
    static let outlinedEvery: Int64 = 10_000
    /// Microseconds without old readings that must pass before background outlining.
    static let outlinedWhenQuiet: Int64 = 3_000_000
    /// A series with this many new readings does not wait for that, so that the chart after a long import is quick.
    static let outlinedAtLatest: Int64 = 50_000
    /// How often waiting series are checked again.
    static let outliningPause = Duration.milliseconds(100)
    /// The time slice of one series in background outlining.
    static let outliningMicroseconds: Int64 = 500_000
    /// For so many microseconds after a read for a report, no slice begins.
    static let outliningRest: Int64 = 200_000
    /// The number of new readings after which a series' past days are packed.
    static let packedEvery: Int64 = 2_000
    /// The days that one statement packs or reads.
    static let packedDaysAtOnceMax = 40

    // MARK: TimescaleDB

    static let chunkInterval = "1 day"
    /// A new chunk's width is at most the age of its data divided by this.
    static let chunkAgeParts: Int64 = 5
    /// Maximum chunks created in one transaction. Each takes about twenty locks.
    static let chunksMadeAtOnce = 16
    /// Maximum chunks that a commit lets the server create implicitly, as at the start of a day.
    static let chunksMadeByCommitMax = 4
    /// Maximum attempts to create the chunks for a commit's readings.
    static let chunkRoundsMax = 8
    /// Chunks that one commit may touch, each with a lock for itself and for each of its indexes.
    static let chunksTouchedMax = 160
    /// A commit that touches more chunks than this reloads an expired chunk map.
    static let chunksTouchedUnseen = 8
    /// How long the chunk map is cached.
    static let chunkMapMicroseconds: Int64 = 60_000_000
    /// Chunks in a search's first window and in its largest. Each window is twice the size of the previous one.
    static let windowChunksFirst = 8
    static let windowChunksMax = 64
    /// Chunks past a window's end that its statement may look ahead into.
    static let windowChunksAhead = 4
    /// Chunks that are cleared of a deleted series in one transaction.
    static let sweptChunksMax = 32
    /// The minimum time that a sweep gets for skipping chunks that hold no readings of the deleted series.
    static let passingMicroseconds: Int64 = 300_000
    /// Maximum number of series whose sweep position is remembered.
    static let sweptPlacesMax = 10_000
    /// Chunks of averages that are cleared of a deleted series in one transaction.
    static let sweptAverageChunksMax = 8
    /// The interval between checks of the server's background jobs and licence.
    static let lookMicroseconds: Int64 = 60_000_000
    /// Chunks older than this are compressed.
    static let compressAfter = "7 days"
}
