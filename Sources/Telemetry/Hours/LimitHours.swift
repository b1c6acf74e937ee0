/// The local hours in which a limit applies: those of a rule, several with commas between them, or a word for those of its place.
package struct LimitHours: Hashable, Sendable {
    /// Raw values are stored and in the API.
    package enum Opening: String, Sendable { case open, closed }

    package let text: String
    /// All hours for an `opening`.
    package let week: Week
    package let opening: Opening?

    private static let bytesMax = 256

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

    /// The times outside these hours, at least those that touch the range.
    /// - Parameter calendars: Those of a place and of the places around it, the innermost first.
    func rests(around range: ClosedRange<Instant>, _ calendars: [PlaceCalendar] = [], on clock: LocalClock) -> TimeSpans
    {
        opening.map { calendars.rests(for: $0, around: range, on: clock) }
            ?? Week.always.subtracting(week).times(around: range, on: clock)
    }
}

extension Week {
    private static let length = 7 * CalendarUnit.day.length
    /// A reading's time can lie decades back. Older weeks are not worked out, so a limit counts as in force in them.
    private static let weeksMax: Int64 = 60
    /// 1970 began on a Thursday, so week 0 begins three days earlier.
    private static let firstMonday = -3 * CalendarUnit.day.length

    /// These minutes, from a week before the range to a week after it.
    func times(around range: ClosedRange<Instant>, on clock: LocalClock) -> TimeSpans {
        let last = Self.number(of: range.upperBound)
        var times = TimeSpans()
        for number in max(Self.number(of: range.lowerBound), last - Self.weeksMax) - 1...last + 1 {
            for span in spans {
                let start = Self.time(span.lowerBound, inWeek: number, on: clock)
                times.append(start..<max(start, Self.time(span.upperBound, inWeek: number, on: clock)))
            }
        }
        return times
    }

    private static func number(of time: Instant) -> Int64 {
        (min(max(0, time.microseconds), .max / 2) - firstMonday) / length
    }

    private static func time(_ minute: Int, inWeek number: Int64, on clock: LocalClock) -> Instant {
        clock.time(showing: Instant(microseconds: firstMonday + number * length + Int64(minute) * 60_000_000))
    }
}
