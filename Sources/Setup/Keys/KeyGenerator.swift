import Gate
package import Ports

/// Generates random, unguessable API keys.
package enum KeyGenerator {
    package struct Made: Sendable {
        /// The secret for the key's holder. It is not stored anywhere else.
        package let key: String
        /// The line to add to the nodes' settings.
        package let entry: String
    }

    /// A prefix that makes a leaked key recognizable in a log or repository.
    private static let mark = "starling_"
    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)
    /// Each character encodes six bits, so 43 characters hold 256 bits.
    package static let charactersCount = 43
    /// 132 bits, for a sender's key. An Ecowitt gateway keeps only 64 characters of the path that carries it.
    static let senderCharactersCount = 22

    package static func make(
        name: String? = nil, scopes: Set<Scope>, devices: [String] = [], charactersCount: Int = charactersCount,
        using random: inout some RandomNumberGenerator
    ) -> Made {
        var characters: [UInt8] = []
        for _ in 0..<charactersCount { characters.append(alphabet[Int(truncatingIfNeeded: random.next() & 63)]) }
        let key = mark + String(decoding: characters, as: UTF8.self)
        let names = Scope.allCases.filter(scopes.contains).map(\.rawValue).joined(separator: "+")
        let patterns = devices.isEmpty ? "" : "@" + devices.joined(separator: "|")
        return Made(
            key: key, entry: "\(name.map { $0 + "=" } ?? "")\(names)\(patterns):sha256:\(KeyDigest(of: key).text)")
    }
}
