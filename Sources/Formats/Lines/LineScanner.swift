/// Divides a body of the InfluxDB line protocol into lines, and each line into its parts:
///
///     measurement,tag=value,tag=value field=1.5,field="text" 1797628700
///     └─────────── head ────────────┘
///
/// The parts point into the body and are still escaped. The time taken is linear in the size of any body.
struct LineScanner {
    struct Field {
        let name: UnsafeRawBufferPointer
        /// NaN if the sensor had no value.
        let value: Double
    }

    struct TextField {
        let name: UnsafeRawBufferPointer
        /// Without the quotes.
        let text: UnsafeRawBufferPointer
    }

    struct Line {
        /// The number of newlines before this line.
        var index = 0
        var head = UnsafeRawBufferPointer(start: nil, count: 0)
        /// The fields that are not strings.
        var fields: [Field] = []
        var texts: [TextField] = []
        var timestamp: Int64?
        /// The first syntax error after the head.
        var fault: LineFault?

        /// What a rejection of the whole line counts. A line with a syntax error counts as 1.
        var valuesCount: Int { fault == nil ? fields.count + texts.count : 1 }
    }

    private let body: UnsafeRawBufferPointer
    private var position = 0
    private var newlines = 0

    init(_ body: UnsafeRawBufferPointer) {
        self.body = body
    }

    /// Overwrites `line`, whose memory it reuses, with the next line that is neither blank nor a comment.
    /// - Returns: false at the end of the body.
    mutating func next(into line: inout Line) -> Bool {
        while position < body.count {
            defer { skipLine() }
            skipBlanks()
            if current == LineByte.newline || current == LineByte.comment { continue }
            (line.index, line.timestamp, line.fault) = (newlines, nil, nil)
            while !line.fields.isEmpty { line.fields.removeLast() }
            if !line.texts.isEmpty { line.texts.removeAll(keepingCapacity: true) }
            line.head = head()
            skipBlanks()
            if current == LineByte.newline { line.fault = .noFields } else { fields(into: &line) }
            if line.fault == nil { timestamp(into: &line) }
            return true
        }
        return false
    }

    // MARK: Parts

    private mutating func head() -> UnsafeRawBufferPointer {
        let start = position
        while case let byte = nextMark(), byte != LineByte.space, byte != LineByte.newline {
            step(over: byte)
            if byte == LineByte.equals, current == LineByte.quote { skipQuotedTag() }
        }
        return text(from: start)
    }

    /// Quotes around a tag's value protect its spaces. Any other quote in a head is ordinary text, as in `pipe=2"`.
    private mutating func skipQuotedTag() {
        var end = position + 1
        while true {
            switch byte(at: end) {
            case LineByte.quote: return position = end + 1
            case LineByte.comma, LineByte.equals, LineByte.newline: return
            default: end += 1
            }
        }
    }

    /// Continues after a bad field, so that the text of a later string is not mistaken for further lines.
    private mutating func fields(into line: inout Line) {
        while true {
            if let fault = field(into: &line), line.fault == nil { line.fault = fault }
            guard current == LineByte.comma else { return }
            position += 1
        }
    }

    private mutating func field(into line: inout Line) -> LineFault? {
        let start = position
        while case let byte = nextMark(), byte != LineByte.equals, !Self.endsWord(byte) { step(over: byte) }
        guard current == LineByte.equals, position > start else { return .field }
        let name = text(from: start)
        position += 1
        let isFull = line.fields.count + line.texts.count >= LineLimits.fieldsMax
        if current == LineByte.quote {
            let first = position + 1
            guard skipString() else { return .openString }
            guard !isFull else { return .tooManyFields }
            line.texts.append(TextField(name: name, text: .init(rebasing: body[first..<(position - 1)])))
            return nil
        }
        guard let value = LineNumber.value(word()) else { return .value }
        guard !isFull else { return .tooManyFields }
        line.fields.append(Field(name: name, value: value))
        return nil
    }

    /// Skips a string, which may contain newlines.
    /// - Returns: false, without moving, if the string has no end. A quote that more text follows directly is no end:
    ///   it opens a string of a later line.
    private mutating func skipString() -> Bool {
        var (end, count, isEscaped) = (position + 1, 0, false)
        while end < body.count, isEscaped || body[end] != LineByte.quote {
            if body[end] == LineByte.newline { count += 1 }
            isEscaped = !isEscaped && body[end] == LineByte.backslash
            end += 1
        }
        guard end < body.count, Self.endsWord(byte(at: end + 1)) else { return false }
        position = end + 1
        newlines += count
        return true
    }

    private mutating func timestamp(into line: inout Line) {
        skipBlanks()
        guard current != LineByte.newline else { return }
        line.timestamp = LineNumber.timestamp(word())
        skipBlanks()
        if line.timestamp == nil || current != LineByte.newline { line.fault = .timestamp }
    }

    // MARK: Bytes

    private var current: UInt8 { byte(at: position) }

    /// Skips ordinary text.
    /// - Returns: The byte that follows it, which may be ordinary too.
    @inline(__always) private mutating func nextMark() -> UInt8 {
        position = LineByte.endOfText(in: body, from: position)
        return current
    }

    /// The end of the body reads as a newline.
    private func byte(at index: Int) -> UInt8 { index < body.count ? body[index] : LineByte.newline }

    private func text(from start: Int) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: body[start..<position])
    }

    private static func endsWord(_ byte: UInt8) -> Bool { byte == LineByte.comma || ReadingParser.isWhiteSpace(byte) }

    private mutating func word() -> UnsafeRawBufferPointer {
        let start = position
        while !Self.endsWord(nextMark()) { position += 1 }
        return text(from: start)
    }

    /// A backslash takes the next byte with it, unless the line ends there.
    private mutating func step(over byte: UInt8) {
        position += 1
        if byte == LineByte.backslash, current != LineByte.newline { position += 1 }
    }

    private mutating func skipBlanks() {
        while current != LineByte.newline, ReadingParser.isWhiteSpace(current) { position += 1 }
    }

    private mutating func skipLine() {
        while current != LineByte.newline { position += 1 }
        position += 1
        newlines += 1
    }
}

/// The punctuation of the line protocol.
enum LineByte {
    static let newline: UInt8 = 0x0A
    static let space: UInt8 = 0x20
    static let quote: UInt8 = 0x22
    static let comment: UInt8 = 0x23
    static let comma: UInt8 = 0x2C
    static let equals: UInt8 = 0x3D
    static let backslash: UInt8 = 0x5C

    /// Looks at eight bytes at a time (https://graphics.stanford.edu/~seander/bithacks.html#HasLessInWord).
    /// - Returns: An index before which no byte is a comma, an equals sign, a backslash, a space or a control character.
    @inline(__always) static func endOfText(in bytes: UnsafeRawBufferPointer, from start: Int) -> Int {
        let ones: UInt64 = 0x0101_0101_0101_0101
        var offset = start
        while offset &+ 8 <= bytes.count {
            let word = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
            func find(_ mark: UInt8) -> UInt64 { (word ^ ones &* UInt64(mark)) &- ones }
            let below = word &- ones &* UInt64(space + 1)
            let marks = (below | find(comma) | find(equals) | find(backslash)) & ~word & ones << 7
            guard marks == 0 else { return offset &+ marks.trailingZeroBitCount / 8 }
            offset &+= 8
        }
        return offset
    }
}
