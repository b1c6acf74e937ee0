package import Telemetry

/// Some readings of one series: all in a range, or those with given times and values.
package struct ReadingChoice: Hashable, Sendable {
    package struct Key: Hashable, Sendable {
        package let time: Instant
        package let value: Double

        package init(time: Instant, value: Double) { (self.time, self.value) = (time, value) }
    }

    package let series: Series
    package var range: Range<Instant>
    /// Nil chooses every reading in the range.
    package let keys: Set<Key>?
    /// The erasure that this deletion repeats. Nothing more is deleted once that is finished.
    package var erasure: Erasure.ID?
    /// Whether the series' row in `latest` goes too, if it has the time of these readings.
    package var includesLatest = false

    package init(_ series: Series, in range: Range<Instant>) { (self.series, self.range, keys) = (series, range, nil) }

    package init(_ series: Series, keys: Set<Key>) {
        let times = keys.lazy.map(\.time)
        (self.series, self.keys) = (series, keys)
        range = (times.min() ?? .epoch)..<(times.max()?.advanced(byMicroseconds: 1) ?? .epoch)
    }
}

/// What one transaction has deleted of a `ReadingChoice`.
package struct DeletedPart: Hashable, Sendable {
    package let count: Int
    /// The time from which to go on.
    package let end: Instant

    package init(count: Int, end: Instant) { (self.count, self.end) = (count, end) }
}

extension ReadingStore {
    /// Deletes the chosen readings part by part.
    /// - Returns: their number.
    package func delete(_ choice: ReadingChoice) async throws(StoreError) -> Int {
        var (count, rest) = (0, choice)
        while !rest.range.isEmpty, let part = try await deletePart(of: rest) {
            count += part.count
            rest.range = min(part.end, rest.range.upperBound)..<rest.range.upperBound
        }
        return count
    }
}
