package import Telemetry
import Transport

/// Asks a peer for a page of its copy of the plant.
package struct PlantCall: Hashable, Sendable, WireValue {
    static let number: UInt16 = 13

    /// The first byte that is wanted; nil asks only which copy the peer has.
    package let offset: Int?

    package init(offset: Int?) { self.offset = offset }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try writer.write(optional: offset) { writer, offset throws(FormatError) in writer.writeVarint(offset) }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        offset = try reader.readFlag() ? try reader.readCount(of: "bytes", max: PlantPage.copyBytesMax) : nil
    }
}

/// A part of an encoded `PlantParcel`. The last part is shorter than `bytesMax`.
package struct PlantPage: Hashable, Sendable, WireValue {
    package static let bytesMax = 1 << 20
    package static let copyBytesMax = 1 << 30

    /// Nil if the peer has no plant to give.
    package let flock: FlockID?
    /// That of the copy's facts.
    package let digest: Int64
    package let bytes: [UInt8]

    package init(of flock: FlockID?, digest: Int64 = 0, bytes: [UInt8] = []) {
        (self.flock, self.digest, self.bytes) = (flock, digest, bytes)
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(flock != nil)
        if let flock { for half in [flock.high, flock.low] { writer.write(half) } }
        writer.write(digest)
        writer.writeVarint(bytes.count)
        writer.write(bytes: bytes)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        flock = try reader.readFlag() ? try FlockID(high: reader.readUInt64(), low: reader.readUInt64()) : nil
        digest = try reader.readInt64()
        bytes = Array(try reader.readBytes(count: reader.readCount(of: "bytes", max: Self.bytesMax)))
    }
}
