/// Reads a reason from either end. It works on bytes, so a name that begins with a combining mark hides no space.
struct ReasonScanner {
    private var bytes: ArraySlice<UInt8>

    private static let wordEnds = Array(" ,:;".utf8)
    private static let unitSeconds: [String: Double] = [
        "ms": 0.001, "s": 1, "min": 60, "h": 3_600, "d": 86_400, "days": 86_400,
    ]

    init(_ text: String) { bytes = Array(text.utf8)[...] }

    private init(bytes: ArraySlice<UInt8>) { self.bytes = bytes }

    var string: String { String(decoding: bytes, as: UTF8.self) }
    var isEmpty: Bool { bytes.isEmpty }

    func contains(_ words: String) -> Bool { lastIndex(of: words) != nil }

    func starts(with words: String) -> Bool { bytes.starts(with: words.utf8) }

    /// Consumes the words if the text begins with them.
    mutating func take(_ words: String) -> Bool {
        guard bytes.starts(with: words.utf8) else { return false }
        bytes = bytes.dropFirst(words.utf8.count)
        return true
    }

    /// Consumes the words if the text ends with them.
    mutating func takeLast(_ words: String) -> Bool {
        guard bytes.suffix(words.utf8.count).elementsEqual(words.utf8) else { return false }
        bytes = bytes.dropLast(words.utf8.count)
        return true
    }

    /// Ends the text before the last occurrence of the mark.
    /// - Returns: what followed the mark; nil if there is none.
    mutating func cut(atLast mark: String) -> ReasonScanner? {
        guard let index = lastIndex(of: mark) else { return nil }
        defer { bytes = bytes[..<index] }
        return ReasonScanner(bytes: bytes[index...].dropFirst(mark.utf8.count))
    }

    /// Consumes everything up to the next space, comma, colon or semicolon.
    mutating func word() -> String {
        let word = bytes.prefix { !Self.wordEnds.contains($0) }
        bytes = bytes.dropFirst(word.count)
        return String(decoding: word, as: UTF8.self)
    }

    /// Consumes the next word if it is a finite number.
    mutating func number() -> Double? {
        var rest = self
        let word = rest.word()
        // `Double.init` would stop reading at a NUL.
        guard !word.utf8.contains(0), let number = Double(word), number.isFinite else { return nil }
        self = rest
        return number
    }

    mutating func count() -> Int? { Int(word()).flatMap { $0 >= 0 ? $0 : nil } }

    mutating func side() -> Finding.Side? { take("above") ? .above : take("below") ? .below : nil }

    /// Consumes a duration such as `1 h 5 min`.
    mutating func seconds() -> Double? {
        var total: Double?
        while let amount = number(), amount >= 0, take(" "), let unit = Self.unitSeconds[word()] {
            total = (total ?? 0) + amount * unit
            guard take(" ") else { break }
        }
        return total?.isFinite == true ? total : nil
    }

    /// Consumes ranges such as `3.5 to 6 or 22 to 24`.
    mutating func ranges() -> [ClosedRange<Double>] {
        var ranges: [ClosedRange<Double>] = []
        while let low = number(), take(" to "), let high = number() {
            if low <= high { ranges.append(low...high) }
            guard take(" or ") else { break }
        }
        return ranges
    }

    /// Consumes the ` (7 readings)` that ends an episode's reason.
    mutating func takeReadingCount() -> Int? {
        var rest = self
        guard rest.takeLast(" readings)") || rest.takeLast(" reading)"), var tail = rest.cut(atLast: " ("),
            let count = tail.count(), tail.isEmpty
        else { return nil }
        self = rest
        return count
    }

    private func lastIndex(of mark: String) -> Int? {
        let first = mark.utf8.first
        return bytes.indices.last { bytes[$0] == first && bytes[$0...].starts(with: mark.utf8) }
    }
}
