package import Telemetry

/// The lines that the logs get when readings of the past arrive, by whatever route (docs/develop/decisions/0075).
///
/// A sender's requests widen one entry, so that the journal grows with the hours and not with the requests.
package struct ImportLines: Sendable {
    private struct Line {
        var entry: JournalEntry
        var spans = ImportedSpans()
        /// They count the changes, and those that the store has.
        var revision = 0
        var written = 0
    }

    /// An entry takes requests for so many microseconds, and so many devices.
    private static let openFor = CalendarUnit.hour.length
    private static let devicesMax = 20_000
    /// While so many entries wait for the store, a sender's last one stays open. Further senders share the name `others`.
    private static let waitingMax = 1_000
    private static let others = "several senders"

    private var lines: [String: Line] = [:]
    /// The id of each sender's last entry.
    private var open: [String: String] = [:]

    package init() {}

    package mutating func note(
        _ spans: ImportedSpans, by sender: String, at now: Instant, id: () -> String
    ) {
        forget(at: now)
        let isFull = lines.count >= Self.waitingMax
        let sender = isFull && open[sender] == nil ? Self.others : sender
        var own = open[sender].flatMap { isFull || lines[$0].map({ isOpen($0, at: now) }) == true ? $0 : nil }
        if own == nil {
            var entry = JournalEntry(.import, Alarm.Remark(by: sender, at: now, note: ""))
            entry.id = id()
            (own, open[sender], lines[entry.id]) = (entry.id, entry.id, Line(entry: entry))
        }
        guard let own else { return }
        lines[own]?.spans.add(spans)
        lines[own]?.revision += 1
    }

    /// Pass each to `noteWritten` once the store has it.
    package var unwritten: [(entry: JournalEntry, revision: Int)] {
        lines.values.filter { $0.written < $0.revision }.map { line in
            var entry = line.entry
            entry.importedSpans = line.spans
            return (entry, line.revision)
        }
    }

    package mutating func noteWritten(_ id: String, revision: Int) { lines[id]?.written = revision }

    private func isOpen(_ line: Line, at now: Instant) -> Bool {
        (0..<Self.openFor).contains(now.microseconds(since: line.entry.remark.at))
            && line.spans.parts.count < Self.devicesMax
    }

    private mutating func forget(at now: Instant) {
        for (id, line) in lines where line.written == line.revision && !isOpen(line, at: now) {
            lines[id] = nil
            if open[line.entry.remark.by] == id { open[line.entry.remark.by] = nil }
        }
    }
}
