extension UnsafeRawBufferPointer {
    /// True if every byte is in 0x20...0x7E. Such text is valid UTF-8 without control characters.
    package var isPrintableASCII: Bool {
        guard let start = baseAddress else { return true }
        var offset = 0
        while offset + 8 <= count {
            if !Self.isPrintableASCII(start.loadUnaligned(fromByteOffset: offset, as: UInt64.self)) { return false }
            offset += 8
        }
        if offset > 0 { return Self.isPrintableASCII(start.loadUnaligned(fromByteOffset: count - 8, as: UInt64.self)) }
        while offset < count {
            let byte = start.load(fromByteOffset: offset, as: UInt8.self)
            if byte < 0x20 || byte > 0x7E { return false }
            offset += 1
        }
        return true
    }

    /// Eight bytes at once: a byte's high bit is set by itself, by a borrow below 0x20, or by a carry above 0x7E.
    private static func isPrintableASCII(_ word: UInt64) -> Bool {
        let highBits: UInt64 = 0x8080_8080_8080_8080
        guard word & highBits == 0 else { return false }
        let below = (word | highBits) &- 0x2020_2020_2020_2020
        let above = word &+ 0x0101_0101_0101_0101
        return below & highBits == highBits && above & highBits == 0
    }
}
