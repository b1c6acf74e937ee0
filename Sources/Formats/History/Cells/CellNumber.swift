/// A number as a cell spells it.
struct CellNumber {
    typealias Mark = HistoryOptions.DecimalMark

    enum Content {
        case number(CellNumber, unit: String?)
        case missing
        case text
    }

    /// The value if `mark` is the decimal mark.
    var value: Double
    /// The decimal mark that the spelling shows, or nil for plain digits.
    var mark: Mark?
    /// Whether `mark` could also separate thousands, as in `1,234`.
    var isAmbiguous = false

    private static let bytesCountMax = 400
    /// Up to this many digits, one division gives the correctly rounded value.
    private static let exactDigitsMax = 15
    private static let missingWords = Set(
        #"na n/a n.a. #n/a #nv #n/d #n/b #н/д nan -nan null nil none - -- --- ? \n unavailable unknown undefined"#.words
    )
    private static let states: [String: Double] = [
        "true": 1, "false": 0, "on": 1, "off": 0, "yes": 1, "no": 0, "wahr": 1, "falsch": 0, "vrai": 1, "faux": 0,
        "verdadero": 1, "verdadeiro": 1, "vero": 1, "falso": 0, "waar": 1, "onwaar": 0, "ein": 1, "aus": 0,
    ]

    /// The fast path: a sign, digits and at most one mark.
    @inline(__always)
    static func plain(_ bytes: UnsafeBufferPointer<UInt8>) -> CellNumber? {
        let start = bytes.first == UInt8(ascii: "-") ? 1 : 0
        var (digits, scale, markIndex) = (Int64(0), 1.0, -1)
        for index in start..<bytes.count {
            let byte = bytes[index]
            if byte.isDigit {
                digits = digits &* 10 &+ Int64(byte &- 0x30)
                if markIndex >= 0 { scale *= 10 }
            } else {
                guard markIndex < 0, byte == .comma || byte == UInt8(ascii: ".") else { return nil }
                markIndex = index
            }
        }
        let count = bytes.count - start - (markIndex < 0 ? 0 : 1)
        guard count > 0 else { return nil }
        guard count <= exactDigitsMax else { return scientific(bytes) }
        let value = Double(start == 1 ? -digits : digits) / scale
        guard markIndex >= 0 else { return CellNumber(value: value) }
        return CellNumber(
            value: value, mark: bytes[markIndex] == .comma ? .comma : .point,
            isAmbiguous: scale == 1000 && (1...3).contains(markIndex - start) && bytes[start] != 0x30)
    }

    static func read(_ bytes: UnsafeBufferPointer<UInt8>) -> Content {
        if bytes.isEmpty { return .missing }
        if let number = plain(bytes) { return .number(number, unit: nil) }
        guard bytes.count <= bytesCountMax else { return .text }
        if bytes.contains(where: { $0 >= 0x41 }), let number = scientific(bytes) { return .number(number, unit: nil) }
        let raw = TableEncoding.text(of: bytes)
        var text = (bytes.allSatisfy { (0x21..<0x80).contains($0) } ? raw : raw.narrowed).withoutFormula
        if text.last == "}", let brace = text.firstIndex(of: "{"), brace != text.startIndex {
            if PointStatus.isInvalid(String(text[brace...])) { return .missing }
            text = String(text[..<brace]).tidied
        }
        let word = text.lowercased()
        if word.isEmpty || missingWords.contains(word) { return .missing }
        if let state = states[word] { return .number(CellNumber(value: state), unit: nil) }
        if let number = signed(text[...]) { return .number(number, unit: nil) }
        let digits = text.prefix { "0123456789+-.,' ".contains($0) }
        let unit = String(text[digits.endIndex...])
        guard UnitText.isKnown(unit), let number = signed(String(digits).tidied[...]) else { return .text }
        return .number(number, unit: unit)
    }

    private static func scientific(_ bytes: UnsafeBufferPointer<UInt8>) -> CellNumber? {
        let point = UInt8(ascii: ".")
        let mark: Mark? = bytes.contains(.comma) ? .comma : bytes.contains(point) ? .point : nil
        let text =
            mark == .comma
            ? String(decoding: bytes.map { $0 == .comma ? point : $0 }, as: UTF8.self)
            : String(decoding: bytes, as: UTF8.self)
        guard !bytes.contains(0), let value = Double(text), value.isFinite else { return nil }
        return CellNumber(value: value + 0, mark: mark)
    }

    /// Also reads the negative numbers of accounting: `(5)` and `5-`.
    private static func signed(_ text: Substring) -> CellNumber? {
        let (digits, sign): (Substring, Double) =
            switch (text.first, text.last) {
            case ("(", ")"): (text.dropFirst().dropLast(), -1)
            case ("-", _): (text.dropFirst(), -1)
            case ("+", _): (text.dropFirst(), 1)
            case (_, "-"): (text.dropLast(), -1)
            default: (text, 1)
            }
        guard digits.first != "-", digits.first != "+",
            var number = String(digits).withBytes({ plain($0) ?? scientific($0) }) ?? grouped(digits)
        else { return nil }
        number.value = number.value * sign + 0
        return number
    }

    /// Reads `1,234.5`, `1.234.567`, `1 234,5`, `1'234.5` and India's `12,34,567`.
    private static func grouped(_ text: Substring) -> CellNumber? {
        guard let separator = text.first(where: { !$0.isNumber }), ".,' ".contains(separator) else { return nil }
        let groups = text.prefix { $0.isNumber || $0 == separator }
        let sizes = groups.split(separator: separator, omittingEmptySubsequences: false).map(\.count)
        guard (1...3).contains(sizes[0]), sizes.last == 3, !text[groups.endIndex...].contains(separator),
            sizes.dropFirst().allSatisfy({ $0 == 3 || $0 == 2 && separator == "," }),
            var number = String(text.filter { $0 != separator }).withBytes(plain)
        else { return nil }
        if separator == "." { number.mark = .comma }
        if separator == "," { number.mark = .point }
        return number
    }
}
