/// Values of one device, in one body or batch of messages, that were not stored, or a warning about stored ones.
package struct Rejection: Hashable, Sendable {
    /// Raw values are in the API and on the wire.
    package enum Outcome: String, Hashable, Sendable, CaseIterable {
        /// The values are invalid or beyond a limit. A sender that can read an answer was told.
        case refused
        /// Starling does not understand the values.
        case unread
        /// A rule leaves the values out.
        case dropped
        /// The values are stored.
        case warning
    }

    package static let sampleBytesMax = 100

    /// The device, or nil if the input names none.
    package let device: DeviceID?
    /// Number of values. A wholly invalid message or body counts as 1, and a warning as 0.
    package var readings: Int
    /// The offending field and the error of the first value.
    package let field: String
    package let reason: String
    package let outcome: Outcome
    /// The first value as it arrived.
    package let sample: String?

    /// A refusal, or a warning if `readings` is 0.
    package init(device: DeviceID?, readings: Int, field: String, reason: String) {
        self.init(readings == 0 ? .warning : .refused, readings, of: device, field: field, reason: reason)
    }

    package init(
        _ outcome: Outcome, _ count: Int = 1, of device: DeviceID?, field: String, reason: String, sample: String? = nil
    ) {
        self.outcome = outcome
        self.device = device
        readings = outcome == .warning ? 0 : count
        self.field = field
        self.reason = reason
        self.sample = sample.map { String(decoding: $0.utf8.prefix(Self.sampleBytesMax), as: UTF8.self) }
    }
}
