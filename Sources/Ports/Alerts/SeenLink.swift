package import Telemetry

/// Lets the reader of one message acknowledge its alarm without a key.
package struct SeenLink: Hashable, Sendable {
    package let alarm: AlertID
    /// The priority that the message gave. The link does not acknowledge a higher one.
    package let priority: AlarmPriority
    /// The name of the receiver that got the message.
    package let receiver: String
    /// Whether the alarm is an incident with devices that the receiver's rules leave to others.
    package var concernsOthers = false

    package init(alarm: AlertID, priority: AlarmPriority, receiver: String) {
        self.alarm = alarm
        self.priority = priority
        self.receiver = receiver
    }
}
