package import Core
package import Telemetry

/// The findings from opening a log, for a log line and metrics.
package struct LogRecovery: Hashable, Sendable {
    /// Whether the log was newly created.
    package var isNew = false
    package var segments = 0
    package var records = 0
    /// Bytes read and checked.
    package var checkedBytes: UInt64 = 0
    /// Bytes truncated from the end: an unacknowledged write that a crash interrupted.
    package var tornBytes: UInt64 = 0
    /// Runs of bad bytes followed by valid records. They are skipped, their segments are kept.
    package var damagedSpans = 0
    package var damagedBytes: UInt64 = 0
    /// Readings in gaps between positions: damaged, or skipped after the log lost its tail.
    package var missingReadings: UInt64 = 0
    /// Whether an interrupted change of the log's id was completed or rolled back.
    package var settledRetirement = false

    package init() {}

    package var isClean: Bool { tornBytes == 0 && damagedSpans == 0 && missingReadings == 0 && !settledRetirement }
}

/// Part of a log, as `IngestLog.read` found it.
package struct LogChunk: Hashable, Sendable {
    package let records: [LogRecord]
    /// The cursor for the next read.
    package let next: LogCursor
    /// Whether `next` was the end of the log at the time of the read.
    package let isAtEnd: Bool
    /// The number of corrupt spans in this chunk. The surrounding positions show which readings were lost.
    package let damagedSpans: Int
    /// All readings before this position have been returned or are lost. It may be lower than an earlier chunk's, so
    /// keep the highest.
    package let position: LogPosition

    package init(
        records: [LogRecord], next: LogCursor, isAtEnd: Bool, damagedSpans: Int, position: LogPosition
    ) {
        self.records = records
        self.next = next
        self.isAtEnd = isAtEnd
        self.damagedSpans = damagedSpans
        self.position = position
    }
}
