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

    /// The offset at the start of a span, and its changes from there to the end.
    package func changes(in span: Range<Instant>) -> [Change] {
        [Change(time: span.lowerBound, offset: offset(at: span.lowerBound))]
            + changes.filter { span.lowerBound < $0.time && $0.time <= span.upperBound }
    }

    /// The local date: `2026-11-22`.
    package func date(of time: Instant) -> String {
        String(time.advanced(byMicroseconds: offset(at: time)).description.prefix { $0 != "T" })
    }

    /// The local date and time: `2026-11-22 16:04`.
    package func minute(of time: Instant) -> String {
        String(time.advanced(byMicroseconds: offset(at: time)).description.prefix(16).map { $0 == "T" ? " " : $0 })
    }

    /// When the clocks show so many minutes more than at `start`, even if they are changed in between.
    package func time(minutes: Int, after start: Instant) -> Instant {
        let guess = start.advanced(byMicroseconds: Int64(minutes) * 60_000_000)
        return guess.advanced(byMicroseconds: offset(at: start) - offset(at: guess))
    }

    /// When the local clocks show what those of UTC do at this time.
    func time(showing shown: Instant) -> Instant {
        shown.advanced(byMicroseconds: -offset(at: shown.advanced(byMicroseconds: -offset(at: shown))))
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
