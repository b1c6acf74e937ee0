package import Ports
package import Telemetry

/// The alarms that a node has lately stored. It stores them again after a step back, so none vanishes or opens again.
package struct RecentAlerts: Sendable {
    private static let countMax = 10_000

    /// Two generations, of which the older is dropped when the newer is full or as old as a kept log.
    private var newer: [AlertID: Alert] = [:]
    private var older: [AlertID: Alert] = [:]
    private var turnsAt = Moment(microseconds: .min)

    package init() {}

    package var all: [Alert] { older.merging(newer) { $1 }.values.sorted { $0.id < $1.id } }

    package mutating func note(_ alerts: [Alert], now: Moment) {
        if now >= turnsAt || newer.count >= Self.countMax {
            (older, newer, turnsAt) = (newer, [:], now.advanced(byMicroseconds: KeptSegments.keptFor))
        }
        for alert in alerts { newer[alert.id] = alert }
    }
}
