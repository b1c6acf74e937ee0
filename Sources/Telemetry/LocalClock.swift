/// A time zone: the offset from UTC and its transitions.
package struct LocalClock: Hashable, Sendable {
    package struct Change: Hashable, Sendable {
        package let time: Instant
        /// The UTC offset from `time` on, in microseconds.
        package let offset: Int64

        package init(time: Instant, offset: Int64) {
            self.time = time
            self.offset = offset
        }
    }

    private let first: Int64
    private let changes: [Change]

    package static let utc = LocalClock(first: 0)

    /// - Parameters:
    ///   - first: the difference before all changes, in microseconds.
    ///   - changes: in the order of their times.
    package init(first: Int64, changes: [Change] = []) {
        self.first = first
        self.changes = changes
    }

    /// The local date: `2026-11-22`.
    package func date(of time: Instant) -> String {
        String(time.advanced(byMicroseconds: offset(at: time)).description.prefix { $0 != "T" })
    }

    /// The UTC offset at a time, in microseconds.
    package func offset(at time: Instant) -> Int64 {
        guard let newest = changes.last else { return first }
        // Fast path: the time is after the last transition.
        if time >= newest.time { return newest.offset }
        var (low, high) = (0, changes.count)
        while low < high {
            let middle = (low + high) / 2
            if changes[middle].time <= time { low = middle + 1 } else { high = middle }
        }
        return low == 0 ? first : changes[low - 1].offset
    }
}
