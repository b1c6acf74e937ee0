package import Telemetry

/// Lets the reader of one message acknowledge its alarm without a key.
package struct SeenLink: Hashable, Sendable {
    /// How much of its alarm a message has told.
    package struct Told: Hashable, Sendable {
        package let time: Instant
        /// See `AlertDelivery.devices`.
        package let devices: Int

        package init(at time: Instant, devices: Int) { (self.time, self.devices) = (time, devices) }
    }

    package let alarm: AlertID
    /// The priority that the message gave. The link does not acknowledge a higher one.
    package let priority: AlarmPriority
    /// The name of the receiver that got the message.
    package let receiver: String
    /// Whether the alarm is an incident with devices that the receiver's rules leave to others.
    package var concernsOthers = false
    /// The messages about the alarm to that receiver.
    package var messages: [AlertDelivery] = []
    private let told: Told?

    private static let tokensMax = 20

    /// The tokens in a link. That of a joint reminder has several.
    package static func tokens(in text: String) -> [String] {
        text.split(separator: "~").prefix(tokensMax).map(String.init)
    }

    /// Who has acknowledged the alarm, for the record.
    package var author: String { "\(receiver) (link)" }

    package init(alarm: AlertID, priority: AlarmPriority, receiver: String, told: Told? = nil) {
        self.told = told
        self.alarm = alarm
        self.priority = priority
        self.receiver = receiver
    }

    /// Whether the alarm has a fault or a device of which the message said nothing, or a later one told a much worse value.
    package func isOutdated(by alert: Alert) -> Bool {
        guard let told else { return false }
        let starts = messages.filter { !$0.key.event.isEnd }.sorted { $0.created < $1.created }
        let values = starts[(starts.lastIndex { $0.created <= told.time } ?? 0)...].compactMap(\.value)
        if Set(values).count > 1, alert.episode.isWorse(than: values[0], times: Alarm.worseTimesSeen) { return true }
        return alert.news?.came(after: told.time, by: .distantFuture) == true
            || (told.devices > 0 && told.devices < alert.devices)
    }
}
