import Ports
package import Telemetry
import Transport

/// Shows a peer the mark that a node has just read in its store.
package struct MarkCall: Hashable, Sendable, WireValue {
    private static let nameBytesMax = 1 << 10

    let node: String
    let mark: StoreMark

    init(node: String, count: Int64, since: Instant) {
        (self.node, mark) = (node, StoreMark(count: count, time: since, since: since, lost: 0))
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(string: node)
        writer.write(mark.count)
        try mark.since.encode(into: &writer)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        try self.init(
            node: reader.readString("node", utf8CountMax: Self.nameBytesMax), count: reader.readInt64(),
            since: Instant(decoding: &reader))
    }
}
