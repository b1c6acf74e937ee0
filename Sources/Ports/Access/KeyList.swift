/// A parsed key file, with one or more keys per line as in `KeyEntry.parseList`. Invalid lines are reported by number
/// and do not affect the others.
package struct KeyList: Hashable, Sendable {
    /// An error in one line. It never contains any of the line's text.
    package struct Fault: Hashable, Sendable, CustomStringConvertible {
        /// The one-based line number.
        package let line: Int
        package let reason: String

        package var description: String { "line \(line): \(reason)" }
    }

    /// The valid entries, in file order.
    package private(set) var entries: [KeyEntry] = []
    package private(set) var faults: [Fault] = []
    /// The line number of each entry.
    private var lines: [Int] = []
    /// Makes a file that grew between two polls compare unequal, even if it parses the same.
    private let bytesCount: Int

    package init(_ text: String) {
        bytesCount = text.utf8.count
        for (place, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let line = KeyEntry.trimmed(line)
            guard !line.isEmpty, !line.hasPrefix("#") else { continue }
            guard entries.count < KeyEntry.entriesMax else {
                note(place + 1, "this and later lines are ignored: there are more than \(KeyEntry.entriesMax) keys")
                break
            }
            read(line, at: place + 1)
        }
        // A truncated line would otherwise parse as a key with all scopes.
        if entries.count > 1 { drop("ignored: the key is a word that can be guessed", where: \.isGuessableWord) }
    }

    private mutating func read(_ line: Substring, at number: Int) {
        for part in line.split(separator: ",", omittingEmptySubsequences: false) {
            let pieces = Self.pieces(of: part)
            if pieces.count > 1 { note(number, "two keys have no line break between them; both are accepted") }
            for piece in pieces where entries.count < KeyEntry.entriesMax {
                do throws(KeyEntry.Fault) {
                    guard !piece.contains("\u{FFFD}") else { throw KeyEntry.Fault(reason: "it is not UTF-8 text") }
                    entries.append(try KeyEntry.parse(KeyEntry.trimmed(piece)))
                    lines.append(number)
                } catch {
                    note(number, "ignored: \(error.reason)")
                }
            }
        }
    }

    /// Splits entries that were joined by appending to a file without a final newline, using the digest's fixed length.
    private static func pieces(of text: Substring) -> [Substring] {
        var pieces: [Substring] = []
        var rest = text
        while let mark = rest.firstRange(of: KeyEntry.digestMark) {
            let digest = rest[mark.upperBound...].prefix(KeyEntry.digestBytes * 2)
            guard HexText.bytes(of: digest)?.count == KeyEntry.digestBytes,
                rest[digest.endIndex...].contains(KeyEntry.digestMark)
            else { break }
            pieces.append(rest[..<digest.endIndex])
            rest = rest[digest.endIndex...]
        }
        return pieces + [rest]
    }

    private mutating func note(_ line: Int, _ reason: String) {
        faults.append(Fault(line: line, reason: reason))
    }

    private static let faultsShown = 5

    /// A summary of the errors for the log, or nil if there are none.
    package var report: String? {
        guard !faults.isEmpty else { return nil }
        let more = faults.count > Self.faultsShown ? ["and \(faults.count - Self.faultsShown) more"] : []
        return (faults.prefix(Self.faultsShown).map(\.description) + more).joined(separator: "; ")
    }

    /// Removes the matching entries and reports their lines as faults.
    package mutating func drop(_ reason: String, where isBad: (KeyEntry) -> Bool) {
        for place in entries.indices.reversed() where isBad(entries[place]) {
            faults.append(Fault(line: lines[place], reason: reason))
            entries.remove(at: place)
            lines.remove(at: place)
        }
        faults.sort { $0.line < $1.line }
    }
}

extension KeyEntry {
    /// Whether this is a short key with all scopes, which is how a bare word parses.
    fileprivate var isGuessableWord: Bool { isGuessable && scopes.count == Scope.allCases.count }
}
