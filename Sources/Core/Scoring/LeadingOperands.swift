import Telemetry

/// The live readings by which a formula's operands are ahead of its slowest one. That one finds its partners here, so its
/// rows need no store. It also keeps each operand's `Cadence`, and each formula's `DoubtedRow`.
package struct LeadingOperands: Sendable {
    typealias Point = (time: Instant, value: Double)

    /// Consecutive readings of one operand, oldest first.
    struct Run: Sendable {
        private static let pointsMax = 1_024

        fileprivate var points: ArraySlice<Point> = []
        /// Nil until the owner has looked at the operand.
        var cadence: Cadence?

        private func index(from time: Instant) -> Int { points.partitionPoint { $0.time < time } }

        func value(at time: Instant) -> Double? {
            points[index(from: time)...].first.flatMap { $0.time == time ? $0.value : nil }
        }

        /// The readings that can belong to a row of that time, the nearest first.
        func candidates(for time: Instant, newest: Point) -> [Point] {
            guard time < newest.time, points.count > 1, points.last?.time == newest.time else { return [newest] }
            let next = index(from: time)
            guard next > points.startIndex else { return [] }
            let (before, after) = (points[next - 1], points[next])
            let isNearer = after.time.microseconds(since: time) < time.microseconds(since: before.time)
            return isNearer ? [after, before] : [before]
        }

        /// - Parameter newest: The operand's newest reading before this one has come.
        mutating func add(_ point: Point, newest: Point?) {
            if points.last?.time != newest?.time { points = newest.map { [$0] } ?? [] }
            guard point.time >= points.first?.time ?? point.time else { return }
            let place = index(from: point.time)
            if value(at: point.time) == nil { points.insert(point, at: place) } else { points[place] = point }
            if points.count > Self.pointsMax { points.removeFirst() }
        }

        /// Keeps the reading that held at that time, if later ones follow it.
        mutating func forget(until time: Instant) {
            guard let last = points.last, last.time > time else { return points = [] }
            points.removeFirst(max(0, index(from: time) - points.startIndex - 1))
        }
    }

    /// Beyond this number all are forgotten, also those of formulas and devices that have gone.
    private static let pointsMax = 1_000_000

    private var formulas: [Series: (operands: [Series], runs: [Run], doubted: DoubtedRow?)] = [:]
    private var count = 0

    package init() {}

    /// - Returns: One run for each operand. Pass them to `keep` afterwards.
    mutating func take(_ operands: [Series], of series: Series) -> (runs: [Run], doubted: DoubtedRow?) {
        let kept = formulas.removeValue(forKey: series)
        count -= Self.size(of: kept?.runs ?? [])
        guard let kept, kept.operands == operands else { return (operands.map { _ in Run() }, nil) }
        return (kept.runs, kept.doubted)
    }

    mutating func keep(_ runs: [Run], _ doubted: DoubtedRow?, _ operands: [Series], of series: Series) {
        let size = Self.size(of: runs)
        if count + size > Self.pointsMax { self = Self() }
        (formulas[series], count) = ((operands, runs, doubted), count + size)
    }

    private static func size(of runs: [Run]) -> Int { runs.reduce(runs.count) { $0 + $1.points.count } }
}
