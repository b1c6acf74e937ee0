package import Ports
import Telemetry

/// `HidingGrace.spares` in SQL.
package enum GraceSQL {
    /// A condition on `devices`: the grace, if any, does not spare the device.
    /// - Parameter heard: An expression for the device's last report, in microseconds since the epoch.
    package static func isOver(_ grace: HidingGrace?, heard: String, _ dialect: SQLDialect) -> String {
        guard let grace else { return "TRUE" }
        let silence = "(\(grace.through.microseconds) - \(heard))"
        let intervals = CensusQuery.silentIntervals
        return """
            (\(silence) >= \(grace.longest) OR (\(silence) >= \(SilenceTimeout.shortest) AND \(silence) / \(intervals) >= (
                SELECT coalesce(min(latest.usual_interval), \(SilenceTimeout.newcomerStays / intervals))
                FROM series JOIN \(dialect.savedRows) ON latest.series = series.id
                WHERE series.device = devices.id AND latest.usual_interval > 0)))
            """
    }
}
