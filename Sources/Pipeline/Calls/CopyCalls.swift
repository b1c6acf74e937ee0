package import Core
import Ports
package import Telemetry
import Transport

/// The answer to a shipment.
package struct CopyReceipt: Hashable, Sendable, WireValue {
    /// Where the synced copy ends; nil if the keeper refuses.
    package let end: LogPosition?

    package init(end: LogPosition?) { self.end = end }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try writer.write(optional: end) { (writer, end) throws(FormatError) in writer.write(end) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        end = try reader.readOptional { (reader) throws(FormatError) in try reader.readPosition() }
    }
}

/// This is also the format of the file `source` beside a copy.
extension LogSource: WireValue {
    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(log)
        writer.write(string: node)
        try writer.write(optional: replaces) { (writer, log) throws(FormatError) in writer.write(log) }
        let runs = earlier.suffix(WriterRun.countMax) + [run]
        writer.writeVarint(runs.count)
        for run in runs {
            writer.write(run.writer.number)
            writer.write(run.start)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let (log, node) = try (reader.readLogID(), reader.readName())
        let replaces = try reader.readOptional { (reader) throws(FormatError) in try reader.readLogID() }
        var runs: [WriterRun] = []
        for _ in 0..<(try reader.readCount(of: "runs", max: WriterRun.countMax + 1)) {
            runs.append(try WriterRun(writer: WriterID(reader.readUInt64()), start: reader.readPosition()))
        }
        guard let run = runs.popLast() else { throw .invalid(what: "a log without a writer") }
        self.init(log: log, node: node, replaces: replaces, run: run, earlier: runs)
    }
}

extension Shipment: WireValue {
    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try source.encode(into: &writer)
        writer.write(stored)
        writer.write(from)
        writer.writeVarint(records.count)
        for record in records {
            writer.write(record.holdsReadings)
            writer.write(record.position)
            switch record {
            case .readings(_, let batch): try batch.encode(into: &writer)
            case .verdicts(_, let batch): try batch.encode(into: &writer)
            }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let (source, stored, from) = try (LogSource(decoding: &reader), reader.readPosition(), reader.readPosition())
        var records: [LogRecord] = []
        var count = 0
        for _ in 0..<(try reader.readCount(of: "records", max: CopyLimits.shipmentCountMax)) {
            let (holdsReadings, position) = try (reader.readFlag(), reader.readPosition())
            let record: LogRecord =
                try holdsReadings
                ? .readings(position, ReadingBatch(decoding: &reader))
                : .verdicts(position, VerdictBatch(decoding: &reader))
            count += record.count
            guard record.count > 0, count <= CopyLimits.shipmentCountMax else {
                throw .invalid(what: "size of a shipment")
            }
            records.append(record)
        }
        self.init(source: source, stored: stored, from: from, records: records)
    }
}

extension LogNotice: WireValue {
    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try source.encode(into: &writer)
        for position in [stored, end] { writer.write(position) }
        writer.write(isOwn)
        try writer.write(optional: keeper) { (writer, name) throws(FormatError) in writer.write(string: name) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let (source, stored, end) = try (LogSource(decoding: &reader), reader.readPosition(), reader.readPosition())
        let isOwn = try reader.readFlag()
        let keeper = try reader.readOptional { (reader) throws(FormatError) in try reader.readName() }
        self.init(source: source, stored: stored, end: end, isOwn: isOwn, keeper: keeper)
    }
}

extension CopyNews: WireValue {
    /// The own log, and each copy under its old and its new id.
    private static let logsMax = 2 * CopyLimits.copiesMax + 1

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try sender.encode(into: &writer)
        for name in [site.machine, site.zone] { writer.write(string: name) }
        writer.writeVarint(singleCopy)
        writer.writeVarint(min(logs.count, Self.logsMax))
        for notice in logs.prefix(Self.logsMax) { try notice.encode(into: &writer) }
        writer.writeVarint(min(copies.count, Self.logsMax))
        for (log, end) in copies.sorted(by: { $0.key < $1.key }).prefix(Self.logsMax) {
            writer.write(log)
            writer.write(end)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        try self.init(from: Owner(decoding: &reader), site: Site(machine: reader.readName(), zone: reader.readName()))
        singleCopy = try reader.readVarint()
        for _ in 0..<(try reader.readCount(of: "logs", max: Self.logsMax)) {
            logs.append(try LogNotice(decoding: &reader))
        }
        for _ in 0..<(try reader.readCount(of: "copies", max: Self.logsMax)) {
            let log = try reader.readLogID()
            copies[log] = try reader.readPosition()
        }
    }
}

extension ByteWriter {
    fileprivate mutating func write(_ position: LogPosition) { writeVarint(position.readings) }
}

extension ByteReader {
    fileprivate mutating func readPosition() throws(FormatError) -> LogPosition {
        let position = LogPosition(try readVarint())
        guard position <= LogLimits.positionMax else { throw .invalid(what: "position \(position)") }
        return position
    }

    fileprivate mutating func readName() throws(FormatError) -> String {
        try readString("name", utf8CountMax: Owner.nameUTF8CountMax)
    }
}
