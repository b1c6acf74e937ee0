/// Some spans of time.
package struct TimeSpans: Hashable, Sendable {
    /// Oldest first. None is empty or touches another.
    package private(set) var all: [Range<Instant>] = []

    package init(_ spans: [Range<Instant>] = []) {
        for span in spans.sorted(by: { $0.lowerBound < $1.lowerBound }) { append(span) }
    }

    package var isEmpty: Bool { all.isEmpty }

    /// The span must not begin before the last one.
    package mutating func append(_ span: Range<Instant>) {
        guard !span.isEmpty else { return }
        guard let last = all.last, span.lowerBound <= last.upperBound else { return all.append(span) }
        all[all.count - 1] = last.lowerBound..<max(last.upperBound, span.upperBound)
    }

    package func span(containing time: Instant) -> Range<Instant>? { touching(time...time).first }

    /// Those that have one of these times, uncut.
    package func touching(_ times: ClosedRange<Instant>) -> ArraySlice<Range<Instant>> {
        let later = all[all.partitionPoint { $0.upperBound <= times.lowerBound }...]
        return later[..<later.partitionPoint { $0.lowerBound <= times.upperBound }]
    }

    package func clamped(to range: Range<Instant>) -> TimeSpans {
        TimeSpans(touching(range.lowerBound...range.upperBound).map { $0.clamped(to: range) })
    }

    package func union(_ other: TimeSpans) -> TimeSpans { other.isEmpty ? self : TimeSpans(all + other.all) }

    package func intersection(_ other: TimeSpans) -> TimeSpans { subtracting(subtracting(other)) }

    package func subtracting(_ other: TimeSpans) -> TimeSpans {
        var rest = TimeSpans()
        for span in all {
            var start = span.lowerBound
            for cut in other.touching(span.lowerBound...span.upperBound) {
                rest.append(start..<max(start, cut.lowerBound))
                start = cut.upperBound
            }
            rest.append(start..<max(start, span.upperBound))
        }
        return rest
    }
}
