package import Telemetry

/// How far a series has moved around some moment, measured by how far it strayed in the time before.
package struct Movement: Hashable, Sendable {
    /// From 0 to 1. At 0.5, it has just begun to count.
    package let score: Double
    /// When it had made half of its move.
    package let time: Instant
    /// Its median before and the value furthest from that, or else the two sides of its largest step.
    package let before: Double
    package let after: Double

    /// The time around the moment: so many intervals of the series that marks it, and at least so many microseconds.
    private static let reachIntervals: Int64 = 4
    private static let reachMin: Int64 = 900_000_000
    private static let reachMax: Int64 = 86_400_000_000
    /// The time before is this many times as long.
    private static let beforeTimes: Int64 = 7
    private static let beforePointsMin = 4
    /// A move counts from this multiple of the largest before. A steady rise stays below it.
    private static let strayTimes = 2.0
    /// A series that stood still has strayed by these parts of its value and of its move.
    private static let (valuePart, movePart) = (0.002, 0.02)

    /// The times to read, and the time from which a move counts.
    package static func window(around moment: Instant, interval: Int64) -> (span: Range<Instant>, split: Instant) {
        let reach = max(reachMin, min(interval, reachMax / reachIntervals) * reachIntervals)
        let split = moment.advanced(byMicroseconds: -reach)
        return (split.advanced(byMicroseconds: -beforeTimes * reach)..<moment.advanced(byMicroseconds: reach), split)
    }

    /// - Parameter points: Oldest first. If the series is too young for `split`, its first half until `moment` is its past.
    /// - Returns: nil unless the series has moved.
    package init?(_ points: [(time: Instant, value: Double)], split: Instant, moment: Instant) {
        var count = points.prefix { $0.time < split }.count
        if count < Self.beforePointsMin { count = max(count, 1, points.prefix { $0.time < moment }.count / 2) }
        let values = points.map { EWMAResidual.bounded($0.value) }
        guard count < values.count else { return nil }
        let level = values[..<count].sorted()[count / 2]
        // A step may be far larger than any before, and still stay within the swing of the last hours.
        let steps = [0] + zip(values.dropFirst(), values).map { abs($0 - $1) }
        let away = Self.peak(of: values.map { abs($0 - level) }, from: count, level: level)
        guard let (raw, peak, half) = away ?? Self.peak(of: steps, from: count, level: level) else { return nil }
        (score, time) = (Detector.score(raw: raw), points[half].time)
        (before, after) = (away == nil ? points[peak - 1].value : level, points[peak].value)
    }

    /// The largest of the later distances as a multiple of its line, its place, and the first place with half of it.
    private static func peak(of distances: [Double], from count: Int, level: Double) -> (Double, Int, Int)? {
        guard let peak = distances[count...].indices.max(by: { distances[$0] < distances[$1] }), distances[peak] > 0
        else { return nil }
        let stray = max(distances[..<count].max() ?? 0, valuePart * abs(level)) + movePart * distances[peak]
        let raw = distances[peak] / (strayTimes * stray)
        guard raw > 1, raw.isFinite else { return nil }
        return (raw, peak, distances[count...].firstIndex { 2 * $0 >= distances[peak] } ?? peak)
    }
}
