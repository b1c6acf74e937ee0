import Telemetry

/// The normal ranges of a series other than its current one. A machine may switch between several set-points, while
/// values between them remain anomalous.
struct SetPoints: Hashable, Sendable {
    private struct Point: Hashable, Sendable {
        let range: ClosedRange<Double>
        let leftAt: Instant
    }

    /// The range that was left longest ago comes first.
    private var points: [Point] = []
    /// Start time and reading count of the current transition between ranges.
    private var travelsSince = Instant.epoch
    private var travelReadings: UInt8 = 0

    /// Maximum stored ranges, which makes eight with the current one.
    private static let countMax = 7
    /// A range expires after this many microseconds without use.
    private static let keptFor: Int64 = 90 * 86_400_000_000
    /// How long a change of set-point may take, in microseconds or in readings.
    private static let travelMax: Int64 = 900_000_000
    private static let travelReadingsMax: UInt8 = 2

    var isEmpty: Bool { points.isEmpty }
    var ranges: [ClosedRange<Double>] { points.reversed().map(\.range) }

    mutating func leave(_ range: ClosedRange<Double>, at time: Instant) {
        points.append(Point(range: range, leftAt: time))
        if points.count > Self.countMax { points.removeFirst() }
    }

    /// Removes and returns the range that contains the value, to become the current one.
    mutating func enter(_ value: Double, at time: Instant) -> ClosedRange<Double>? {
        points.removeAll { time.microseconds(since: $0.leftAt) > Self.keptFor }
        return points.lastIndex { $0.range.contains(value) }.map { points.remove(at: $0).range }
    }

    @discardableResult
    mutating func forget(overlapping range: ClosedRange<Double>) -> [ClosedRange<Double>] {
        defer { points.removeAll { $0.range.overlaps(range) } }
        return ranges.filter(range.overlaps)
    }

    /// - Returns: true while the value lies between the present range and another, and has not done so for too long.
    mutating func travels(_ value: Double, at time: Instant, from present: ClosedRange<Double>) -> Bool {
        let isBetween = points.contains {
            value > min($0.range.upperBound, present.upperBound) && value < max($0.range.lowerBound, present.lowerBound)
        }
        guard isBetween else {
            travelReadings = 0
            return false
        }
        if travelReadings == 0 { travelsSince = time }
        travelReadings = min(travelReadings, Self.travelReadingsMax) + 1
        return travelReadings <= Self.travelReadingsMax || time.microseconds(since: travelsSince) < Self.travelMax
    }

    var encodedCount: Int { 24 * points.count }

    mutating func code(with coder: inout some StateCoder) {
        coder.code(&travelsSince)
        coder.code(&travelReadings)
        var count = UInt8(points.count)
        coder.code(&count)
        while points.count < min(Int(count), Self.countMax) { points.append(Point(range: 0...0, leftAt: .epoch)) }
        for index in points.indices {
            var (range, leftAt) = (Extent(points[index].range), points[index].leftAt)
            range.code(with: &coder)
            coder.code(&leftAt)
            points[index] = Point(range: range.range, leftAt: leftAt)
        }
    }
}
