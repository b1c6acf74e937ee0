import Ports
import Telemetry

/// Writes the reader's strikes into the journal, and leaves room there for people.
enum SparkplugJournal {
    /// The reader adds no strike while the journal has this many about the last 30 days. The span is in microseconds.
    private static let share: (count: Int, span: Int64) = (JournalEntry.answerMax, 30 * 86_400_000_000)
    /// How long the reader waits before it tries a full journal again.
    static let fullPause = Duration.seconds(60)
    private static let reason = "Sparkplug messages may have been lost or late, so these values may have been outdated"

    static let full = Trouble(
        .broker, of: "journal", .medium, after: 0,
        "Outdated Sparkplug values stay in the history, because too many were struck out. "
            + "Check the connections and clocks of the edge nodes")

    /// Leaves out the strikes that an earlier attempt or another reader has written.
    /// - Returns: How many of the strikes, from the first on, the journal has now.
    static func write(_ strikes: [SparkplugStrike], to journal: any JournalService, at time: Instant)
        async throws(StoreError) -> Int
    {
        guard !strikes.isEmpty else { return 0 }
        var query = JournalQuery(.strike, in: time.advanced(byMicroseconds: -share.span)..<Instant.distantFuture)
        query.withWithdrawn = true
        let recent = try await journal.journal(query)
        let known = Dictionary(grouping: recent.filter { $0.metric == nil }, by: \.span)
        for (index, strike) in strikes.enumerated() {
            var entry = JournalEntry(.strike, Alarm.Remark(by: "Starling", at: time, note: reason))
            entry.device = strike.device
            entry.span = strike.span.lowerBound..<strike.span.upperBound.advanced(byMicroseconds: 1)
            if known[entry.span]?.contains(where: { $0.device == strike.device }) == true { continue }
            guard recent.count + index < share.count, try await journal.add(entry) != nil else { return index }
        }
        return strikes.count
    }
}
