package import Ports
package import Telemetry
import Transport

/// The request that a node sends to its peers for `GET /rejected`.
package struct RejectedCall: Hashable, Sendable, WireValue {
    /// Selects one device; nil selects all.
    package let device: DeviceID?
    package let limit: Int

    package init(device: DeviceID?, limit: Int) {
        self.device = device
        self.limit = limit
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try writer.write(optional: device) { (writer, device) throws(FormatError) in try device.encode(into: &writer) }
        writer.writeVarint(UInt64(max(0, limit)))
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        device = try reader.readOptional { (reader) throws(FormatError) in try DeviceID(decoding: &reader) }
        limit = Int(clamping: try reader.readVarint())
    }
}

/// The devices whose readings the node recently rejected: the first part of a `ReasonsReply`.
package struct RejectedReply: Hashable, Sendable, WireValue {
    package let devices: [RejectedDevice]

    /// A decoding limit, above the number of devices that any node tracks.
    private static let devicesMax = 1 << 16
    private static let textBytesMax = 1 << 10

    package init(devices: [RejectedDevice]) {
        self.devices = devices
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(devices.count)
        for row in devices {
            try writer.write(optional: row.device) { (writer, device) throws(FormatError) in
                try device.encode(into: &writer)
            }
            writer.writeVarint(row.readings)
            try row.first.encode(into: &writer)
            try row.last.encode(into: &writer)
            for text in [row.field, row.reason, row.sender] { writer.write(string: text) }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let count = try reader.readCount(of: "rejected devices", max: Self.devicesMax)
        var devices: [RejectedDevice] = []
        for _ in 0..<count {
            devices.append(
                RejectedDevice(
                    device: try reader.readOptional { (reader) throws(FormatError) in try DeviceID(decoding: &reader) },
                    readings: try reader.readVarint(), first: try Instant(decoding: &reader),
                    last: try Instant(decoding: &reader),
                    field: try reader.readString("field", utf8CountMax: Self.textBytesMax),
                    reason: try reader.readString("reason", utf8CountMax: Self.textBytesMax),
                    sender: try reader.readString("sender", utf8CountMax: Self.textBytesMax)))
        }
        self.devices = devices
    }
}

/// A `RejectedReply` with each device's reasons.
package struct ReasonsReply: Hashable, Sendable, WireValue {
    package let devices: [RejectedDevice]

    private static let textBytesMax = 1 << 10

    package init(devices: [RejectedDevice]) {
        self.devices = devices
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try RejectedReply(devices: devices).encode(into: &writer)
        for row in devices {
            writer.writeVarint(row.reasons.count)
            for one in row.reasons {
                for text in [one.outcome.rawValue, one.field, one.text, one.sample ?? ""] { writer.write(string: text) }
                writer.writeVarint(one.values)
                try one.last.encode(into: &writer)
            }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: Self.textBytesMax) }
        var devices = try RejectedReply(decoding: &reader).devices
        for index in devices.indices {
            for _ in 0..<(try reader.readCount(of: "reasons", max: RejectedDevice.reasonsMax)) {
                guard let outcome = Rejection.Outcome(rawValue: try text()) else { throw .invalid(what: "outcome") }
                devices[index].reasons.append(
                    try .init(
                        outcome: outcome, field: text(), text: text(), sample: [text()].first { !$0.isEmpty },
                        values: reader.readVarint(), last: Instant(decoding: &reader)))
            }
        }
        self.devices = devices
    }
}
