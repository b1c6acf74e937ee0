/// Swift source reduced to its code, well enough for the rules here: nested comments, `"…"`, `"""…"""`, `#"…"#`,
/// and regular expressions of one line.
enum SourceText {
    static func withoutCommentsAndStrings(_ text: String) -> String {
        var scanner = Scanner(bytes: Array(text.utf8))
        scanner.run()
        return String(decoding: scanner.bytes, as: UTF8.self)
    }

    static func isWord(_ byte: UInt8) -> Bool {
        (97...122).contains(byte) || (65...90).contains(byte) || (48...57).contains(byte) || byte == UInt8(ascii: "_")
            || byte == UInt8(ascii: "`") || byte >= 0x80
    }

    private struct Scanner {
        var bytes: [UInt8]
        var index = 0

        private func matches(_ text: StaticString, at position: Int) -> Bool {
            guard position + text.utf8CodeUnitCount <= bytes.count else { return false }
            return text.withUTF8Buffer { wanted in
                wanted.indices.allSatisfy { bytes[position + $0] == wanted[$0] }
            }
        }

        private mutating func blank(to end: Int) {
            while index < min(end, bytes.count) {
                if bytes[index] != 0x0A { bytes[index] = 0x20 }
                index += 1
            }
        }

        mutating func run() {
            while index < bytes.count {
                switch bytes[index] {
                case 0x2F where matches("//", at: index):
                    blank(to: bytes[index...].firstIndex(of: 0x0A) ?? bytes.count)
                case 0x2F where matches("/*", at: index): blankComment()
                case 0x2F: blankRegex()
                case 0x22, 0x23: blankString()
                default: index += 1
                }
            }
        }

        private mutating func blankComment() {
            var depth = 0
            var end = index
            repeat {
                if matches("/*", at: end) {
                    depth += 1
                    end += 2
                } else if matches("*/", at: end) {
                    depth -= 1
                    end += 2
                } else {
                    end += 1
                }
            } while depth > 0 && end < bytes.count
            blank(to: end)
        }

        /// Blanks the contents of `/…/` or `#/…/#`. In formatted code, a space follows the operators `/` and `/=`.
        private mutating func blankRegex() {
            let isExtended = index > 0 && matches("#", at: index - 1)
            index += 1
            let isOperator = matches(" ", at: index) || matches("= ", at: index) || matches(")", at: index)
            guard isExtended || !isOperator else { return }
            var end = index
            while end < bytes.count, bytes[end] != 0x0A {
                if matches(isExtended ? "/#" : "/", at: end) {
                    blank(to: end)
                    index += 1
                    return
                }
                end += matches("\\", at: end) ? 2 : 1
            }
        }

        /// Blanks a string literal's contents and keeps its quotes. A `#` that does not start a string is code.
        private mutating func blankString() {
            var hashes = 0
            while index + hashes < bytes.count, bytes[index + hashes] == UInt8(ascii: "#") { hashes += 1 }
            let quote = index + hashes
            guard quote < bytes.count, bytes[quote] == UInt8(ascii: "\"") else {
                index += max(1, hashes)
                return
            }
            let quotes = matches("\"\"\"\n", at: quote) ? 3 : 1
            index = quote + quotes
            let start = index
            while index < bytes.count, !isEnd(at: index, quotes: quotes, hashes: hashes) {
                let isEscape = bytes[index] == UInt8(ascii: "\\") && isEnd(at: index + 1, quotes: 0, hashes: hashes)
                if isEscape { index += 1 + hashes }
                if isEscape, matches("(", at: index) { skipInterpolation() } else { index += 1 }
            }
            let end = index
            index = start
            blank(to: end)
            index = min(bytes.count, end + quotes + hashes)
        }

        private func isEnd(at position: Int, quotes: Int, hashes: Int) -> Bool {
            let tail = quotes + hashes
            guard position + tail <= bytes.count else { return false }
            return (0..<tail).allSatisfy {
                bytes[position + $0] == ($0 < quotes ? UInt8(ascii: "\"") : UInt8(ascii: "#"))
            }
        }

        /// Moves past the parentheses of `\(…)`. Nested strings may contain quotes and parentheses.
        private mutating func skipInterpolation() {
            var depth = 0
            repeat {
                switch bytes[index] {
                case UInt8(ascii: "\""), UInt8(ascii: "#"): blankString()
                case UInt8(ascii: "("): (depth, index) = (depth + 1, index + 1)
                case UInt8(ascii: ")"): (depth, index) = (depth - 1, index + 1)
                default: index += 1
                }
            } while depth > 0 && index < bytes.count
        }
    }
}
