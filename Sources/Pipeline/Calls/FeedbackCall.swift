package import Ports
package import Telemetry
import Transport

/// Carries an operator's feedback on a device to its owner.
package struct FeedbackCall: Hashable, Sendable, WireValue {
    package let lesson: OperatorFeedback
    package let device: DeviceID
    /// Nil selects all of the device's metrics.
    package let metric: Metric?

    package init(_ lesson: OperatorFeedback, device: DeviceID, metric: Metric?) {
        self.lesson = lesson
        self.device = device
        self.metric = metric
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(lesson.rawValue)
        try device.encode(into: &writer)
        try writer.write(optional: metric) { (writer, metric) throws(FormatError) in writer.write(string: metric.text) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        guard let lesson = OperatorFeedback(rawValue: try reader.readUInt8()) else { throw .invalid(what: "lesson") }
        self.lesson = lesson
        device = try DeviceID(decoding: &reader)
        metric = try reader.readOptional { (reader) throws(FormatError) in try reader.readMetric() }
    }
}

/// The result of applying feedback on one node.
package struct FeedbackReply: Hashable, Sendable, WireValue {
    /// Nil if the node does not own the device.
    package let outcome: OperatorFeedback.Outcome?

    package init(_ outcome: OperatorFeedback.Outcome?) {
        self.outcome = outcome
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try writer.write(optional: outcome) { (writer, outcome) throws(FormatError) in writer.write(outcome.rawValue) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        outcome = try reader.readOptional { (reader) throws(FormatError) in
            guard let outcome = OperatorFeedback.Outcome(rawValue: try reader.readUInt8()) else {
                throw .invalid(what: "outcome of a lesson")
            }
            return outcome
        }
    }
}
