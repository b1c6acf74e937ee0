package import Ports
package import Telemetry

/// A calibration or a service, and how near it is (docs/develop/decisions/0079).
package struct Due: Hashable, Sendable {
    /// Raw values are in the API.
    package enum State: String, Sendable { case overdue, uncounted, soon, ok }

    package enum What: Hashable, Sendable {
        case calibration(on: String, daysLeft: Int)
        case service(every: Double, hours: Double, since: Instant)
        /// The metric of a service has no readings, or is a meter of something else than time.
        case uncounted(every: Double, since: Instant)
    }

    /// For a calibration, the series that carries its alarm.
    package let series: Series
    package let what: What

    /// A calibration is near for so many days, and a service for this part of its hours.
    private static let soonDays = 30
    private static let soonPart = 0.1

    package init(_ series: Series, _ what: What) { (self.series, self.what) = (series, what) }

    /// - Returns: nil for a sensor without that date.
    package init?(calibrationOf series: Series, in names: NameCatalogue, today: String) {
        guard let date = names[series.device].text(.calibrationDue), let day = Instant(date: date),
            let start = Instant(date: today)
        else { return nil }
        self.init(
            series, .calibration(on: date, daysLeft: Int(day.microseconds(since: start) / CalendarUnit.day.length)))
    }

    /// What is left, where 1 is the time in which it is near. A calibration has all of its last day.
    package var leeway: Double {
        switch what {
        case .calibration(_, let days): Double(days + 1) / Double(Self.soonDays + 1)
        case .service(let every, let hours, _): (every - hours) / every / Self.soonPart
        case .uncounted: .leastNormalMagnitude
        }
    }

    package var state: State {
        if case .uncounted = what { return .uncounted }
        return leeway <= 0 ? .overdue : leeway <= 1 ? .soon : .ok
    }
}
