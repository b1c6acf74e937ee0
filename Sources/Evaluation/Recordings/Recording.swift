package import Telemetry

/// Real readings of one metric of one device, with its known fault periods.
package struct Recording: Hashable, Sendable {
    /// Folder and file name without extension: `plugs/fridge-1`.
    package let name: String
    /// The unit of the values, or empty if unknown.
    package let unit: String
    /// Timestamps in ascending order, possibly with duplicates.
    package private(set) var times: [Instant]
    package private(set) var values: [Double]
    /// When readings came and nothing was known to be wrong.
    package private(set) var quiet: QuietTime
    package let usual: UsualRange

    /// A pause is a gap if it exceeds an hour, in microseconds, and this many usual intervals.
    private static let pauseMax: Int64 = 3_600_000_000
    private static let intervalsMax: Int64 = 4

    /// - Parameter events: The periods of known faults.
    /// - Throws: `.unequalCounts`, or `.tooShort` if there are fewer than two distinct timestamps.
    package init(
        name: String, unit: String = "", times: [Instant], values: [Double], events: [ClosedRange<Instant>] = []
    ) throws(EvaluationError) {
        guard times.count == values.count else {
            throw .unequalCounts(what: "times", count: times.count, expected: values.count)
        }
        let order = times.indices.sorted { (times[$0], $0) < (times[$1], $1) }
        guard let first = order.first, let last = order.last, times[first] < times[last] else {
            throw .tooShort(series: name)
        }
        self.name = name
        self.unit = unit
        self.times = order.map { times[$0] }
        self.values = order.map { values[$0] }
        usual = UsualRange(values)
        quiet = QuietTime(times[first]...times[last], but: events)
        findGaps()
    }

    /// Returns the recording with other readings over the same span. It keeps its usual range.
    func replacing(times: [Instant], values: [Double]) -> Recording {
        var copy = self
        (copy.times, copy.values) = (times, values)
        copy.findGaps()
        return copy
    }

    private mutating func findGaps() {
        let interval = interval
        let gaps = zip(times, times.dropFirst()).lazy.map { $0...$1 }.filter {
            $0.length > Self.pauseMax && $0.length / Self.intervalsMax > interval
        }
        quiet = QuietTime(quiet.span, but: quiet.events, gaps: Array(gaps))
    }

    /// The usual time between two readings in microseconds: the median.
    package var interval: Int64 {
        let pauses = zip(times.dropFirst(), times).map { $0.microseconds(since: $1) }.sorted()
        return pauses[pauses.count / 2]
    }
}
