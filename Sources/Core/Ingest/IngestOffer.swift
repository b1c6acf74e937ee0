package import Telemetry

/// A batch before its append.
package struct IngestOffer: Hashable, Sendable {
    /// The readings of one log record.
    struct Piece: Sendable {
        let position: LogPosition
        let batch: ReadingBatch
        let verdicts: VerdictBatch?

        func entry(since now: Moment) -> IngestEntry {
            var entry = IngestEntry(position: position, readings: batch, since: now)
            if let verdicts { (entry.verdicts, entry.unscoredCount) = (verdicts, 0) }
            return entry
        }
    }

    package let request: IngestCore.RequestID
    package let batch: ReadingBatch
    /// One for each reading, if this node has derived and scored them. No owner sees these readings again. The log takes
    /// them even while it drains, because their operands were accepted.
    package let verdicts: VerdictBatch?
    /// Whether history waits for room in the `HistoryLine`.
    let isPaced: Bool

    package init(
        request: IngestCore.RequestID, batch: ReadingBatch, verdicts: VerdictBatch? = nil, isPaced: Bool = true
    ) {
        (self.request, self.batch, self.verdicts, self.isPaced) = (request, batch, verdicts, isPaced)
    }

    /// Appends pieces of at most `readingsMax`.
    func cut(_ readingsMax: Int, at position: LogPosition, into pieces: inout [Piece]) {
        for start in stride(from: 0, to: max(1, batch.count), by: readingsMax) {
            let range = start..<min(start + readingsMax, batch.count)
            pieces.append(
                Piece(position: position + start, batch: batch.slice(range), verdicts: verdicts?.slice(range)))
        }
    }
}
