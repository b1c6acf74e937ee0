import Ports
package import Telemetry

/// What a limit would have done to one series.
package struct LimitTrial: Sendable {
    package let series: Series
    package private(set) var alarmsCount = 0
    /// The microseconds for which the series had a value, and those in which the limit would have rested.
    package private(set) var known: Int64 = 0
    package private(set) var resting: Int64 = 0

    /// - Parameter logs: Each with that limit alone.
    init(of series: Series, by logs: [DayLog]) {
        self.series = series
        var end = Instant.distantPast
        for span in TimeSpans(logs.flatMap(\.excursions).map(\.span)).all {
            // A fault that returns within an hour is the same alarm.
            if span.lowerBound.microseconds(since: end) >= AnomalyEpisode.sameWithin { alarmsCount += 1 }
            end = span.upperBound
        }
        for log in logs {
            let measured = TimeSpans([log.range]).subtracting(TimeSpans(log.gaps))
            let applying = measured.subtracting(log.terms.limits.first?.rests ?? TimeSpans())
            known += measured.length
            resting += measured.length - applying.length
        }
    }
}
