import Ports
import Telemetry

/// Cuts a range of one series around the readings that are struck out.
struct StruckSpans {
    enum Part {
        /// All stored readings of these times count.
        case whole(Range<Instant>)
        /// The readings that lie among struck ones.
        case spared([HistoryPoint])
    }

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
                groups[groups.count - 1].span = last.joined(with: span)
                groups[groups.count - 1].strikes.append(strike)
            } else {
                groups.append((span, [strike]))
            }
        }
    }

    /// The time of the first reading that counts among struck ones.
    func firstSpared(in store: any Store) async throws(StoreError) -> Instant? {
        var first: Instant?
        try await ReadingSearch.ifKnown { () async throws(StoreError) in
            try await forEachPart(in: store, until: { first != nil }) { part async throws(StoreError) in
                if case .spared(let points) = part { first = points.first?.time }
            }
        }
        return first
    }

    /// Gives `read` the parts that count, oldest first. The last may be empty, and still shows whether the series is known.
    func forEachPart(
        in store: any Store, until isDone: () -> Bool, _ read: (Part) async throws(StoreError) -> Void
    ) async throws(StoreError) {
        var start = range.lowerBound
        for (span, strikes) in groups {
            if start < span.lowerBound, !isDone() { try await read(.whole(start..<span.lowerBound)) }
            start = span.upperBound
            // Other readings can lie among the struck ones, and can come at any later time. Only the store knows them.
            var (page, isLeft) = ([HistoryPoint](), strikes.contains { $0.metric == nil || !$0.body.isEmpty })
            while isLeft, !isDone() {
                page = try await store.history(
                    of: series, from: span.lowerBound, to: span.upperBound, after: page.last, limit: Self.pageMax)
                isLeft = page.count == Self.pageMax
                let spared = page.filter { point in
                    !strikes.contains { $0.strikes($0.metric ?? series.metric, at: point.time, value: point.value) }
                }
                if !spared.isEmpty { try await read(.spared(spared)) }
            }
        }
        if !isDone() { try await read(.whole(start..<range.upperBound)) }
    }
}
