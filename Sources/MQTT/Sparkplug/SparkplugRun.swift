import Formats
import Telemetry

/// The times at which a device's values were repeated. A run of any length takes the same room.
struct SparkplugRun: Sendable {
    private static let period = SparkplugDevice.repeatPeriod
    /// By how many microseconds a repetition may be dated back to keep its run regular.
    static let roundingMax: Int64 = 2_000_000
    /// How many repetitions of a run are struck one by one. Those before them are struck as one span.
    private static let singlesMax: Int64 = 2_880

    private(set) var first: Instant
    private(set) var last: Instant
    /// Whether the times are exactly one period apart. Otherwise only the ends are known.
    private var isRegular = true

    init(at time: Instant) { (first, last) = (time, time) }

    /// The time that keeps the run regular.
    var next: Instant { last.advanced(byMicroseconds: Self.period) }

    mutating func join(_ other: Self) {
        isRegular = isRegular && other.isRegular && other.first == next
        (first, last) = (min(first, other.first), max(last, other.last))
    }

    func part(after time: Instant) -> Self? {
        guard time < last else { return nil }
        guard time >= first else { return self }
        let step = isRegular ? Self.period : 1
        var rest = self
        rest.first = min(last, first.advanced(byMicroseconds: (time.microseconds(since: first) / step + 1) * step))
        return rest
    }

    /// Spans that cover the run, oldest first.
    /// - Parameter mixed: The time from which true readings may lie between the repetitions.
    func spans(sparing mixed: Instant, limit: Int) -> [ClosedRange<Instant>] {
        let start = max(mixed, last.advanced(byMicroseconds: -Self.singlesMax * Self.period))
        guard isRegular, let singles = part(after: start) else { return [first...last] }
        let end = singles.first.advanced(byMicroseconds: -Self.period)
        return (first <= end ? [first...end] : [])
            + sequence(first: singles) { $0.part(after: $0.first) }.prefix(limit).map { $0.first...$0.first }
    }

    // MARK: In the store

    var tree: JSONTree {
        ["first": .whole(first.microseconds), "last": .whole(last.microseconds), "regular": .boolean(isRegular)]
    }

    init?(_ tree: JSONTree) {
        guard let start = tree["first"]?.instant, let end = tree["last"]?.instant, start <= end else { return nil }
        (first, last, isRegular) = (start, end, tree["regular"] == .boolean(true))
    }
}
