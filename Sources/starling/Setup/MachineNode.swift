import Foundation
import HTTPClient

/// The node that `starling setup` has set up on this machine. Whoever can read its key needs no `--url` and no variable.
struct MachineNode {
    let url: String
    let key: String

    private static let variable = "STARLING_SETTINGS_FILE"
    private static let keyBytesMax = 4 << 10
    private static let config = ProcessInfo.processInfo.environment.nonEmpty(variable) ?? EnvironmentFile.installed

    /// Nil if there is none, or if this user may not read its key or its settings.
    static let found: MachineNode? = {
        guard let key = try? SmallFile.read(keyPath(beside: config), bytesMax: keyBytesMax),
            let settings = try? SettingsLoader(flags: [:], config: config).settings
        else { return nil }
        return MachineNode(
            settings, key: String(decoding: key, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines))
    }()

    /// Words to end an error with, for a user who cannot reach the node only because they may not read its key; else empty.
    static var advice: String {
        let path = keyPath(beside: config)
        return access(path, F_OK) == 0 && access(path, R_OK) != 0 ? ". For this machine's node, use sudo" : ""
    }

    static func keyPath(beside config: String) -> String {
        URL(filePath: config).deletingLastPathComponent().path + "/root-key"
    }

    init(_ settings: NodeSettings, key: String) {
        let address = settings.http.isWildcard ? HostPort(host: "127.0.0.1", port: settings.http.port) : settings.http
        (url, self.key) = ("\(settings.tls == nil ? "http" : "https")://\(address)", key)
    }

    /// The address is this machine's own, and the certificate may be issued for another name.
    var clientSettings: HTTPClient.Settings {
        var settings = HTTPClient.Settings()
        (settings.checksCertificates, settings.environment) = (false, [:])
        return settings
    }
}
