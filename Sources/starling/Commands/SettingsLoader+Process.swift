import Foundation

extension SettingsLoader {
    /// The settings file of the Debian package, if that is installed. Its folder is checked, which all users can see.
    static var installedFile: String? {
        let folder = URL(filePath: EnvironmentFile.installed).deletingLastPathComponent().path
        return FileManager.default.fileExists(atPath: folder) ? EnvironmentFile.installed : nil
    }

    /// Loads the settings from the flags, this process's environment, and the `--config` file if there is one.
    init(flags: [Setting: String], config: String?) throws {
        var environment = ProcessInfo.processInfo.environment
        var file: SettingsFile?
        if let config {
            let bytes = try Self.bytes(at: config)
            // A JSON file may have any name.
            let isJSON =
                !config.hasSuffix(EnvironmentFile.ending) || (try? SettingsFile(path: config, bytes: bytes)) != nil
            if isJSON {
                file = try SettingsFile(path: config, bytes: bytes)
            } else {
                environment = EnvironmentFile.merge(try EnvironmentFile.parse(bytes, path: config), below: environment)
            }
        }
        try self.init(
            flags: flags, environment: environment, file: file,
            readFile: { try SmallFile.read($0, bytesMax: SettingsEnvironment.secretBytesMax) },
            hostName: HostName.short, isTerminal: StandardError.isTerminal, machine: MachineAddress.all)
    }

    private static func bytes(at path: String) throws -> [UInt8] {
        do { return try SmallFile.read(path, bytesMax: SettingsFile.bytesCountMax) } catch {
            let advice = access(path, R_OK) != 0 && errno == EACCES ? "; run this command with sudo" : ""
            throw SettingsError("--config: \(error)\(advice)")
        }
    }
}
