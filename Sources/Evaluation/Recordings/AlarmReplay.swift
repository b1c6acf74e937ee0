package import Telemetry

/// Something that hears a recorded device and raises alarms: a node, or a simple rule to compare it with. Copies
/// continue independently.
package protocol AlarmReplay: Sendable {
    /// The alarms sent so far.
    var alarms: [ReplayedAlarm] { get }

    /// - Parameter values: One value per metric. Non-finite values are missing.
    mutating func hear(_ values: [Double], at time: Instant)

    /// Advances the clock without a reading.
    mutating func wait(until time: Instant)

    /// Prepares a copy for an inserted fault: it drops ended alarms, and has no operator and no silence alarms.
    mutating func beginTrial()
}
