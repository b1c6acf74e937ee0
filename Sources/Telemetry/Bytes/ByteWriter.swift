/// A growable byte buffer that writes little-endian integers, varints (LEB128) and length-prefixed strings.
///
/// It keeps spare capacity, so a loop over a column can reserve space once and write through a pointer. `clear` keeps
/// the capacity for reuse.
@usableFromInline
package struct ByteWriter: Sendable {
    /// The longest form of a 64-bit varint.
    @inlinable package static var varintBytesMax: Int { 10 }

    @usableFromInline var storage: [UInt8]
    /// Bytes written so far.
    @usableFromInline package internal(set) var count = 0

    package init(reserving room: Int = 256) {
        storage = [UInt8](repeating: 0, count: max(room, 16))
    }

    /// A copy of what was written.
    package var bytes: [UInt8] { Array(storage[..<count]) }

    @inlinable package func withUnsafeBytes<Value>(_ body: (UnsafeRawBufferPointer) -> Value) -> Value {
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
    }

    package mutating func clear() {
        count = 0
    }

    /// Discards the bytes from `end` on.
    package mutating func truncate(to end: Int) {
        precondition(end >= 0 && end <= count, "truncate to \(end) of \(count) bytes")
        count = end
    }

    // MARK: Fields

    @inlinable package mutating func write(_ value: UInt8) {
        withRoom(1) { room in
            room.storeBytes(of: value, as: UInt8.self)
            return 1
        }
    }

    @inlinable package mutating func write(_ value: UInt16) { writeFixed(value.littleEndian) }
    @inlinable package mutating func write(_ value: UInt32) { writeFixed(value.littleEndian) }
    @inlinable package mutating func write(_ value: UInt64) { writeFixed(value.littleEndian) }
    @inlinable package mutating func write(_ value: Int64) { write(UInt64(bitPattern: value)) }
    @inlinable package mutating func write(_ value: Double) { write(value.bitPattern) }
    @inlinable package mutating func write(_ value: Float) { write(value.bitPattern) }

    @inlinable package mutating func writeVarint(_ value: UInt64) {
        withRoom(Self.varintBytesMax) { Self.storeVarint(value, at: $0) }
    }

    @inlinable package mutating func writeVarint(_ value: Int) {
        precondition(value >= 0, "a negative varint \(value)")
        writeVarint(UInt64(value))
    }

    /// Writes a zigzag varint, which keeps small values of either sign short: 0, −1, 1, −2 become 0, 1, 2, 3.
    @inlinable package mutating func writeSignedVarint(_ value: Int64) {
        writeVarint(Self.zigzag(value))
    }

    @inlinable package mutating func write(bytes: UnsafeRawBufferPointer) {
        withRoom(bytes.count) { room in
            if let source = bytes.baseAddress { room.copyMemory(from: source, byteCount: bytes.count) }
            return bytes.count
        }
    }

    package mutating func write(bytes: [UInt8]) {
        bytes.withUnsafeBytes { write(bytes: $0) }
    }

    /// Writes the length in bytes as a varint, then the UTF-8.
    package mutating func write(string: String) {
        var string = string
        string.withUTF8 { utf8 in
            writeVarint(utf8.count)
            write(bytes: UnsafeRawBufferPointer(utf8))
        }
    }

    /// Writes zeros until `count` is a multiple of `alignment`, counted from `start`.
    package mutating func pad(to alignment: Int, from start: Int = 0) {
        let over = (count - start) % alignment
        guard over > 0 else { return }
        let zeros = alignment - over
        withRoom(zeros) { room in
            for index in 0..<zeros { room.storeBytes(of: 0, toByteOffset: index, as: UInt8.self) }
            return zeros
        }
    }

    /// Overwrites earlier bytes. Lengths and checksums are known only after the data that they cover is written.
    package mutating func overwrite(_ value: UInt32, at offset: Int) {
        precondition(offset >= 0 && offset + 4 <= count, "overwrite at \(offset) of \(count) bytes")
        storage.withUnsafeMutableBytes { all in
            all.storeBytes(of: value.littleEndian, toByteOffset: offset, as: UInt32.self)
        }
    }

    // MARK: Capacity

    /// Calls `body` with space for at least `bytesMax` bytes. `body` returns the number it wrote.
    @inlinable @inline(__always)
    package mutating func withRoom(_ bytesMax: Int, _ body: (UnsafeMutableRawPointer) -> Int) {
        if storage.count - count < bytesMax { grow(by: bytesMax) }
        let start = count
        let filled = storage.withUnsafeMutableBytes { all -> Int in
            guard let base = all.baseAddress else { return 0 }
            return body(base + start)
        }
        precondition(filled <= bytesMax, "\(filled) bytes in a room of \(bytesMax)")
        count += filled
    }

    @usableFromInline @inline(never)
    mutating func grow(by more: Int) {
        let room = max(storage.count * 2, count + more)
        var larger = [UInt8](repeating: 0, count: room)
        larger.withUnsafeMutableBytes { target in
            storage.withUnsafeBytes { target.copyMemory(from: UnsafeRawBufferPointer(rebasing: $0[..<count])) }
        }
        storage = larger
    }

    @inlinable @inline(__always)
    mutating func writeFixed<Value: FixedWidthInteger & BitwiseCopyable>(_ value: Value) {
        let size = MemoryLayout<Value>.size
        withRoom(size) { room in
            room.storeBytes(of: value, as: Value.self)
            return size
        }
    }

    /// - Returns: the bytes stored, at most `varintBytesMax`.
    @inlinable @inline(__always)
    package static func storeVarint(_ value: UInt64, at target: UnsafeMutableRawPointer) -> Int {
        var rest = value
        var length = 0
        while rest >= 0x80 {
            target.storeBytes(of: UInt8(truncatingIfNeeded: rest) | 0x80, toByteOffset: length, as: UInt8.self)
            rest >>= 7
            length += 1
        }
        target.storeBytes(of: UInt8(truncatingIfNeeded: rest), toByteOffset: length, as: UInt8.self)
        return length + 1
    }

    @inlinable @inline(__always)
    package static func zigzag(_ value: Int64) -> UInt64 {
        UInt64(bitPattern: (value << 1) ^ (value >> 63))
    }
}
