/// Work that a place has every week, such as its cleaning. It holds alarms back like planned work.
package struct RecurringWork: Hashable, Sendable {
    package let hours: LimitHours
    package let note: String
    package let author: String
    /// It holds from this time on.
    package let written: Instant

    package static let countMax = 16
    /// The most that one stretch may last, and all of a place's in a week. Longer work would amount to a mute.
    package static let stretchHoursMax = 12
    package static let weekHoursMax = 42

    package init(_ hours: LimitHours, note: String, by author: String, at written: Instant) {
        (self.hours, self.note, self.author, self.written) = (hours, note, author, written)
    }

    package static func isShortEnough(_ all: [LimitHours]) -> Bool {
        let spans = all.reduce(Week.never) { $0.union($1.week) }.spans
        var lengths = spans.map(\.count)
        if spans.count > 1, spans.first?.lowerBound == 0, spans.last?.upperBound == WeekHours.minutesPerWeek {
            let overSunday = lengths.removeLast()
            lengths[0] += overSunday
        }
        return lengths.reduce(0, +) <= weekHoursMax * 60 && lengths.allSatisfy { $0 <= stretchHoursMax * 60 }
    }

    /// Its times that touch a range. Nobody works on a holiday.
    /// - Parameter calendars: Those of its place and of the places around it.
    package func spans(touching range: ClosedRange<Instant>, _ calendars: [PlaceCalendar], on clock: LocalClock)
        -> [Range<Instant>]
    {
        let day = CalendarUnit.day.length
        let near = range.lowerBound.advanced(byMicroseconds: -day)...range.upperBound.advanced(byMicroseconds: day)
        let own = hours.week.times(around: range, on: clock).subtracting(calendars.holidays(around: near, on: clock))
        return own.clamped(to: written ..< .distantFuture).all.filter {
            $0.lowerBound <= range.upperBound && range.lowerBound <= $0.upperBound
        }
    }
}
