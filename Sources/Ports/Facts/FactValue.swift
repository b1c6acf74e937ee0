package import Telemetry

/// The members of a setting, each on a line `name=text`. A list repeats its name.
package struct FactValue: ByteText {
    package typealias Member = (name: String, text: String)

    package let text: String

    package static let removed = FactValue(unchecked: "")
    /// The member that no history keeps.
    package static let secret = "secret"

    private static let feed = UInt8(ascii: "\n")
    private static let backslash = UInt8(ascii: "\\")
    /// The bytes that are written as a backslash and a letter. PostgreSQL stores no NUL.
    private static let escapes: [(byte: UInt8, letter: UInt8)] = [
        (feed, UInt8(ascii: "n")), (0, UInt8(ascii: "0")), (backslash, backslash),
    ]

    package init(unchecked text: String) { self.text = text }

    /// Leaves out the members without a text.
    package init(_ members: [(name: String, text: String?)]) {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(members.reduce(0) { $0 + $1.name.utf8.count + ($1.text?.utf8.count ?? 0) + 2 })
        for case (let name, var text?) in members {
            if !bytes.isEmpty { bytes.append(Self.feed) }
            bytes += name.utf8
            bytes.append(UInt8(ascii: "="))
            text.withUTF8 { Self.escape($0, into: &bytes) }
        }
        text = String(decoding: bytes, as: UTF8.self)
    }

    /// The members of all, in turn.
    package init(joining sections: [FactValue]) {
        text = sections.filter { !$0.isRemoved }.map(\.text).joined(separator: "\n")
    }

    /// Cuts the value before each member that has one of these names, and leaves out what precedes the first.
    package func sections(startingAt names: [String]) -> [(name: String, value: FactValue)] {
        let marks = names.map { Array("\($0)=".utf8) }
        var text = text
        return text.withUTF8 { bytes in
            var starts: [(mark: Int, index: Int)] = []
            for index in bytes.indices where index == 0 || bytes[index - 1] == Self.feed {
                if let mark = marks.firstIndex(where: { bytes[index...].starts(with: $0) }) {
                    starts.append((mark, index))
                }
            }
            let ends = starts.dropFirst().map { $0.index - 1 } + [bytes.count]
            return zip(starts, ends).map { start, end in
                let own = UnsafeBufferPointer(rebasing: bytes[start.index..<end])
                return (names[start.mark], FactValue(unchecked: String(decoding: own, as: UTF8.self)))
            }
        }
    }

    private static func escape(_ text: UnsafeBufferPointer<UInt8>, into bytes: inout [UInt8]) {
        guard text.contains(where: { $0 <= feed || $0 == backslash }) else { return bytes += text }
        for byte in text {
            let letter = escapes.first { $0.byte == byte }?.letter
            if letter != nil { bytes.append(backslash) }
            bytes.append(letter ?? byte)
        }
    }

    package var isRemoved: Bool { text.isEmpty }

    package var members: [Member] {
        var text = text
        return text.withUTF8 { bytes in
            var members: [Member] = []
            var (name, start, index): (String?, Int, Int) = (nil, 0, 0)
            while index < bytes.count {
                if bytes[index] == Self.feed {
                    members.append((name.take() ?? "", Self.unescaped(bytes[start..<index])))
                    start = index + 1
                } else if bytes[index] == UInt8(ascii: "="), name == nil {
                    (name, start) = (Self.unescaped(bytes[start..<index]), index + 1)
                }
                index += bytes[index] == Self.backslash ? 2 : 1
            }
            if let name { members.append((name, Self.unescaped(bytes[start...]))) }
            return members
        }
    }

    private static func unescaped(_ part: Slice<UnsafeBufferPointer<UInt8>>) -> String {
        guard part.contains(backslash) else {
            return String(decoding: UnsafeBufferPointer(rebasing: part), as: UTF8.self)
        }
        var (bytes, rest) = ([UInt8](), part)
        while let byte = rest.popFirst() {
            if byte != backslash {
                bytes.append(byte)
            } else if let letter = rest.popFirst() {
                bytes.append(escapes.first { $0.letter == letter }?.byte ?? letter)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    package subscript(name: String) -> String? { list(name).first }
    package func list(_ name: String) -> [String] { members.filter { $0.name == name }.map(\.text) }
    package func number(_ name: String) -> Double? { self[name].flatMap { Double($0) } }
    package func whole(_ name: String) -> Int64? { self[name].flatMap { Int64($0) } }
    package func time(_ name: String) -> Instant? { whole(name).map(Instant.init(microseconds:)) }

    /// - Parameter text: Gives the new text of a member, or nil to leave it out.
    package func mapped(_ text: (Member) -> String?) -> FactValue { FactValue(members.map { ($0.name, text($0)) }) }

    /// The value as history keeps it: an empty member shows that there was a secret.
    package var withoutSecret: FactValue {
        members.contains { $0.name == Self.secret } ? mapped { $0.name == Self.secret ? "" : $0.text } : self
    }
}
