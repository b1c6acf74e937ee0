import Ports
import Telemetry

/// Writes the reader's corrections into the journal, and leaves room there for people.
enum SparkplugJournal {
    /// The reader adds nothing while it has this many entries about the last 31 days, because they would push those of
    /// people out of the monthly log. The span is in microseconds.
    private static let share: (count: Int, span: Int64) = (JournalEntry.answerMax / 2, 31 * 86_400_000_000)
    /// From this many on, it leaves out the notes that rest on no evidence, so that they cannot crowd out strikes.
    private static let unverifiedShare = share.count / 5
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
        case .unconfirmed: "Presumed values: the edge node never confirmed what Starling repeated in this span"
        case .shifted: "The clock of the edge node seems to have changed, so readings in this span may have wrong times"
        }
    }

    /// Leaves out the corrections that an earlier attempt or another reader has written.
    /// - Returns: How many of the corrections, from the first on, are done.
    static func write(_ corrections: [SparkplugCorrection], to journal: any JournalService, at time: Instant)
        async throws(StoreError) -> Int
    {
        guard !corrections.isEmpty else { return 0 }
        var last = JournalQuery(.strike, .note, in: time.advanced(byMicroseconds: -share.span)..<Instant.distantFuture)
        (last.author, last.withWithdrawn, last.offset, last.limit) = (author, true, share.count - 1, 1)
        guard try await journal.journal(last).isEmpty else { return 0 }
        last.offset = unverifiedShare - 1
        let isCrowded = try await !journal.journal(last).isEmpty
        for (index, one) in corrections.enumerated() where !isCrowded || one.kind != .unverified {
            var entry = JournalEntry(
                [.strike, .disputed].contains(one.kind) ? .strike : .note,
                Alarm.Remark(by: author, at: time, note: text(of: one.kind)))
            (entry.device, entry.metric) = (one.device, one.metric)
            entry.span = one.span.lowerBound..<one.span.upperBound.advanced(byMicroseconds: 1)
            var same = JournalQuery(entry.kind, in: one.span.upperBound..<entry.span.upperBound)
            (same.device, same.metric, same.author, same.withWithdrawn) = (one.device, one.metric, author, true)
            if try await journal.journal(same).contains(where: { $0.span == entry.span && $0.metric == entry.metric }) {
                continue
            }
            guard try await journal.add(entry) != nil else { return index }
        }
        return corrections.count
    }
}
