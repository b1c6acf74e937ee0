package import Ports
package import Telemetry

/// Planned work by the week of its end. Work stays on record for ever, and the alarms ask for it at every poll.
package struct WorkCalendar: Sendable {
    private static let weekLength = 7 * CalendarUnit.day.length

    private var entries: [Int64: [String: JournalEntry]] = [:]
    private var weeks = SplitMap<String, Int64>()

    package init() {}

    package mutating func set(_ work: Work?, as id: String) {
        if let old = weeks.removeValue(forKey: id) { entries[old]?[id] = nil }
        guard let entry = work?.effective, !entry.span.isEmpty else { return }
        let week = Self.week(of: entry.span.upperBound)
        weeks[id] = week
        entries[week, default: [:]][id] = entry
    }

    /// The work that ends in the week of this time or later. A withdrawal is its end.
    package func recent(at time: Instant) -> [JournalEntry] {
        let first = Self.week(of: time)
        return entries.filter { $0.key >= first }.flatMap(\.value.values)
    }

    private static func week(of time: Instant) -> Int64 { time.microseconds / weekLength }
}
