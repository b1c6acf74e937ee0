import Foundation
import Platform
import Ports
import Setup

/// The files that `starling setup` writes beside a node's settings. The node's user can read them, and nobody else.
struct SetupFiles {
    private let path: String
    private let folder: String

    private static let group = Services.group("starling")
    private static let keyName = "setup"
    private static let mode: mode_t = 0o640
    /// Apple's systems refuse a certificate that is valid for longer (https://support.apple.com/103769).
    private static let certificateDays = 825

    init(_ path: String) throws {
        self.path = path
        folder = URL(filePath: path).deletingLastPathComponent().path
        guard path.hasSuffix(EnvironmentFile.ending), FileManager.default.fileExists(atPath: path) else {
            throw UsageError.told(
                "\(path) is no settings file that ends in .env; install the package, or name one with --config",
                command: "setup")
        }
        guard access(path, W_OK) == 0, access(folder, W_OK) == 0 else {
            throw Failure("cannot write \(path); run this command with sudo")
        }
    }

    func set(_ values: [String: String]) throws {
        let old = String(decoding: try SmallFile.read(path, bytesMax: SettingsFile.bytesCountMax), as: UTF8.self)
        try Self.replace(path, with: EnvironmentFile.text(old, setting: values))
    }

    /// Keeps the mode and the group of a file that exists.
    static func replace(_ path: String, with text: String) throws {
        var old = stat()
        let isThere = stat(path, &old) == 0
        try DurableFile.write(
            text, to: URL(filePath: path).resolvingSymlinksInPath().path,
            mode: isThere ? old.st_mode & 0o777 : Self.mode,
            group: isThere ? old.st_gid : group)
    }

    /// Puts a new administrator's key into the node's key file, in place of that of the last run.
    /// - Returns: The key. A file that only this user can read keeps it for later commands.
    func addKey(beside settings: NodeSettings, to values: inout [String: String]) throws -> String {
        if settings.apiKeysPath == nil, !settings.apiKeys.isEmpty {
            guard let key = try ClientAccess.key() else {
                throw Failure(
                    "STARLING_API_KEYS sets the node's keys; set \(ClientAccess.keyVariable) to one with the scope admin, "
                        + "or move them to a file that STARLING_API_KEYS_FILE names")
            }
            return key
        }
        let file = settings.apiKeysPath ?? folder + "/api-keys"
        if settings.apiKeysPath == nil { values["STARLING_API_KEYS_FILE"] = file }
        let old =
            FileManager.default.fileExists(atPath: file)
            ? try SmallFile.read(file, bytesMax: SettingsEnvironment.secretBytesMax) : []
        var random = SystemRandomNumberGenerator()
        let made = KeyGenerator.make(name: Self.keyName, scopes: [.admin], using: &random)
        let kept = String(decoding: old, as: UTF8.self).split(whereSeparator: \.isNewline).filter {
            !$0.hasPrefix("\(Self.keyName)=admin:sha256:") || $0.contains(",")
        }
        try Self.replace(file, with: (kept.map(String.init) + [made.entry]).joined(separator: "\n") + "\n")
        try DurableFile.write(made.key + "\n", to: MachineNode.keyPath(beside: path), mode: 0o600)
        return made.key
    }

    func addCertificate(for host: String, to values: inout [String: String]) throws {
        let names = [host, HostName.short, HostName.short + ".local", "localhost", "127.0.0.1"].map {
            ($0.allSatisfy { $0.isNumber || $0 == "." } ? "IP:" : "DNS:") + $0
        }
        let text = try Program.run(
            "openssl",
            [
                "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", "-",
                "-days", "\(Self.certificateDays)", "-subj", "/CN=Starling", "-addext", "extendedKeyUsage=serverAuth",
                "-addext", "basicConstraints=critical,CA:false", "-addext",
                "subjectAltName=" + names.joined(separator: ","),
            ], of: "openssl")
        guard let start = text.firstRange(of: "-----BEGIN CERTIFICATE-----")?.lowerBound else {
            throw Failure("openssl made no certificate; set STARLING_TLS_CERT and STARLING_TLS_KEY by hand")
        }
        let (certificate, key) = (folder + "/node.pem", folder + "/node-key.pem")
        try DurableFile.write(String(text[..<start]), to: key, mode: Self.mode, group: Self.group)
        try DurableFile.write(text[start...] + "\n", to: certificate, mode: 0o644)
        (values["STARLING_TLS_CERT"], values["STARLING_TLS_KEY"]) = (certificate, key)
    }
}
