package import Telemetry
import Transport

/// Rows of a node's copy of the alarms. A call gives some or asks for some, and so does its answer.
package struct AlarmPage: Hashable, Sendable, WireValue {
    /// An encoded `AlarmParcel`; empty if there is nothing to give.
    package let bytes: [UInt8]
    /// A call with it asks for the rows that have changed since. An answer tells how far its rows reach.
    package let position: Int?

    package init(bytes: [UInt8] = [], position: Int? = nil) { (self.bytes, self.position) = (bytes, position) }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try writer.write(optional: position) { writer, position throws(FormatError) in writer.writeVarint(position) }
        writer.writeVarint(bytes.count)
        writer.write(bytes: bytes)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        position = try reader.readFlag() ? try reader.readCount(of: "changes", max: .max) : nil
        bytes = Array(try reader.readBytes(count: reader.readCount(of: "bytes", max: PeerLimits.messageBytesMax)))
    }
}
