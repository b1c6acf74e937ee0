/// A pattern in which `*` matches zero or more characters and everything else matches byte for byte.
package struct GlobPattern: Hashable, Sendable {
    package static let all = GlobPattern("*")

    package let text: String
    private let parts: [[UInt8]]

    package init(_ text: String) {
        self.text = text
        parts = text.utf8.split(separator: UInt8(ascii: "*"), omittingEmptySubsequences: false).map(Array.init)
    }

    /// Reads `\*` as a star and `\\` as a backslash, so that a pattern can name any one device. Any other backslash
    /// matches itself.
    package init(escaped text: String) {
        self.text = text
        let (star, backslash) = (UInt8(ascii: "*"), UInt8(ascii: "\\"))
        var parts: [[UInt8]] = [[]]
        var rest = Array(text.utf8)[...]
        while let byte = rest.popFirst() {
            if byte == star {
                parts.append([])
            } else {
                let isEscape = byte == backslash && (rest.first == star || rest.first == backslash)
                parts[parts.count - 1].append(isEscape ? rest.removeFirst() : byte)
            }
        }
        self.parts = parts
    }

    /// The pattern of one name, whatever characters that has.
    package init(literal name: String) {
        let backslash = UInt8(ascii: "\\")
        let bytes = name.utf8.flatMap { $0 == UInt8(ascii: "*") || $0 == backslash ? [backslash, $0] : [$0] }
        text = String(decoding: bytes, as: UTF8.self)
        parts = [Array(name.utf8)]
    }

    /// The bytes with which every match starts, and those with which it ends.
    var ends: (start: [UInt8], end: [UInt8]) { (parts.first ?? [], parts.last ?? []) }

    /// Whether it matches only one name.
    package var isLiteral: Bool { parts.count == 1 }

    /// The text without its escapes.
    package var unescaped: String { parts.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "*") }

    /// Whether some name matches both patterns.
    package func overlaps(_ other: GlobPattern) -> Bool {
        guard parts.count > 1 else { return other.matches(unescaped) }
        guard other.parts.count > 1 else { return matches(other.unescaped) }
        return zip(parts[0], other.parts[0]).allSatisfy(==)
            && zip(parts[parts.count - 1].reversed(), other.parts[other.parts.count - 1].reversed()).allSatisfy(==)
    }

    /// Matches each literal part at its first occurrence. That leaves the most input, so no backtracking is needed.
    package func matches(_ name: String) -> Bool {
        var name = name
        return name.withUTF8(matches)
    }

    private func matches(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
        guard let first = parts.first, let last = parts.last, parts.count > 1 else {
            return parts.first.map { name.elementsEqual($0) } ?? name.isEmpty
        }
        guard name.count >= first.count + last.count, name.starts(with: first),
            name.suffix(last.count).elementsEqual(last)
        else { return false }
        var start = first.count
        let end = name.count - last.count
        for part in parts.dropFirst().dropLast() {
            guard let next = Self.end(of: part, in: name, from: start, to: end) else { return false }
            start = next
        }
        return true
    }

    private static func end(
        of part: [UInt8], in name: UnsafeBufferPointer<UInt8>, from start: Int, to end: Int
    ) -> Int? {
        guard !part.isEmpty else { return start }
        var place = start
        while place + part.count <= end {
            if name[place..<place + part.count].elementsEqual(part) { return place + part.count }
            place += 1
        }
        return nil
    }
}
