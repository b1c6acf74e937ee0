import Detection
import Ports
package import Telemetry

/// An owner's word that a series is heading for one of its limits.
package struct Forecast: Hashable, Sendable {
    package let series: Series
    /// The time of the newest reading, and the trend's value then.
    package let time: Instant
    package let level: Double
    package var finding: Finding

    package init(series: Series, time: Instant, level: Double, finding: Finding) {
        (self.series, self.time, self.level, self.finding) = (series, time, level, finding)
    }
}

extension SeriesState {
    /// History teaches the trend, but raises no alarm.
    package func forecast(for series: Series, _ limits: [AlarmLimit]) -> Forecast? {
        guard let time, !verdict.isLate, let warning = trend?.warning(under: limits) else {
            return nil
        }
        return Forecast(series: series, time: time, level: warning.level, finding: warning.finding)
    }
}

extension SlotCore {
    /// The forecasts as of the last round of `takeFaults`.
    package var forecasts: [Forecast] { holder == .me ? faults.forecasts : [] }
}
