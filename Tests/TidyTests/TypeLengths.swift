/// Counts the lines of types, each together with all its extensions in one module.
///
/// A declaration reaches from its keyword to its closing brace. A nested type has an entry of its own, and its lines do
/// not count for the outer type.
enum TypeLengths {
    /// Lines by qualified name, such as `SlotCore.Event`. Where modules share a name, the largest count stands for it.
    static func all(in files: [SourceFile]) -> [String: Int] {
        Dictionary(grouping: files, by: \.target).values.reduce(into: [:]) { largest, module in
            let sums: [String: Int] = module.reduce(into: [:]) { $0.merge(all(in: $1), uniquingKeysWith: +) }
            largest.merge(sums, uniquingKeysWith: max)
        }
    }

    private struct Declaration {
        let name: String
        let line: Int
        /// The number of braces that are open around it.
        let depth: Int
    }

    private static let keywords: Set = ["struct", "class", "enum", "actor", "protocol", "extension"]

    private static func all(in file: SourceFile) -> [String: Int] {
        var sizes: [String: Int] = [:]
        var open: [Declaration] = []
        var (line, depth) = (1, 0)
        var (beforeLast, last) = ("", "")
        forEachToken(in: file.code) { token in
            defer { (beforeLast, last) = (last, token) }
            switch token {
            case "\n": line += 1
            case "{": depth += 1
            case "}":
                depth -= 1
                guard open.last?.depth == depth, let closed = open.popLast() else { return }
                let count = line - closed.line + 1
                sizes[closed.name, default: 0] += count
                if let outer = open.last, outer.line < closed.line { sizes[outer.name, default: 0] -= count }
            default:
                guard keywords.contains(last), beforeLast != "import" else { return }
                // The formatter demands a capital of every type. That rules out `class func` and `for actor in`.
                let isName = token.first { $0 != "_" }?.isUppercase == true
                guard isName || (last == "extension" && token == "[") else { return }
                let name = token == "[" ? "Array" : token
                open.append(Declaration(name: open.last.map { "\($0.name).\(name)" } ?? name, line: line, depth: depth))
            }
        }
        return sizes
    }

    /// A token is a name with its dots, or any other byte but a space.
    private static func forEachToken(in code: String, _ body: (String) -> Void) {
        var code = code
        code.withUTF8 { bytes in
            var start = 0
            while start < bytes.count {
                var end = start + 1
                defer { start = end }
                guard bytes[start] != 0x20 else { continue }
                if isOfName(bytes[start]) { while end < bytes.count, isOfName(bytes[end]) { end += 1 } }
                body(String(decoding: UnsafeBufferPointer(rebasing: bytes[start..<end]), as: UTF8.self))
            }
        }
    }

    private static func isOfName(_ byte: UInt8) -> Bool { SourceText.isWord(byte) || byte == UInt8(ascii: ".") }
}
