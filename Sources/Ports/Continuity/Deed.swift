package import Telemetry

/// A write that every node keeps in its data folder, and repeats if the store loses it.
package enum Deed: Hashable, Sendable {
    case erasure(Erasure)
    case note(ImportRow)

    /// Ids sort by time.
    package typealias ID = Int64

    /// How many deeds a node remembers, with how many bytes, and for how many microseconds.
    package static let rememberedMax = 10_000
    package static let rememberedBytesMax = 256 << 20
    private static let rememberedFor: Int64 = 30 * 86_400_000_000
    private static let saltBits: Int64 = 10

    /// - Parameter salt: a random number, which tells apart the deeds of one microsecond.
    package static func id(at time: Instant, salt: Int64) -> ID {
        time.microseconds &<< saltBits | salt & (1 << saltBits - 1)
    }

    package static func firstRemembered(at time: Instant) -> ID {
        id(at: time.advanced(byMicroseconds: -rememberedFor), salt: 0)
    }

    package var id: ID {
        switch self {
        case .erasure(let erasure): erasure.id
        case .note(let row): row.id
        }
    }

    package var time: Instant { Instant(microseconds: id >> Self.saltBits) }

    package var asErasure: Erasure? { if case .erasure(let erasure) = self { erasure } else { nil } }

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .erasure(let erasure):
            writer.writeVarint(1)
            erasure.encode(into: &writer)
        case .note(let row):
            writer.writeVarint(2)
            row.encode(into: &writer)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        switch try reader.readVarint() {
        case 1: self = .erasure(try Erasure(decoding: &reader))
        case 2: self = .note(try ImportRow(decoding: &reader))
        default: throw .invalid(what: "deed")
        }
    }
}
