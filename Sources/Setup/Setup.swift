import Gate
import Ports
package import Telemetry

/// What administrators have set up on the page: people, keys for devices, receivers, the broker, Modbus links and some
/// settings. It holds no secret in the clear.
package struct Setup: Hashable, Sendable {
    /// A key that senders use.
    package struct DeviceKey: Hashable, Sendable {
        package let name: String
        /// Patterns of the devices that it may send for. Empty means all.
        package let devices: [String]
        package let token: Token
    }

    package struct Receiver: Hashable, Sendable {
        package let name: String
        var address: SealedText
        package internal(set) var rules: [String]
        /// Whose phone it is.
        package internal(set) var person: String?
    }

    package struct Broker: Hashable, Sendable {
        var address: SealedText
        package let topics: [String]
    }

    /// A `PageSetting`. It has a text, or a secret one.
    struct Choice: Hashable, Sendable {
        let setting: PageSetting
        var text: String?
        var sealed: SealedText?

        /// No receiver can have this name.
        var owner: String { "setting " + setting.rawValue }
    }

    /// See `ModbusEntry`.
    struct Link: Hashable, Sendable {
        let address: String
        let map: String
    }

    /// The digest of a random secret, and when that is valid.
    package struct Token: Hashable, Sendable, Codable {
        let digest: String
        private let start: Int64
        private let end: Int64

        init(of secret: String, at now: Instant, validFor length: Int64? = nil) {
            (digest, start) = (KeyDigest(of: secret).text, now.microseconds)
            end = length.map { now.advanced(byMicroseconds: $0).microseconds } ?? .max
        }

        package var since: Instant { Instant(microseconds: start) }
        package var until: Instant { Instant(microseconds: end) }
    }

    /// What a key or a session allows.
    struct Grant: Sendable {
        let key: AccessKey
        let until: Instant
    }

    package static let peopleMax = 2_000
    package static let keysMax = 500
    package static let receiversMax = 2_000
    package static let rulesMax = 16
    package static let patternsMax = 16
    package static let topicsMax = 64
    /// Maximum size of an address, and of all rules or topics together.
    static let textBytesMax = 4_096

    package var people: [Person] = []
    package var keys: [DeviceKey] = []
    package var receivers: [Receiver] = []
    package var broker: Broker?
    var links: [Link] = []
    var choices: [Choice] = []

    package init() {}

    var grants: [KeyDigest: Grant] {
        var grants: [KeyDigest: Grant] = [:]
        func grant(_ token: Token, _ key: ([UInt8]) -> AccessKey) {
            guard let key = HexText.bytes(of: token.digest[...]).map(key) else { return }
            grants[key.digest] = Grant(key: key, until: token.until)
        }
        for person in people {
            for session in person.sessions { grant(session) { AccessKey(person, digest: $0) } }
        }
        for key in keys {
            let devices = key.devices.map { GlobPattern($0) }
            grant(key.token) {
                AccessKey(KeyEntry(name: key.name, scopes: [.ingest], devices: devices, secret: .digest($0)))
            }
        }
        return grants
    }

    /// The name of a person or a key, without the spaces around it.
    static func name(_ text: String) throws(SetupError) -> String {
        let name = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let isPlain = !text.unicodeScalars.contains {
            $0.properties.generalCategory == .control || $0.properties.isBidiControl || $0 == "/"
        }
        guard isPlain, name.utf8.count <= KeyEntry.nameBytesMax, name.contains(where: { $0.isLetter || $0.isNumber })
        else {
            throw .invalid(
                field: "name",
                reason:
                    "must have a letter or digit, at most \(KeyEntry.nameBytesMax) bytes, and no / or control character"
            )
        }
        return name
    }
}
