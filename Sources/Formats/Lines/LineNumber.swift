#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Reads the values and timestamps of the line protocol without allocating.
struct LineNumber {
    private let text: UnsafeRawBufferPointer
    private var position = 0

    private static let truths = ["t", "T", "true", "True", "TRUE"]
    private static let falsehoods = ["f", "F", "false", "False", "FALSE"]
    /// What programs print for a sensor without a value, in lower case.
    private static let blanks = [
        "", "nan", "-nan", "inf", "-inf", "+inf", "infinity", "-infinity", "ovf", "none", "null",
    ]
    /// A double holds up to 15 digits and these powers of ten exactly, so their quotient is correctly rounded (Clinger).
    private static let exactPowers = [
        1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15,
    ]

    private init(_ text: UnsafeRawBufferPointer) {
        self.text = text
    }

    /// Reads `1`, `-1.5e3`, `3i`, `3u` or a boolean.
    /// - Returns: NaN for `nan` and the like, and for a number beyond the range of a double; nil for any other text.
    static func value(_ text: UnsafeRawBufferPointer) -> Double? {
        var reader = LineNumber(text)
        if let number = reader.decimal() { return number.isFinite ? number : .nan }
        if truths.contains(where: { $0.utf8.elementsEqual(text) }) { return 1 }
        if falsehoods.contains(where: { $0.utf8.elementsEqual(text) }) { return 0 }
        return blanks.contains { $0.utf8.elementsEqual(text) { $0 == $1 | 0x20 } } ? .nan : nil
    }

    /// Reads a whole number, which saturates beyond 64 bits.
    static func timestamp(_ text: UnsafeRawBufferPointer) -> Int64? {
        var reader = LineNumber(text)
        var number: Int64 = 0
        let isNegative = reader.sign()
        guard reader.digits(into: &number) > 0, reader.position == text.count else { return nil }
        return isNegative ? -number : number
    }

    private mutating func decimal() -> Double? {
        var (significand, exponent): (Int64, Int64) = (0, 0)
        let isNegative = sign()
        let whole = digits(into: &significand)
        let isInteger = skip("i") || skip("u")
        let fraction = !isInteger && skip(".") ? digits(into: &significand) : 0
        if !isInteger, skip("e") || skip("E") {
            _ = sign()
            guard digits(into: &exponent) > 0 else { return nil }
        }
        guard whole + fraction > 0, position == text.count else { return nil }
        guard exponent == 0, whole + fraction < Self.exactPowers.count else { return converted() }
        return Double(isNegative ? -significand : significand) / Self.exactPowers[fraction]
    }

    /// `strtod` needs a terminated copy. It reads a decimal point because the program never sets a locale.
    private func converted() -> Double? {
        withUnsafeTemporaryAllocation(of: CChar.self, capacity: text.count + 1) { copy in
            UnsafeMutableRawBufferPointer(copy).copyMemory(from: text)
            copy[text.count] = 0
            return copy.baseAddress.map { strtod($0, nil) }
        }
    }

    /// - Returns: true after a minus.
    private mutating func sign() -> Bool { !skip("+") && skip("-") }

    private mutating func skip(_ mark: Unicode.Scalar) -> Bool {
        guard position < text.count, text[position] == UInt8(ascii: mark) else { return false }
        position += 1
        return true
    }

    /// Appends the next digits to `number`, saturating, and returns their count.
    private mutating func digits(into number: inout Int64) -> Int {
        let start = position
        while position < text.count, text[position].isDigit {
            number = number < Int64.max / 10 ? number * 10 + Int64(text[position] & 0x0F) : .max
            position += 1
        }
        return position - start
    }
}

extension UInt8 {
    var isDigit: Bool { self &- 0x30 <= 9 }
}
