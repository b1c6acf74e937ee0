/// When one limit does not apply to one series. Alarms and the log both ask it (docs/develop/decisions/0076).
package struct Rests: Hashable, Sendable {
    private let clauses: LimitClauses
    private let pauses: CuePauses
    private let calendars: [PlaceCalendar]
    private let clock: LocalClock
    /// Since when the node has waited for the first word of the limit's cue.
    var awaitedSince: Instant?

    /// A reading that is older than the wait by so many microseconds is a backlog, which no timer would come back to.
    private static let backlogAge: Int64 = 60_000_000

    /// - Parameters:
    ///   - pauses: The times in which the limit's cue is known to have failed its test.
    ///   - calendars: Those of the series' place and of the places around it, the innermost first.
    package init(of clauses: LimitClauses, pauses: CuePauses, calendars: [PlaceCalendar] = [], on clock: LocalClock) {
        (self.clauses, self.pauses, self.calendars, self.clock) = (clauses, pauses, calendars, clock)
    }

    /// The limit's hours in a week without holidays.
    package var week: Week { clauses.hours?.opening.map(calendars.week) ?? clauses.hours?.week ?? .always }

    /// The rests that have one of these times, and perhaps further ones.
    package func spans(around times: ClosedRange<Instant>) -> TimeSpans {
        let outside = clauses.hours?.rests(around: times, calendars, on: clock)
        return (clauses.circumstance?.rests(after: pauses) ?? TimeSpans()).union(outside ?? TimeSpans())
    }

    /// Whether a new breach should wait for the cue before it is told.
    package func isUndecided(at time: Instant) -> Bool {
        awaitedSince.map { $0.microseconds(since: time) < Self.backlogAge } ?? false
    }
}

/// What a node knows of the circumstances, besides the plant.
package struct Situation: Hashable, Sendable {
    package var clock = LocalClock.utc
    /// The recent times in which each cue has failed its test. The last is open while it does.
    package var pauses = SplitMap<Cue, CuePauses>()
    /// The circumstances whose cues the node has yet to look up, each with the time at which it learned of them.
    package var awaited: [Circumstance: Instant] = [:]

    package init() {}
}
