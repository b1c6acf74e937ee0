package import Telemetry

/// What a series' earlier messages show about the time beside its value.
package enum TimeStanding: Sendable {
    case believable
    /// An old time comes again with the same value: the sensor may be steady or dead, or the time that of an event.
    case repeated
    /// The value changes while the time stays.
    case fixed
}

/// The parser's admission check, called for each valid message, and once per body for each series.
package protocol ReadingGate {
    /// False if `refusal` is nil for every device, so that the parser need not ask.
    var checksDevices: Bool { get }
    /// Whether the sender's key covers the device.
    func mayBeSentFor(_ device: DeviceID) -> Bool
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
    /// Called only for a time that was guessed.
    func standing(of reading: Reading, receivedAt: Instant) -> TimeStanding
    /// Decides where a sample goes, and keeps what it says about its series.
    /// - Parameter take: Called with the series of a sample that is to be stored. Returns whether it has room.
    func place(_ sample: Sample, take: (Series) -> Bool) -> Placement
}

extension ReadingGate {
    package func mayBeSentFor(_ device: DeviceID) -> Bool { true }
    package func noteFutureTime() {}
    package func standing(of reading: Reading, receivedAt: Instant) -> TimeStanding { .believable }

    /// A gate that knows no series takes every sample as it is.
    package func place(_ sample: Sample, take: (Series) -> Bool) -> Placement {
        var placement = Placement(series: sample.series, value: sample.value)
        placement.note = sample.droppedBy.map {
            Rejection(.dropped, of: sample.series.device, field: sample.series.metric.text, reason: $0)
        }
        if placement.isStored { _ = take(sample.series) }
        return placement
    }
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
