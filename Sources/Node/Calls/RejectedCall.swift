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

/// The devices whose readings the node recently rejected.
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
