import Ports
package import Telemetry
import Transport

/// A leaving node's notice of unstored readings: its log's end position, which the checkpoint lacks.
package struct LeaveNotice: Hashable, Sendable, WireValue {
    package let log: LogID
    package let writer: WriterID
    /// The last stored position known to the leaving node.
    package let position: LogPosition
    package let end: LogPosition

    package init(log: LogID, writer: WriterID, position: LogPosition, end: LogPosition) {
        self.log = log
        self.writer = writer
        self.position = position
        self.end = end
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(log.high)
        writer.write(log.low)
        writer.write(self.writer.number)
        writer.writeVarint(position.readings)
        writer.writeVarint(end.readings)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        log = LogID(high: try reader.readUInt64(), low: try reader.readUInt64())
        writer = WriterID(try reader.readUInt64())
        position = LogPosition(try reader.readVarint())
        end = LogPosition(try reader.readVarint())
    }
}
