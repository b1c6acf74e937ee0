import Telemetry

/// Writes the fields of a state, or reads them back. One `code(with:)` function thus defines both directions.
protocol StateCoder {
    mutating func code(_ word: inout some FixedWidthInteger & UnsignedInteger & BitwiseCopyable)
    mutating func code(_ value: inout Double)
    mutating func code(_ value: inout Float)
    mutating func code(bytes: UnsafeMutableRawBufferPointer)
}

extension StateCoder {
    mutating func code(_ number: inout Int64) {
        var word = UInt64(bitPattern: number)
        code(&word)
        number = Int64(bitPattern: word)
    }

    mutating func code(_ time: inout Instant) {
        var microseconds = time.microseconds
        code(&microseconds)
        time = Instant(microseconds: microseconds)
    }

    mutating func code(_ flag: inout Bool) { flag = code(flags: flag, false, false, false).0 }

    mutating func code(_ pair: inout SIMD2<Float>) {
        code(&pair.x)
        code(&pair.y)
    }

    mutating func code(flags first: Bool, _ second: Bool, _ third: Bool, _ fourth: Bool) -> (Bool, Bool, Bool, Bool) {
        var fifth = false
        return code(flags: first, second, third, fourth, and: &fifth)
    }

    /// - Parameter fifth: 0.3 ignores it.
    mutating func code(flags first: Bool, _ second: Bool, _ third: Bool, _ fourth: Bool, and fifth: inout Bool) -> (
        Bool, Bool, Bool, Bool
    ) {
        var byte: UInt8 = (first ? 1 : 0) | (second ? 2 : 0) | (third ? 4 : 0) | (fourth ? 8 : 0)
        if fifth { byte |= 16 }
        code(&byte)
        fifth = byte & 16 != 0
        return (byte & 1 != 0, byte & 2 != 0, byte & 4 != 0, byte & 8 != 0)
    }
}

extension ByteWriter: StateCoder {
    mutating func code<Word: FixedWidthInteger & UnsignedInteger & BitwiseCopyable>(_ word: inout Word) {
        Swift.withUnsafeBytes(of: word.littleEndian) { write(bytes: $0) }
    }

    mutating func code(_ value: inout Double) { write(value) }
    mutating func code(_ value: inout Float) { write(value) }
    mutating func code(bytes: UnsafeMutableRawBufferPointer) { write(bytes: UnsafeRawBufferPointer(bytes)) }
}

/// Numbers are refused beyond bounds that no series reaches and that leave room for arithmetic.
extension StateReader: StateCoder {
    mutating func code(_ word: inout some FixedWidthInteger & UnsignedInteger & BitwiseCopyable) { word = readWord() }
    mutating func code(_ value: inout Double) { value = readDouble(-1e60...1e60) }
    mutating func code(_ value: inout Float) { value = readFloat(-1e37...1e37) }
    mutating func code(bytes: UnsafeMutableRawBufferPointer) { read(into: bytes) }
}
