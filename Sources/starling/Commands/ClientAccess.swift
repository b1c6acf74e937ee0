import Foundation
import HTTPClient
import NIOSSL

/// The API key and trusted CAs of client commands. No flag sets them, because command lines are visible to all users of
/// the machine.
enum ClientAccess {
    static let keyVariable = "STARLING_API_KEY"
    static let authorityVariable = "STARLING_CA_FILE"
    private static let keyBytesMax = 4 << 10

    /// The paragraph that the commands include in their help.
    static let help = """
        If the node requires an API key, set STARLING_API_KEY to the key or STARLING_API_KEY_FILE to a file that holds \
        it. Under sudo, a command needs no key for the node that 'starling setup' has made on this machine. To trust \
        a private certificate or CA, set STARLING_CA_FILE to its PEM file. To use a proxy, set \
        http_proxy or https_proxy, and list exceptions in no_proxy.
        """

    /// What a command needs to call these nodes. The key of this machine's node goes to no other.
    static func credentials(for urls: [String]) throws -> (key: String?, settings: HTTPClient.Settings) {
        guard let own = MachineNode.found, urls == [own.url] else { return (try key(), try settings()) }
        return (try key() ?? own.key, own.clientSettings)
    }

    /// - Returns: nil if no key is configured.
    static func key(_ environment: [String: String] = ProcessInfo.processInfo.environment) throws -> String? {
        let direct = environment.nonEmpty(keyVariable)
        guard let path = environment.nonEmpty(keyVariable + "_FILE") else { return try direct.map(sound) }
        guard direct == nil else {
            throw Failure("\(keyVariable) and \(keyVariable)_FILE are both set; unset one of them")
        }
        let text = String(decoding: try SmallFile.read(path, bytesMax: keyBytesMax), as: UTF8.self)
        return try sound(text.trimmingCharacters(in: .whitespacesAndNewlines))
    }

    /// Validates the key, because a newline in it would end the header.
    private static func sound(_ key: String) throws -> String {
        guard !key.isEmpty, key.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw Failure("\(keyVariable) holds no key; expected printable ASCII without spaces")
        }
        return key
    }

    /// The settings of a client that trusts the configured CAs besides the system's.
    static func settings(_ environment: [String: String] = ProcessInfo.processInfo.environment) throws
        -> HTTPClient.Settings
    {
        var settings = HTTPClient.Settings()
        settings.environment = environment
        guard let path = environment.nonEmpty(authorityVariable) else { return settings }
        do { _ = try NIOSSLCertificate.fromPEMFile(path) } catch {
            throw Failure("\(authorityVariable): \(path) holds no certificate in PEM format")
        }
        settings.authoritiesPath = path
        return settings
    }
}
