/// Why the broker's bytes are no MQTT.
package struct MalformedPacket: Error, Hashable, Sendable {
    package let reason: String

    static let cut = MalformedPacket(reason: "a packet ends too early")
}

/// Reads the big-endian fields of one packet. Every read is bounds-checked.
struct FieldReader {
    private(set) var rest: ArraySlice<UInt8>

    init(_ bytes: ArraySlice<UInt8>) {
        rest = bytes
    }

    mutating func byte() throws(MalformedPacket) -> UInt8 {
        guard let byte = rest.popFirst() else { throw .cut }
        return byte
    }

    mutating func short() throws(MalformedPacket) -> UInt16 { try UInt16(byte()) << 8 | UInt16(byte()) }

    mutating func varint() throws(MalformedPacket) -> Int {
        var value = 0
        for shift in stride(from: 0, through: 21, by: 7) {
            let byte = try byte()
            value |= Int(byte & 0x7F) << shift
            if byte < 0x80 { return value }
        }
        throw MalformedPacket(reason: "a length has more than four bytes")
    }

    @discardableResult
    mutating func bytes(_ count: Int) throws(MalformedPacket) -> ArraySlice<UInt8> {
        guard count <= rest.count else { throw .cut }
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    /// Reads a string or binary field.
    @discardableResult
    mutating func counted() throws(MalformedPacket) -> ArraySlice<UInt8> { try bytes(Int(short())) }

    /// Reads a list of MQTT 5 properties, and passes on those whose value is a number.
    mutating func properties(_ take: (UInt8, Int) -> Void = { _, _ in }) throws(MalformedPacket) {
        var list = FieldReader(try bytes(varint()))
        while !list.rest.isEmpty {
            switch try list.byte() {
            case let id where [0x01, 0x17, 0x19, 0x24, 0x25, 0x28, 0x29, 0x2A].contains(id):
                take(id, Int(try list.byte()))
            case let id where [0x13, 0x21, 0x22, 0x23].contains(id): take(id, Int(try list.short()))
            case Property.subscriptionID: take(Property.subscriptionID, try list.varint())
            case 0x02, 0x11, 0x18, 0x27: try list.bytes(4)
            case 0x03, 0x08, 0x09, 0x12, 0x15, 0x16, 0x1A, 0x1C, 0x1F: try list.counted()
            case 0x26:
                try list.counted()
                try list.counted()
            case let id: throw MalformedPacket(reason: "property \(id) is unknown")
            }
        }
    }
}
