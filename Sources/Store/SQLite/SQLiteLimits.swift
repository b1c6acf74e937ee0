/// All size limits, timeouts and counts of this adapter.
enum SQLiteLimits {
    /// See `SparingStore`. The search for a series' last readings unpacks several blocks.
    static let sparedSeriesMax = 2_000
    /// The page size of a new file. A usual block is 1 to 2 KiB: SQLite fills overflow pages of this size completely,
    /// while such blocks leave more than a quarter of a 4 KiB page empty.
    static let pageBytes = 1_024

    // MARK: Memory. An idle node uses under 60 MB, and under 250 MB with ten million readings stored.

    /// The writer's page cache. A transaction visits each page once, in order, so a larger cache measured no faster.
    static let writerCacheKibibytes = 8 * 1024
    /// A reader scans a range only once, so its cache needs to hold only the interior pages.
    static let readerCacheKibibytes = 4 * 1024
    static let readersCountMax = 4
    /// Memory mapping is off. Mapped pages would count as the node's memory, and a disk failure would raise a fatal
    /// SIGBUS instead of returning an error code.
    static let memoryMapBytes = 0

    // MARK: The write-ahead log

    /// The log's size that triggers a checkpoint. A page is logged many times but checkpointed once, so a longer log
    /// writes less. Crash recovery rereads this much, in about 50 ms.
    static let walBytesBeforeCheckpoint: Int64 = 32 << 20
    /// The size to which an overgrown write-ahead log is truncated.
    static let walBytesKept = 64 << 20

    // MARK: The reserve

    /// Room for a whole write-ahead log and for its checkpoint.
    static let reserveBytesMax: Int64 = 64 << 20
    /// The reserve takes at most one in this many bytes of the disk.
    static let reserveShare: Int64 = 16
    static let reserveStepMin: Int64 = 4 << 10
    static let reserveKeptEvery: Int64 = 10_000_000

    // MARK: Free room

    /// One in this many pages may stay free, so that retention and new readings reuse pages without moving any.
    static let freeShareKept: Int64 = 16
    /// Less room is not given back.
    static let returnedBytesMin: Int64 = 32 << 10
    static let returnedBytesPerTransaction: Int64 = 8 << 20
    /// The most data in a file that is written anew while nodes run. That holds the write lock for about a second.
    static let rewrittenBytesMax: Int64 = 64 << 20

    // MARK: Timeouts

    /// Timeout for the write lock. It is normally held for tens of milliseconds, so expiry means a stopped process.
    static let turnWaitMicroseconds: Int64 = 10_000_000
    /// The polling interval while another process holds the write lock.
    static let turnPollMicrosecondsMin: UInt32 = 50
    static let turnPollMicrosecondsMax: UInt32 = 500
    /// Positions in the write lock's queue: as many as one machine may run nodes. Further waiters are unordered.
    static let linePlacesCount = 64
    /// The polling interval at the back of the queue.
    static let linePollMicrosecondsMax: UInt32 = 5_000
    /// The queue normally advances every few tens of milliseconds. If it stalls for this long, it contains a stopped
    /// process, and later waiters bypass it.
    static let queueStallMicroseconds: Int64 = 1_000_000
    /// Timeout for SQLite's own lock, which is contended only by programs that ignore the write lock.
    static let busyMilliseconds: Int32 = 5_000
    /// A reader's wait for that lock, which another process takes to recover or remove the write-ahead log.
    static let readerBusyMilliseconds: Int32 = 10_000

    // MARK: Write transactions: each of these holds the write lock for about 50 ms, which bounds other nodes' waits

    /// Rows of deleted series that are removed in one transaction.
    static let sweptRowsPerTransaction = 10_000
    /// The same for readings in blocks.
    static let sweptPackedMax = 1_000_000
    /// How long `prepare` spends resuming a sweep that a crash interrupted.
    static let sweepOnPrepareMicroseconds: Int64 = 2_000_000

    /// The number of rows in `reading_counts`, or of series in them, that triggers folding. A fleet's next
    /// transactions count the same series, so each fold should cover many.
    static let pendingCountsMax: Int64 = 64
    static let pendingCountedSeriesMax: Int64 = 262_144
    /// Both are multiplied for a store with several times so many series, or each reading would update a row.
    static let pendingCountsFleet: Int64 = 65_536
    static let pendingCountsFactorMax: Int64 = 16

    /// Maximum number of rows in `quarantine`. Further readings are only counted and logged.
    static let quarantineCountMax = 100_000

    /// Rows per INSERT. One statement per row costs 40 % more.
    static let rowsPerInsert = 32

    // MARK: Blocks and runs

    /// The readings of a full block, and of a part of a run.
    static let blockReadings = 1_024
    /// A series' readings move from runs to its blocks once a commit or a merge has this many of them. Fewer would rewrite
    /// its last block too often.
    static let blockReadingsMin = 256
    /// A power of two. More runs per merge rewrite a reading less often, but a query looks into each run.
    static let runsPerMerge = 16
    /// The runs of this many newest commits are not merged, so that other nodes can learn from them (`NewestTimes`).
    static let commitsUnmerged: Int64 = 4
    static let mergedPerTransaction = 65_536
    /// A commit goes on merging until it has moved this many readings for each that it stored.
    static let mergedPerStored = 6
    /// Series with higher numbers are always searched for duplicates. Each takes 8 bytes.
    static let newestTimesMax: Int64 = 1 << 24
    /// The rows that a scan fetches at first, and at most.
    static let pageRowsMin = 4
    static let pageRowsMax = 1_024
    /// A summary takes the readings of an unpacked block in pieces of this size.
    static let digestedReadings = 64
    /// A chart with fewer readings for each point chooses among all of them.
    static let outlinedPerPointMin = 20

    // MARK: Conversion

    /// In microseconds: how long a file stays open to 0.1 and 0.2 after its last node was upgraded, and how long if a
    /// node that is away was of 0.1 or 0.2.
    static let convertedAfter: Int64 = 60_000_000
    static let olderNodeAwaitedFor: Int64 = 3_600_000_000
    static let convertedAtReadings: Int64 = 20_000
    static let convertedPerTransaction: Int64 = 20_480

    // MARK: Pruning

    /// Maximum number of devices hidden or deleted per call.
    static let hiddenAtOnceMax = 1_000
    static let deletedAtOnceMax = 200

    /// A store beyond its disk limit drops readings until it has this share of the limit.
    static let diskLimitFilled = 0.9
    /// The disk limit never drops readings younger than this many microseconds.
    static let diskLimitSpares: Int64 = 3_600_000_000

    /// Limits for one retention transaction.
    static let retentionSeriesMax = 1_000
    static let retentionPartsMax = 16
    static let retentionRowsMax = 5_000
    static let retentionSilencesMax: Int64 = 5_000
}
