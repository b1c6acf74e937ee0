/// Who is on duty in a place, and who comes next (docs/develop/decisions/0078).
package struct Rota: Hashable, Sendable {
    package struct Turn: Hashable, Sendable {
        /// Nil for all hours.
        package let hours: LimitHours?
        /// The time of a swap; nil for every week.
        package let span: Range<Instant>?
        /// People or receivers. The first is on duty.
        package let who: [String]

        package init(_ who: [String], hours: LimitHours? = nil, span: Range<Instant>? = nil) {
            (self.who, self.hours, self.span) = (who, hours, span)
        }

        /// A swap comes before the week, and certain hours come before all.
        fileprivate var rank: Int { (span == nil ? 2 : 0) + (hours == nil ? 1 : 0) }
    }

    package static let turnsMax = 100
    package static let namesMax = 8
    package static let usualWait: Int64 = 900_000_000

    package let id: String
    package let place: String
    package let turns: [Turn]
    /// For how many microseconds an alarm stays unseen until each further name gets it.
    package let wait: Int64

    package init(id: String, place: String, turns: [Turn], wait: Int64 = usualWait) {
        (self.id, self.place, self.turns, self.wait) = (id, place, turns, wait)
    }

    /// - Parameter calendars: Those of the place and of the places around it, the innermost first.
    /// - Returns: Nobody in a gap.
    package func who(at time: Instant, _ calendars: [PlaceCalendar], on clock: LocalClock) -> [String] {
        let minute = WeekHours.minute(of: time, on: clock)
        return turns.lazy.filter { turn in
            guard turn.span?.contains(time) != false else { return false }
            guard let opening = turn.hours?.opening else {
                return turn.hours?.week.spans.contains { $0.contains(minute) } ?? true
            }
            return !calendars.rests(for: opening, around: time...time, on: clock).all.contains { $0.contains(time) }
        }.min { $0.rank < $1.rank }?.who ?? []
    }

    /// The times at which a turn may begin or end, at least those in the week after this one.
    package func handOvers(after time: Instant, _ calendars: [PlaceCalendar], on clock: LocalClock) -> [Instant] {
        let week = time...time.advanced(byMicroseconds: 7 * CalendarUnit.day.length)
        let spans = turns.flatMap { turn in
            let rests = turn.hours?.rests(around: week, calendars, on: clock)
            return (rests?.all ?? []) + [turn.span].compactMap(\.self)
        }
        return spans.flatMap { [$0.lowerBound, $0.upperBound] }.filter { time < $0 && $0 < .distantFuture }
    }
}
