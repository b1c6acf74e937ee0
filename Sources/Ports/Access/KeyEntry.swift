package import Telemetry

/// One API key as configured: its permissions and its secret.
///
/// The syntax is `[NAME=]SCOPE[+SCOPE][@PATTERN[|PATTERN]]:KEY`, such as `ingest@gh-*|shed-1:sha256:9f86…` or
/// `anna=read+operate:sha256:2c26…`. KEY is the digest that `starling keys new` prints, or the key itself. A KEY
/// without scopes has all scopes. NAME is recorded as the author of the holder's actions.
package struct KeyEntry: Hashable, Sendable {
    package enum Secret: Hashable, Sendable {
        /// SHA-256 of the key: 32 bytes.
        case digest([UInt8])
        /// The key in plain text, exposed to any reader of the settings.
        case plain(String)
    }

    /// The holder's name, if the entry has one.
    package let name: String?
    package let scopes: Set<Scope>
    /// The devices that `ingest` is restricted to. Empty means all.
    package let devices: [GlobPattern]
    package let secret: Secret

    package init(name: String? = nil, scopes: Set<Scope>, devices: [GlobPattern] = [], secret: Secret) {
        self.name = name
        self.scopes = scopes
        self.devices = devices
        self.secret = secret
    }

    package static let keyBytesMax = 512
    package static let nameBytesMax = 64
    package static let digestBytes = 32
    /// A user-chosen key shorter than this can be brute-forced.
    package static let plainBytesUsual = 20

    /// A key so short that it can be guessed.
    package var isGuessable: Bool {
        if case .plain(let key) = secret { key.utf8.count < Self.plainBytesUsual } else { false }
    }
}

extension KeyEntry: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    /// The entry's syntax with the key masked.
    package var description: String {
        let scopes = Scope.allCases.filter(self.scopes.contains).map(\.rawValue).joined(separator: "+")
        let devices = devices.isEmpty ? "" : "@" + devices.map(\.text).joined(separator: "|")
        return "\(name.map { $0 + "=" } ?? "")\(scopes)\(devices):***"
    }

    package var debugDescription: String { description }
    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// An error in a list of keys. Its text never contains a key.
package struct KeyEntryError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The one-based position of the invalid entry, or nil if the error concerns the whole list.
    package let entry: Int?
    package let reason: String

    package init(entry: Int?, reason: String) {
        self.entry = entry
        self.reason = reason
    }

    package var description: String { entry.map { "key \($0): \(reason)" } ?? reason }
}

extension KeyEntry {
    /// The number of keys is limited because each presented key is compared with all of them.
    package static let entriesMax = 1_024
    package static let patternsMax = 64

    /// Entries are separated by commas or line ends; lines that begin with `#`, and empty ones, are skipped.
    package static func parseList(_ text: String) throws(KeyEntryError) -> [KeyEntry] {
        var entries: [KeyEntry] = []
        for line in text.split(whereSeparator: \.isNewline) {
            let line = trimmed(line)
            guard !line.isEmpty, !line.hasPrefix("#") else { continue }
            for part in line.split(separator: ",", omittingEmptySubsequences: false) {
                guard entries.count < entriesMax else {
                    throw KeyEntryError(entry: nil, reason: "there are more than \(entriesMax) keys")
                }
                do throws(Fault) { entries.append(try parse(trimmed(part))) } catch {
                    throw KeyEntryError(entry: entries.count + 1, reason: error.reason)
                }
            }
        }
        guard !entries.isEmpty else { throw KeyEntryError(entry: nil, reason: "there is no key in it") }
        return entries
    }

    struct Fault: Error {
        let reason: String
    }

