import Foundation

extension SettingsLoader {
    /// Loads the settings from the flags, this process's environment, and the `--config` file if there is one.
    init(flags: [Setting: String], config: String?) throws {
        try self.init(
            flags: flags, environment: ProcessInfo.processInfo.environment, file: try config.map(Self.file),
            readFile: { try SmallFile.read($0, bytesMax: SettingsEnvironment.secretBytesMax) },
            hostName: HostName.short, isTerminal: StandardError.isTerminal, machine: MachineAddress.all)
    }

    private static func file(at path: String) throws -> SettingsFile {
        let bytes: [UInt8]
        do { bytes = try SmallFile.read(path, bytesMax: SettingsFile.bytesCountMax) } catch {
            throw SettingsError("--config: \(error)")
        }
        return try SettingsFile(path: path, bytes: bytes)
    }
}
