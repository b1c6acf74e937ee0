import Formats
import Foundation
import Telemetry

/// The parts of an address that must not be shown. Servers echo them, as in `Cannot POST /hook/SECRET`.
package struct ReceiverSecrets: Hashable, Sendable, CustomReflectable {
    private var tokens: Set<[UInt8]> = []

    private static let wordsBytesMax = 200
    /// Leaves room for the head of an HTML page.
    private static let readBytesMax = 8 << 10
    /// A token of this length is hidden even within a word. A shorter one is there by chance.
    private static let distinctBytesMin = 6

    /// Also keeps the long runs of letters and digits, which survive any escaping by the server.
    package mutating func insert(_ secret: some StringProtocol) {
        let given = String(secret)
        for text in [given, given.removingPercentEncoding ?? given, given.percentEncoded] where !text.isEmpty {
            let bytes = Array(text.utf8)
            tokens.insert(bytes)
            for run in bytes.split(whereSeparator: { !Self.isInWord($0) }) where run.count >= Self.distinctBytesMin {
                tokens.insert(Array(run))
            }
        }
    }

    mutating func insert(user: String, password: String) {
        for text in [user, password] { insert(text) }
        // The encodings of HTTP's Basic, and of SMTP's PLAIN and LOGIN.
        for text in ["\(user):\(password)", "\0\(user)\0\(password)", user, password] {
            insert(Data(text.utf8).base64EncodedString())
        }
    }

    mutating func insert(partsOf url: URLComponents) {
        if let user = url.user { insert(user: user, password: url.password ?? "") }
        for part in url.percentEncodedPath.split(separator: "/") { insert(part) }
        insert(valuesOf: url.percentEncodedQuery ?? "")
    }

    /// A name without a value may be a key itself.
    mutating func insert(valuesOf query: String) {
        for item in query.split(separator: "&") { insert(item.split(separator: "=", maxSplits: 1).last ?? item) }
    }

    /// The beginning of an answer as one line, without markup and with `…` for each secret.
    package func words(of answer: [UInt8]) -> String {
        let text = Self.withoutTags(String(decoding: hidden(in: answer), as: UTF8.self))
        let words = text.unicodeScalars.split { $0.properties.isWhitespace || ShownText.isHarmful($0) }
        return words.map { String($0) }.joined(separator: " ").cut(toBytes: Self.wordsBytesMax)
    }

    private func hidden(in answer: [UInt8]) -> [UInt8] {
        let byFirst = Dictionary(grouping: tokens, by: \.first)
        var (shown, hiddenEnd) = ([UInt8](), -1)
        for start in answer.indices.prefix(Self.readBytesMax) {
            for token in byFirst[answer[start]] ?? [] where answer[start...].starts(with: token) {
                let end = start + token.count
                let isJoined = [start - 1, end].contains { answer.indices.contains($0) && Self.isInWord(answer[$0]) }
                guard token.count >= Self.distinctBytesMin || !isJoined else { continue }
                if start > hiddenEnd { shown += "…".utf8 }
                hiddenEnd = max(hiddenEnd, end)
            }
            if start >= hiddenEnd { shown.append(answer[start]) }
        }
        return shown
    }

    /// Only an answer that begins with a tag is markup. Mail servers put mailboxes in angle brackets.
    private static func withoutTags(_ text: String) -> String {
        guard text.first(where: { !$0.isWhitespace }) == "<" || text.contains("</") else { return text }
        let parts = text.split(separator: "<", omittingEmptySubsequences: false)
        let between = parts.dropFirst().map { part in
            let isCode = ["style", "script"].contains(part.prefix(while: \.isLetter).lowercased())
            return isCode ? "" : part.drop { $0 != ">" }.dropFirst()
        }
        return (parts.prefix(1) + between).joined(separator: " ")
    }

    private static func isInWord(_ byte: UInt8) -> Bool {
        (0x30...0x39).contains(byte) || (0x61...0x7A).contains(byte | 0x20)
    }

    package var customMirror: Mirror { Mirror(self, children: []) }
}
