/// Reads the fields of one Protocol Buffers message in order, without copying.
///
/// See https://protobuf.dev/programming-guides/encoding/. Groups, which proto3 lacks, count as damage.
package struct ProtobufReader {
    package enum Value {
        case varint(UInt64)
        case fixed64(UInt64)
        case fixed32(UInt32)
        /// A string, a message or a packed list.
        case bytes(UnsafeRawBufferPointer)
    }

    private let bytes: UnsafeRawBufferPointer
    private var position = 0

    package init(_ bytes: UnsafeRawBufferPointer) {
        self.bytes = bytes
    }

    var isAtEnd: Bool { position == bytes.count }

    package mutating func next() throws(MetricsFault) -> (number: UInt64, value: Value)? {
        guard !isAtEnd else { return nil }
        let key = try varint()
        guard key >> 3 > 0 else { throw .damaged }
        switch key & 7 {
        case 0: return (key >> 3, .varint(try varint()))
        case 1: return (key >> 3, .fixed64(UInt64(littleEndian: try take(8).loadUnaligned(as: UInt64.self))))
        case 2: return (key >> 3, .bytes(try take(varint())))
        case 5: return (key >> 3, .fixed32(UInt32(littleEndian: try take(4).loadUnaligned(as: UInt32.self))))
        default: throw .damaged
        }
    }

    mutating func varint() throws(MetricsFault) -> UInt64 {
        var value: UInt64 = 0
        for shift in stride(from: 0, to: 64, by: 7) where !isAtEnd {
            let byte = bytes[position]
            position += 1
            value |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return value }
        }
        throw .damaged
    }

    private mutating func take(_ count: UInt64) throws(MetricsFault) -> UnsafeRawBufferPointer {
        guard count <= bytes.count - position else { throw .damaged }
        defer { position += Int(count) }
        return UnsafeRawBufferPointer(rebasing: bytes[position..<position + Int(count)])
    }
}

/// Why a body of remote write or OTLP is refused as a whole.
package enum MetricsFault: Error, Hashable, Sendable {
    case damaged
    case notSnappy
    /// More bytes, readings or series than `LineLimits` allows.
    case tooLarge
}
