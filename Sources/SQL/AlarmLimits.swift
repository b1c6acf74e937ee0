import Telemetry

/// The table `limits`.
package enum LimitTable {
    /// The addition for limits on states, which have no bounds.
    package static let states = (
        table: "limits", column: "states", script: "ALTER TABLE limits ADD COLUMN states text NOT NULL DEFAULT ''"
    )

    static let columns = "id, metric, devices, low, high, hysteresis, patience, priority, place, states"

    static func row(_ row: some SQLRow) -> AlarmLimit? {
        guard let metric = Metric(row.text(1)) else { return nil }
        return AlarmLimit(
            id: row.text(0), metric: metric, devices: GlobPattern(escaped: row.text(2)), place: row.textIfAny(8),
            low: row.doubleIfAny(3), high: row.doubleIfAny(4), states: AlarmLimit.states(stored: row.text(9)),
            hysteresis: row.doubleIfAny(5), patience: row.int64(6), priority: row.enumeration(7) ?? .medium)
    }
}
