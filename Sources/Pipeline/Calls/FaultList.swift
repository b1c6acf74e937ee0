package import Ports
package import Telemetry
import Transport

/// An owner's faults, for the live feed and the data folder. Nothing may follow them, because their last parts are optional.
package struct FaultList: Hashable, Sendable, WireValue {
    package internal(set) var faults: [AnomalyEpisode]

    static let countMax = 20_000

    package init(_ faults: [AnomalyEpisode]) { self.faults = faults }

    /// The list without the optional parts, which release 0.3 cannot read.
    package var released: FaultList {
        var plain = faults.filter { $0.ending == nil }
        for index in plain.indices {
            (plain[index].isFurther, plain[index].otherSince, plain[index].provenEnd) = (false, nil, nil)
        }
        return FaultList(plain)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.writeVarint(faults.count)
        for one in faults {
            one.encodeHead(into: &writer)
            writer.write((one.limitSince ?? one.start).microseconds)
        }
        let hasEnds = faults.contains { $0.provenEnd != nil }
        let hasOthers = hasEnds || faults.contains { $0.otherSince != nil }
        guard hasOthers || faults.contains(where: \.isTurn) else { return }
        for one in faults { writer.write(bytes: [one.ending?.rawValue ?? 0, one.isFurther ? 1 : 0]) }
        for one in faults where hasOthers { writer.write((one.otherSince ?? one.start).microseconds) }
        for one in faults where hasEnds { writer.write((one.provenEnd ?? one.start).microseconds) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        var faults: [AnomalyEpisode] = []
        for _ in 0..<(try reader.readCount(of: "faults", max: Self.countMax)) {
            var fault = try AnomalyEpisode(decodingHead: &reader)
            let since = Instant(microseconds: try reader.readInt64())
            fault.limitSince = fault.what == .limit ? since : nil
            faults.append(fault)
        }
        for index in reader.isAtEnd ? 0..<0 : faults.indices {
            if let ending = Ending(rawValue: try reader.readUInt8()), ending != .recovered {
                (faults[index].ending, faults[index].limitSince) = (ending, nil)
            }
            faults[index].isFurther = try reader.readUInt8() != 0
        }
        for index in reader.isAtEnd ? 0..<0 : faults.indices {
            let since = Instant(microseconds: try reader.readInt64())
            faults[index].otherSince = since < faults[index].start ? since : nil
        }
        for index in reader.isAtEnd ? 0..<0 : faults.indices {
            let end = Instant(microseconds: try reader.readInt64())
            faults[index].provenEnd = end > faults[index].start ? end : nil
        }
        self.faults = faults
    }
}

/// An owner's new rows, with the turns of alarms that came with them.
package struct LiveNews: Hashable, Sendable, WireValue {
    package let rows: LiveReply
    package let turns: [AnomalyEpisode]

    package init(_ rows: LiveReply, turns: [AnomalyEpisode] = []) { (self.rows, self.turns) = (rows, turns) }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        var list = ByteWriter()
        try WithFindings(FaultList(turns)).encode(into: &list)
        writer.writeVarint(list.bytes.count)
        writer.write(bytes: list.bytes)
        try WithFindings(rows).encode(into: &writer)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        let list = try reader.readBytes(count: reader.readCount(of: "bytes of turns", max: Int(Int32.max)))
        turns = try ByteReader.read(all: list) { reader throws(FormatError) in
            try WithFindings<FaultList>(decoding: &reader).value.faults
        }
        rows = try WithFindings<LiveReply>(decoding: &reader).value
    }
}