    static func parse(_ text: Substring) throws(Fault) -> KeyEntry {
        let known = Scope.allCases.map(\.rawValue).joined(separator: ", ")
        // Search from the end, because device names such as MAC addresses may contain colons.
        guard let colon = separator(in: text) else {
            guard !isStartOfEntry(text) else { throw Fault(reason: cutShort) }
            return KeyEntry(scopes: Set(Scope.allCases), secret: try secret(text))
        }
        let head = text[..<colon].split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
        let (name, list) = try named(head[0])
        var scopes: Set<Scope> = []
        for name in list.split(separator: "+", omittingEmptySubsequences: false) {
            guard let scope = Scope(rawValue: String(trimmed(name))) else {
                throw Fault(reason: "the text before the colon is not a list of scopes (\(known)) joined by +")
            }
            scopes.insert(scope)
        }
        var devices: [GlobPattern] = []
        if head.count > 1 {
            let patterns = head[1].split(separator: "|", omittingEmptySubsequences: false)
            guard patterns.count <= patternsMax, !patterns.contains("") else {
                throw Fault(reason: "@ must be followed by 1 to \(patternsMax) device patterns joined by |")
            }
            guard scopes == [.ingest] else {
                throw Fault(reason: "device patterns after @ are allowed only for keys whose sole scope is ingest")
            }
            devices = patterns.map { GlobPattern(String($0)) }
        }
        let key = text[text.index(after: colon)...]
        let entry = KeyEntry(name: name, scopes: scopes, devices: devices, secret: try secret(key))
        // A cut after a colon leaves a piece of the digest's mark, or of a pattern such as a MAC address.
        let isOctet = key.count <= 2 && key.allSatisfy(\.isHexDigit)
        let isPattern = !devices.isEmpty && (isOctet || key.contains("*") || key.contains("|"))
        guard !entry.isGuessable || !(digestMark.hasPrefix(key) || isPattern) else { throw Fault(reason: cutShort) }
        return entry
    }

    private static let cutShort =
        "it ends before its key; paste the whole line that 'starling keys new' printed, and join scopes with +"

    /// Whether a text without a colon is what an entry has before its key. Anyone could guess such a key.
    private static func isStartOfEntry(_ text: Substring) -> Bool {
        if !text.isEmpty, digestMark.hasPrefix(text) { return true }
        let head = text.prefix { $0 != "@" }
        let list = trimmed(head.firstIndex(of: "=").map { head[$0...].dropFirst() } ?? head)
        guard !list.isEmpty else {
            // Base64 ends in = too.
            let isBase64 = text.count >= plainBytesUsual && text.count.isMultiple(of: 4)
            return text.hasSuffix("=") && !isBase64
        }
        let words = list.split(separator: "+", omittingEmptySubsequences: false)
        return words.dropLast().allSatisfy { Scope(rawValue: String($0)) != nil }
            && Scope.allCases.contains { $0.rawValue.hasPrefix(words.last ?? "") }
    }

    /// The name before the scopes, if there is one.
    private static func named(_ text: Substring) throws(Fault) -> (name: String?, rest: Substring) {
        guard let equals = text.firstIndex(of: "=") else { return (nil, text) }
        let name = trimmed(text[..<equals])
        let isGood = (1...nameBytesMax).contains(name.utf8.count) && !name.unicodeScalars.contains { $0.value < 0x20 }
        guard isGood else {
            throw Fault(reason: "the name before = is not 1 to \(nameBytesMax) bytes without control characters")
        }
        return (String(name), text[text.index(after: equals)...])
    }

    static let digestMark = "sha256:"

    /// The colon before the key; nil where there is nothing but the key.
    private static func separator(in text: Substring) -> Substring.Index? {
        guard let last = text.lastIndex(of: ":") else { return nil }
        let head = text[...last]
        guard head.hasSuffix(digestMark) else { return last }
        return head.dropLast(digestMark.count).lastIndex(of: ":")
    }

    private static func secret(_ text: Substring) throws(Fault) -> Secret {
        if text.hasPrefix(digestMark) {
            guard let bytes = HexText.bytes(of: text.dropFirst(digestMark.count)), bytes.count == digestBytes else {
                throw Fault(reason: "sha256: must be followed by \(digestBytes * 2) hexadecimal digits")
            }
            return .digest(bytes)
        }
        guard (1...keyBytesMax).contains(text.utf8.count), text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw Fault(reason: "the key is not 1 to \(keyBytesMax) characters of printable ASCII without spaces")
        }
        return .plain(String(text))
    }

    static func trimmed(_ text: Substring) -> Substring {
        var text = text
        while text.first == " " || text.first == "\t" { text.removeFirst() }
        while text.last == " " || text.last == "\t" { text.removeLast() }
        return text
    }
}
