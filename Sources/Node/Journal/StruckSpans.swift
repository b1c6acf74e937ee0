import Ports
import Telemetry

/// Cuts a range of one series around the readings that are struck out.
struct StruckSpans {
    private static let pageMax = 5_000

    private let series: Series
    private let range: Range<Instant>
    /// The strikes that overlap each other, oldest first.
    private var groups: [(span: Range<Instant>, strikes: [JournalEntry])] = []

    init(_ strikes: [JournalEntry], of series: Series, in range: Range<Instant>) {
        (self.series, self.range) = (series, range)
        for strike in strikes.sorted(by: { $0.span.lowerBound < $1.span.lowerBound }) where strike.span.overlaps(range)
        {
            let span = strike.span.clamped(to: range)
            if let last = groups.last?.span, last.overlaps(span) {
                groups[groups.count - 1].span = last.lowerBound..<max(last.upperBound, span.upperBound)
                groups[groups.count - 1].strikes.append(strike)
            } else {
                groups.append((span, [strike]))
            }
        }
    }

    /// Gives `read` the parts that count, oldest first. The last may be empty, and still shows whether the series is known.
    func forEachPart(
        in store: any Store, until isDone: () -> Bool, _ read: (Series, Range<Instant>) async throws(StoreError) -> Void
    ) async throws(StoreError) {
        var start = range.lowerBound
        for (span, strikes) in groups {
            guard !isDone() else { return }
            for cut in try await cuts(in: span, by: strikes, store) {
                if start < cut.lowerBound, !isDone() { try await read(series, start..<cut.lowerBound) }
                start = cut.upperBound
            }
        }
        if !isDone() { try await read(series, start..<range.upperBound) }
    }

    /// Other readings can lie between the struck ones, and can come at any later time. Only the store knows them.
    private func cuts(in span: Range<Instant>, by strikes: [JournalEntry], _ store: any Store) async throws(StoreError)
        -> [Range<Instant>]
    {
        guard strikes.contains(where: { $0.metric == nil || !$0.body.isEmpty }) else { return [span] }
        var (cuts, page, start) = ([Range<Instant>](), [HistoryPoint](), Instant?.some(span.lowerBound))
        repeat {
            page = try await store.history(
                of: series, from: span.lowerBound, to: span.upperBound, after: page.last, limit: Self.pageMax)
            for point in page {
                if strikes.contains(where: { $0.strikes($0.metric ?? series.metric, at: point.time) }) {
                    start = start ?? point.time
                } else if let first = start.take(), first < point.time {
                    cuts.append(first..<point.time)
                }
            }
        } while page.count == Self.pageMax
        if let start { cuts.append(start..<span.upperBound) }
        return cuts
    }
}
