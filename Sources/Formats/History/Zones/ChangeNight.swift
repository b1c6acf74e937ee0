/// The readings of one series in an hour that the clocks left out or went through twice.
struct ChangeNight {
    struct Row {
        let local: Int64
        let value: Double
        let line: Int
        /// Whether the time is that at which the clocks changed, as they showed it before.
        let isAtChange: Bool
        /// Whether the row came at the usual interval.
        let isSteady: Bool
    }

    /// The offsets from UTC.
    let before: Int64
    let after: Int64
    var rows: [Row] = []

    var isSpring: Bool { before < after }

    /// Whether the rows look like those of a clock that has no summer time.
    func ignoresChange(_ course: TimeCourse) -> Bool {
        isSpring || rows.allSatisfy(\.isSteady) && autumnTimes(course).contains { $0.utc == nil }
    }

    /// Places the readings of a repeated hour by the point at which their times start again.
    /// - Returns: No time for a reading that the order of the rows does not place.
    func autumnTimes(_ course: TimeCourse) -> [(row: Row, utc: Int64?)] {
        let rows = course.isNewestFirst ? rows.reversed() : rows
        let inner = rows.filter { !$0.isAtChange }
        let turns = rows.indices.dropFirst().filter {
            rows[$0].local < rows[$0 - 1].local || inner.count <= 2 && rows[$0].local == rows[$0 - 1].local
        }
        var turn = turns.count == 1 && course.isOrdered ? turns.first : nil
        let (starts, ends) = (course.earliest == inner.first?.local, course.latest == inner.last?.local)
        if turns.isEmpty, starts != ends { turn = starts ? 0 : rows.count }
        return rows.enumerated().map { index, row in
            let offset = turn.map { index < $0 ? before : after } ?? (row.isAtChange ? after : nil)
            return (row, offset.map { row.local - $0 })
        }
    }
}
