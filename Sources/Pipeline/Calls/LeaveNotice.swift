package import Core
package import Ports
package import Telemetry
import Transport

/// A departed node's last word on its unstored readings: its log's end position, which the checkpoint lacks.
package struct LeaveNotice: Hashable, Sendable, WireValue {
    package let log: LogID
    package let writer: WriterID
    /// The last stored position that is known.
    package internal(set) var position: LogPosition
    package let end: LogPosition
    /// Known only if the notice comes from the node's news.
    private(set) var source: LogSource?

    package init(log: LogID, writer: WriterID, position: LogPosition, end: LogPosition) {
        self.log = log
        self.writer = writer
        self.position = position
        self.end = end
    }

    package init(_ notice: LogNotice) {
        self.init(log: notice.source.log, writer: notice.source.run.writer, position: notice.stored, end: notice.end)
        source = notice.source
    }

    package var notice: LogNotice? {
        source.map { LogNotice(source: $0, stored: position, end: end, isOwn: true, keeper: nil) }
    }

    /// Joins two notices of one run. The notice of another run replaces the known one.
    func following(_ known: LeaveNotice?) -> LeaveNotice {
        guard let known, known.writer == writer else { return self }
        var joined = end < known.end ? known : self
        joined.source = source ?? known.source
        return joined
    }

    /// Whether no later run has claimed the checkpoint. An earlier one holds it if this run never reached the store.
    package func applies(to row: Checkpoint) -> Bool {
        row.writer == writer || source?.earlier.contains { $0.writer == row.writer } == true
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(log)
        writer.write(self.writer.number)
        writer.writeVarint(position.readings)
        writer.writeVarint(end.readings)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        log = try reader.readLogID()
        writer = WriterID(try reader.readUInt64())
        position = LogPosition(try reader.readVarint())
        end = LogPosition(try reader.readVarint())
    }
}
