package import Ports
package import Telemetry

/// One transaction's part of a `ReadingChoice`.
package struct SpanDeletion: Sendable {
    package let series: Series
    /// From the first reading of the part to just after its last.
    package var span: Range<Instant>
    /// The chosen readings of the span; nil for all.
    package let keys: [ReadingChoice.Key]?

    /// - Returns: nil if the choice's range has no readings.
    package init?(_ choice: ReadingChoice, in store: some ReadingStore) async throws(StoreError) {
        let points = try await store.history(
            of: choice.series, from: choice.range.lowerBound, to: choice.range.upperBound, after: nil,
            limit: SQLLimits.deletedReadingsMax)
        guard let first = points.first, let last = points.last else { return nil }
        let span = first.time..<last.time.advanced(byMicroseconds: 1)
        (series, self.span, keys) = (choice.series, span, choice.keys?.filter { span.contains($0.time) }.map(\.self))
    }

    package static let rows = "WHERE series = $1 AND time >= $2 AND time < $3"

    /// The arguments of `rows`.
    package func values(_ id: Int64) -> [SQLValue] { [.int64(id), .time(span.lowerBound), .time(span.upperBound)] }

    /// The arguments of `rows` for the whole stretches that the span touches.
    package func stretches(_ id: Int64) -> [SQLValue] {
        let end = Stretch.start(of: Stretch.first(from: span.upperBound))
        return [.int64(id), .time(Stretch.start(holding: span.lowerBound)), .time(end)]
    }
}
