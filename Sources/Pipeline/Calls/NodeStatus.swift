package import Ports
package import Telemetry
import Transport

/// The status that a node reports to its peers on request.
package struct NodeStatus: Hashable, Sendable, WireValue {
    package let log: LogID
    package let ledger: Ledger
    package let devices: Int
    /// The age of the node's oldest unstored reading, in microseconds.
    package let backlog: Int64
    /// Whether the node recently refused readings.
    package let refuses: Bool
    /// The node's fencing token, while it is the pruner's leader.
    package let token: FencingToken?

    package init(log: LogID, ledger: Ledger, devices: Int, backlog: Int64, refuses: Bool, token: FencingToken?) {
        self.log = log
        self.ledger = ledger
        self.devices = devices
        self.backlog = backlog
        self.refuses = refuses
        self.token = token
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(log)
        for count in [
            ledger.accepted, ledger.stored, ledger.pending, ledger.duplicates, ledger.discarded, ledger.damaged,
            ledger.rejected,
        ] { writer.writeVarint(count) }
        writer.writeVarint(devices)
        writer.write(backlog)
        writer.write(refuses)
        try writer.write(optional: token) { (writer, token) throws(FormatError) in writer.write(token.number) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        log = try reader.readLogID()
        var ledger = Ledger()
        ledger.accepted = try reader.readVarint()
        ledger.stored = try reader.readVarint()
        ledger.pending = try reader.readVarint()
        ledger.duplicates = try reader.readVarint()
        ledger.discarded = try reader.readVarint()
        ledger.damaged = try reader.readVarint()
        ledger.rejected = try reader.readVarint()
        self.ledger = ledger
        devices = Int(clamping: try reader.readVarint())
        backlog = max(0, try reader.readInt64())
        refuses = try reader.readFlag()
        token = try reader.readOptional { (reader) throws(FormatError) in FencingToken(try reader.readUInt64()) }
    }
}

/// A hash of how many series each slot of an owner has. It shows cheaply that series have come or gone.
package struct SeriesTally: Hashable, Sendable, WireValue {
    package let hash: UInt64

    init(_ counts: [Int]) { hash = counts.reduce(1) { SeededGenerator.mixed($0 &+ UInt64($1)) } }

    package func encode(into writer: inout ByteWriter) throws(FormatError) { writer.write(hash) }

    package init(decoding reader: inout ByteReader) throws(FormatError) { hash = try reader.readUInt64() }
}

/// A Boolean that can be sent between nodes.
package struct Flag: Hashable, Sendable, WireValue {
    package let isTrue: Bool

    package init(_ isTrue: Bool) {
        self.isTrue = isTrue
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) { writer.write(isTrue) }

    package init(decoding reader: inout ByteReader) throws(FormatError) { isTrue = try reader.readFlag() }
}
