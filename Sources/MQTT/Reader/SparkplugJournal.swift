import Ports
import Telemetry

/// Writes the reader's corrections into the journal, and leaves room there for people.
enum SparkplugJournal {
    /// With this many strikes about the last 31 days, the reader adds no more. With as many notes, it widens a device's
    /// note of those days instead of adding one. The span is in microseconds.
    private static let share: (count: Int, span: Int64) = (JournalEntry.answerMax / 2, 31 * 86_400_000_000)
    /// Notes of presumed values join across so many microseconds. A quiet edge node would else get hundreds a day.
    private static let presumedReach: Int64 = 3_600_000_000
    private static let author = "Starling"
    /// How long the reader waits before it tries a full journal again.
    static let fullPause = Duration.seconds(60)

    static let full = Trouble(
        .broker, of: "journal", .medium, after: 0,
        "Outdated Sparkplug values stay in the history, because too many were struck out. "
            + "Check the connections and clocks of the edge nodes")

    /// The dashboard and the monthly log have translations of these texts.
    private static func text(of kind: SparkplugCorrection.Kind) -> String {
        switch kind {
        case .strike: "Sparkplug messages may have been lost or late, so these values may have been outdated"
        case .disputed, .unverified:
            "A Sparkplug birth may have been missed, so these values may be outdated or of another metric"
        case .unconfirmed: "Presumed values: the edge node confirmed some repetitions in this span late or never"
        case .shifted: "The clock of the edge node seems to have changed, so readings in this span may have wrong times"
        }
    }

    static func entry(for one: SparkplugCorrection, at time: Instant) -> JournalEntry {
        var entry = JournalEntry(
            one.kind == .strike || one.kind == .disputed ? .strike : .note,
            Alarm.Remark(by: author, at: time, note: text(of: one.kind)))
        (entry.device, entry.metric) = (one.device, one.metric)
        entry.span = one.span.lowerBound..<one.span.upperBound.advanced(byMicroseconds: 1)
        return entry
    }

    /// Leaves out the corrections that an earlier attempt or another reader has written.
    /// - Returns: How many of the corrections, from the first on, are done.
    static func write(_ corrections: [SparkplugCorrection], to journal: any JournalService, at time: Instant)
        async throws(StoreError) -> Int
    {
        guard !corrections.isEmpty else { return 0 }
        var last = JournalQuery(.strike, in: time.advanced(byMicroseconds: -share.span)..<Instant.distantFuture)
        (last.author, last.withWithdrawn, last.offset, last.limit) = (author, true, share.count - 1, 1)
        let mayStrike = try await journal.journal(last).isEmpty
        last.kinds = [.note]
        let noteReach = try await journal.journal(last).isEmpty ? 0 : share.span
        for (index, one) in corrections.enumerated() {
            let entry = entry(for: one, at: time)
            guard entry.kind == .note || mayStrike else { return index }
            var near = JournalQuery(entry.kind, in: one.span.upperBound..<entry.span.upperBound)
            let reach = max(noteReach, one.kind == .unconfirmed ? presumedReach : 0)
            if entry.kind == .note { near.from = one.span.lowerBound.advanced(byMicroseconds: -reach) }
            (near.device, near.metric, near.author, near.withWithdrawn) = (one.device, one.metric, author, true)
            guard let lacking = lacking(of: entry, among: try await journal.journal(near)) else { continue }
            guard try await journal.add(lacking) != nil else { return index }
        }
        return corrections.count
    }

    /// - Parameter near: Latest start first.
    /// - Returns: A new entry, or a wider form of a note; nil if the journal has it all.
    private static func lacking(of entry: JournalEntry, among near: [JournalEntry]) -> JournalEntry? {
        guard entry.kind == .note else {
            return near.contains { $0.span == entry.span && $0.metric == entry.metric } ? nil : entry
        }
        let same = near.filter { $0.remark.note == entry.remark.note }
        var (start, end) = (entry.span.lowerBound, entry.span.upperBound)
        // What a person has taken back stays so, but that says nothing about later readings.
        for old in same.reversed() where old.span.contains(start) { start = old.span.upperBound }
        guard start < end else { return nil }
        var note = entry
        if let latest = same.first, latest.withdrawal == nil {
            (note, start, end) = (latest, min(start, latest.span.lowerBound), max(end, latest.span.upperBound))
        }
        note.span = start..<end
        return note
    }
}
