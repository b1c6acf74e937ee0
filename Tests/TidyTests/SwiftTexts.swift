/// The string literals of a Swift file, as templates with `{}` in the place of each value.
///
/// Literals that `+` joins are one text. It reads bytes through a pointer, because it runs in debug builds.
struct SwiftTexts {
    struct Text {
        let template: String
        /// The calls that it stands in, outermost first, such as `logger.error`.
        let calls: [String]
        /// The code before it, back to the previous literal and without white space, such as `…reason:`.
        let lead: String
    }

    private static let leadBytesMax = 40

    private let bytes: UnsafeBufferPointer<UInt8>
    private var index = 0
    private var brackets: [Int] = []
    private var texts: [Text] = []

    static func all(in source: String) -> [Text] {
        var source = source
        return source.withUTF8 {
            var reader = SwiftTexts(bytes: $0)
            reader.readCode(isValue: false)
            return reader.texts
        }
    }

    private init(bytes: UnsafeBufferPointer<UInt8>) { self.bytes = bytes }

    private func has(_ text: String) -> Bool { bytes[index...].starts(with: text.utf8) }

    /// - Parameter isValue: Whether to stop after the bracket that closes a `\(`.
    private mutating func readCode(isValue: Bool) {
        guard let base = bytes.baseAddress else { return }
        let (count, depth) = (bytes.count, brackets.count)
        var codeStart = index
        while index < count {
            let byte = base[index]
            if byte == 0x22 || byte == 0x23 && has("#\"") || byte == 0x23 && has("##\"") {
                readText(after: codeStart)
                codeStart = index
            } else if byte == 0x2F && has("//") || byte == 0x23 && has("#/") {
                while index < count, base[index] != 0x0A { index += 1 }
            } else {
                index += 1
                if byte == 0x28 { brackets.append(index - 1) }
                guard byte == 0x29 else { continue }
                if brackets.count > depth { brackets.removeLast() } else if isValue { return }
            }
        }
    }

    private mutating func readText(after codeStart: Int) {
        let lead = bytes[max(codeStart, index - Self.leadBytesMax)..<index].filter { $0 > 0x20 }
        var template = readLiteral()
        while true {
            let end = index
            skipSpace()
            let isSum = has("+ ")
            if isSum { index += 1 }
            skipSpace()
            guard isSum, has("\"") else {
                index = end
                break
            }
            template += readLiteral()
        }
        let calls = brackets.map { bracket in
            var start = bracket
            while start > 0, bytes[start - 1] == 0x2E || SourceText.isWord(bytes[start - 1]) { start -= 1 }
            return Self.string(bytes[start..<bracket])
        }
        texts.append(Text(template: Self.string(template), calls: calls, lead: Self.string(lead)))
    }

    private mutating func readLiteral() -> [UInt8] {
        var hashes = ""
        while bytes[index] == 0x23 { (hashes, index) = (hashes + "#", index + 1) }
        let isBlock = has("\"\"\"\n")
        let (close, escape) = ((isBlock ? "\"\"\"" : "\"") + hashes, "\\" + hashes)
        index += isBlock ? 3 : 1
        if isBlock { skipSpace() }
        var text: [UInt8] = []
        while index < bytes.count {
            let byte = bytes[index]
            if byte == 0x22 && has(close) {
                index += close.utf8.count
                break
            }
            // The quote belonged to a regular expression.
            if byte == 0x0A && !isBlock { break }
            guard byte == 0x5C, has(escape) else {
                text.append(byte)
                index += 1
                continue
            }
            index += escape.utf8.count + 1
            switch bytes[index - 1] {
            case 0x28:
                readCode(isValue: true)
                text += "{}".utf8
            case 0x0A: skipSpace()
            case let escaped: text.append(escaped)
            }
        }
        while isBlock, let last = text.last, last <= 0x20 { text.removeLast() }
        return text
    }

    private mutating func skipSpace() {
        while index < bytes.count, bytes[index] <= 0x20 { index += 1 }
    }

    private static func string(_ bytes: some Collection<UInt8>) -> String { String(decoding: bytes, as: UTF8.self) }
}
