/// One way in which a series can be at fault. A rule reads the picture and changes nothing.
protocol Rule {
    /// - Parameter picture: Its present includes the reading; what it takes as usual does not.
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence?
}

/// What a rule has found.
struct Evidence {
    /// Decides how the alarm ends.
    let cause: OpenAlarm.Cause
    let reason: AnomalyReason
    /// The measure of the rule as a multiple of its threshold, which ranks the alarm.
    var ratio = 1.0
    /// Positive if the series is too high and negative if it is too low.
    var direction = 0.0
    /// The range has followed the fault for some hours, and must go back.
    var hasCrept = false
}

/// All rules in their order. The first that finds something names the alarm.
enum Rules: Rule {
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        if picture.isNew { return NewSeriesLeap.check(seen, picture) }
        if let found = RareValue.check(seen, picture) { return found }
        if let found = OutsideRange.check(seen, picture) { return found }
        if let found = Creep.check(seen, picture) { return found }
        if let found = Stuck.check(seen, picture) { return found }
        if let found = Jump.check(seen, picture) { return found }
        if let found = OddHour.check(seen, picture) { return found }
        if let found = LongStay.check(seen, picture) { return found }
        if let found = Restless.check(seen, picture) { return found }
        return Drift.check(seen, picture)
    }
}
