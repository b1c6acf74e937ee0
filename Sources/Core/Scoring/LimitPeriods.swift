import Ports
import Telemetry

/// Tells a replay which limits the former owner had when it got a reading. It may have died right after a change, before
/// it could save the readings that broke no limit until then.
struct LimitPeriods {
    /// Oldest first. The last has the present limits.
    private let indexes: [LimitIndex]
    private let ends: [Instant]

    /// A change that seems to lie ahead was dated by a wrong clock, and may have been in force all along.
    init(_ former: [FormerLimits], before present: LimitIndex, at wall: Instant) {
        let past = former.filter { $0.until <= wall }
        (indexes, ends) = (past.map { $0.index.in(present.situation) } + [present], past.map(\.until))
    }

    private func period(of time: Instant, after head: ReadingAge) -> Int {
        let receipt = RowTrail.receipt(of: time, after: head)
        return ends.firstIndex { receipt < $0 } ?? ends.count
    }

    /// The start of a trail in which no limit was broken. A value that a new limit has found in place ends it.
    func unbroken(_ trail: ArraySlice<HistoryPoint>, after row: LatestRow) -> ArraySlice<HistoryPoint> {
        let limits = indexes.map { $0.limits(of: row.series) }
        var held = (value: row.value, period: period(of: row.time, after: row.age))
        return trail.prefix { point in
            let period = period(of: point.time, after: row.age)
            let last = exchange(&held, with: (point.value, period))
            return !limits[period].areBroken(by: point.value)
                && !limits[...period].dropFirst(last.period + 1).contains { $0.areBroken(by: last.value) }
        }
    }

    /// Divides readings that are in order of time.
    func parts(of readings: [Reading], after head: ReadingAge) -> [(range: Range<Int>, limits: LimitIndex)] {
        var start = 0
        return indexes.indices.compactMap { number in
            let end = readings.partitionPoint { period(of: $0.time, after: head) <= number }
            return start < end ? (exchange(&start, with: end)..<end, indexes[number]) : nil
        }
    }
}
