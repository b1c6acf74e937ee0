package import Telemetry

/// The parser's admission check, called for each valid message, and once per body for each series.
package protocol ReadingGate {
    /// False if `refusal` is nil for every device, so that the parser need not ask.
    var checksDevices: Bool { get }
    /// The reason to refuse this device's readings, or nil. Called once per message, so it may count them.
    func refusal(of device: DeviceID, readings: Int) -> String?
    /// The longest wait that a rate limit has asked for, or nil if none has refused a message.
    var waitSeconds: Int? { get }
    /// Whether the series is known or fits within the series limit.
    func hasRoom(for series: Series) -> Bool
    /// The rejection reason for a series beyond the limit.
    var noRoom: String { get }
    /// Called for each time that is refused for being ahead of the node's clock.
    func noteFutureTime()
}

extension ReadingGate {
    package func noteFutureTime() {}
}

/// Lets everything pass.
package struct OpenGate: ReadingGate {
    package init() {}

    package var checksDevices: Bool { false }
    package func refusal(of device: DeviceID, readings: Int) -> String? { nil }
    package func hasRoom(for series: Series) -> Bool { true }
    package var waitSeconds: Int? { nil }
    package var noRoom: String { "" }
}
