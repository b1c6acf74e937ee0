/// The local hours in which a limit applies: those of a rule, several with commas between them, or a word for those of its place.
package struct LimitHours: Hashable, Sendable {
    /// Raw values are stored and in the API.
    package enum Opening: String, Sendable { case open, closed }

    package let text: String
    /// All hours for an `opening`.
    package let week: Week
    package let opening: Opening?

    private static let bytesMax = 256
    private static let weekLength = 7 * CalendarUnit.day.length
    /// A reading's time can lie decades back. Older hours are not worked out, and so count as in force.
    private static let weeksMax: Int64 = 60

    package init?(_ text: String) {
        opening = Opening(rawValue: text)
        guard opening == nil else {
            (self.text, week) = (text, .always)
            return
        }
        let parts = text.split(separator: ",", omittingEmptySubsequences: false).map { $0.split(separator: " ") }
        let hours = parts.compactMap(WeekHours.init)
        // Whoever writes `mon,wed 8-12` does not mean all of Monday.
        let isDoubtful = zip(hours, parts.dropFirst()).contains { $0.isOfWholeDays && $1.count > 1 }
        guard text.utf8.count <= Self.bytesMax, hours.count == parts.count, !isDoubtful else { return nil }
        self.text = parts.map { $0.joined(separator: " ") }.joined(separator: ", ")
        week = hours.reduce(.never) { $0.union($1.week) }
    }

    /// The times outside these hours, from a week before the range to a week after it.
    func rests(around range: ClosedRange<Instant>, on clock: LocalClock) -> TimeSpans {
        let (closed, last) = (Week.always.subtracting(week).spans, Self.week(of: range.upperBound))
        var rests = TimeSpans()
        for number in max(Self.week(of: range.lowerBound), last - Self.weeksMax) - 1...last + 1 {
            for span in closed {
                let start = Self.time(span.lowerBound, inWeek: number, on: clock)
                rests.append(start..<max(start, Self.time(span.upperBound, inWeek: number, on: clock)))
            }
        }
        return rests
    }

    /// 1970 began on a Thursday, so week 0 begins three days earlier.
    private static let firstMonday = -3 * CalendarUnit.day.length

    private static func week(of time: Instant) -> Int64 {
        (min(max(0, time.microseconds), .max / 2) - firstMonday) / weekLength
    }

    private static func time(_ minute: Int, inWeek number: Int64, on clock: LocalClock) -> Instant {
        clock.time(showing: Instant(microseconds: firstMonday + number * weekLength + Int64(minute) * 60_000_000))
    }
}
