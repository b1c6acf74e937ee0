import Core
import Telemetry
import Transport

/// What a node must still know of its peers after a restart: the file `peers` in its data folder.
package struct PeerMemory: Hashable, Sendable, WireValue {
    /// Whether a 202 stood for two copies.
    var wantedCopies = false
    /// The last notices of departed nodes, for as long as `LeaveNotices` holds them.
    var departed: [LogNotice] = []

    init() {}

    func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(wantedCopies)
        writer.writeVarint(departed.count)
        for notice in departed { try notice.encode(into: &writer) }
    }

    init(decoding reader: inout ByteReader) throws(FormatError) {
        wantedCopies = try reader.readFlag()
        for _ in 0..<(try reader.readCount(of: "logs", max: LeaveNotices.wordsMax)) {
            departed.append(try LogNotice(decoding: &reader))
        }
    }
}
