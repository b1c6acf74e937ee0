package import Ports
package import Telemetry

/// A log as one process run wrote it. Within a run, a position that was written never stands for another reading.
package struct LogSource: Hashable, Sendable {
    package let log: LogID
    /// The node that accepted the readings.
    package let node: String
    package let replaces: LogID?
    package let run: WriterRun
    /// The runs before `run`, oldest first.
    package let earlier: [WriterRun]

    package init(log: LogID, node: String, replaces: LogID?, run: WriterRun, earlier: [WriterRun]) {
        (self.log, self.node, self.replaces, self.run, self.earlier) = (log, node, replaces, run, earlier)
    }

    package init(_ opened: IngestCore.OpenLog, of node: String, writer: WriterID) {
        self.init(
            log: opened.id, node: node, replaces: opened.replaces, run: WriterRun(writer: writer, start: opened.end),
            earlier: opened.lives)
    }

    package func isSameRun(as other: LogSource) -> Bool { log == other.log && run.writer == other.run.writer }

    /// Whether this log holds the readings that `other` had before `end`.
    func covers(_ other: LogSource, through end: LogPosition) -> Bool {
        guard log == other.log, let reach = reach(of: other.run.writer) else { return isSameRun(as: other) }
        return end <= reach
    }

    /// Up to where the positions still stand for the readings that an earlier run gave them. Any later run may have
    /// found the log shorter, and used positions again.
    /// - Returns: nil for an unknown writer, which must have used a copy of this log.
    func reach(of writer: WriterID) -> LogPosition? {
        if writer == .unclaimed, earlier.isEmpty { return run.start }
        guard let index = earlier.lastIndex(where: { $0.writer == writer }) else { return nil }
        return earlier[(index + 1)...].reduce(run.start) { min($0, $1.start) }
    }
}

/// The next records of a log, for its keeper. One without records asks where the copy ends.
package struct Shipment: Hashable, Sendable {
    package let source: LogSource
    /// The store has the readings before this position.
    package let stored: LogPosition
    /// Where the copy must end for the records to follow on.
    package let from: LogPosition
    package let records: [LogRecord]

    package init(source: LogSource, stored: LogPosition, from: LogPosition, records: [LogRecord]) {
        (self.source, self.stored, self.from, self.records) = (source, stored, from, records)
    }

    /// The records without the readings that a copy already has, and without verdicts on readings that it lacks.
    func records(after copied: LogPosition) -> (records: [LogRecord], end: LogPosition) {
        var (fresh, end): ([LogRecord], LogPosition) = ([], copied)
        for record in records {
            switch record {
            case .readings(let position, let batch) where record.end > end:
                fresh.append(position < end ? .readings(end, batch.slice(Int(end - position)..<batch.count)) : record)
                end = record.end
            case .verdicts where record.end <= end: fresh.append(record)
            default: continue
            }
        }
        return (fresh, end)
    }
}

/// What a node tells its peers of a log that it is storing.
package struct LogNotice: Hashable, Sendable {
    package let source: LogSource
    package let stored: LogPosition
    /// The position after the last synced reading.
    package let end: LogPosition
    /// False for a copy that the node has taken over.
    package let isOwn: Bool
    /// The peer to which the node ships the log.
    package let keeper: String?

    package init(source: LogSource, stored: LogPosition, end: LogPosition, isOwn: Bool, keeper: String?) {
        (self.source, self.stored, self.end, self.isOwn, self.keeper) = (source, stored, end, isOwn, keeper)
    }
}

/// What a node tells all its peers whenever it changes.
package struct CopyNews: Hashable, Sendable {
    package let sender: Owner
    package let site: Site
    /// See `Ledger.singleCopy`.
    package var singleCopy: UInt64 = 0
    package var logs: [LogNotice] = []
    /// The ends of the copies on the sender's disk.
    package var copies: [LogID: LogPosition] = [:]

    package init(from sender: Owner, site: Site) {
        (self.sender, self.site) = (sender, site)
    }
}
