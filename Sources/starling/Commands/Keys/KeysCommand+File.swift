import ArgumentParser
import Formats
import Foundation
import Ports
import Setup
import Telemetry

extension KeysCommand {
    struct FileOption: ParsableArguments {
        private static let variable = "STARLING_API_KEYS_FILE"

        @Option(
            help: .init(
                "The nodes' key file (environment: STARLING_API_KEYS_FILE; default: that of the Debian package's node).",
                valueName: "file"))
        var file: String?

        func read(command: String) throws -> (path: String, keys: KeyFile) {
            guard let path = try file ?? ProcessInfo.processInfo.environment.nonEmpty(Self.variable) ?? installed()
            else { throw UsageError.told("no key file given; pass --file or set \(Self.variable)", command: command) }
            return (path, KeyFile(try Self.bytes(at: path)))
        }

        private func installed() throws -> String? {
            guard let path = SettingsLoader.installedFile else { return nil }
            return try EnvironmentFile.parse(try Self.bytes(at: path), path: path).nonEmpty(Self.variable)
        }

        private static func bytes(at path: String) throws -> [UInt8] {
            if access(path, R_OK) != 0, errno == EACCES {
                throw Failure("cannot read \(path); run this command with sudo")
            }
            return try SmallFile.read(path, bytesMax: SettingsEnvironment.secretBytesMax)
        }
    }

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Lists the keys in the nodes' key file, without their secrets.",
            discussion: """
                A key's ID is the first digits of its SHA-256.

                Examples:
                  sudo starling keys list
                  starling keys list --file cluster/secrets/nodes/api-keys --json
                """)

        @OptionGroup var option: FileOption

        @Flag(help: "Print the list as JSON.")
        var json = false

        func run() throws {
            let (path, keys) = try option.read(command: "keys list")
            for fault in keys.list.faults { StandardError.put("Warning: \(path): \(fault).") }
            let entries = keys.list.entries
            if json {
                let items = entries.map { entry -> JSONTree in
                    [
                        "id": .text(KeyFile.id(of: entry)), "name": entry.name.map(JSONTree.text) ?? .null,
                        "scopes": .array(entry.scopes.map(\.rawValue).sorted().map(JSONTree.text)),
                        "devices": .array(entry.devices.map { .text($0.text) }),
                    ]
                }
                return StandardOutput.put(exactly: JSONTree.array(items).bytes)
            }
            guard !entries.isEmpty else { return StandardOutput.put("No key is in \(path).") }
            let rows = entries.map { entry in
                [
                    KeyFile.id(of: entry), entry.name ?? "", KeyFile.scopes(of: entry),
                    entry.devices.map(\.text).joined(separator: "|"),
                ]
            }
            StandardOutput.put(FittedTable.text(["ID", "NAME", "SCOPES", "DEVICES"], rows))
        }
    }

    struct Revoke: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "revoke", abstract: "Removes a key from the nodes' key file.",
            discussion: """
                The nodes that read this file refuse the key within seconds. Repeat the command on each machine that \
                has its own copy of the file.

                Examples:
                  sudo starling keys revoke anna
                  starling keys revoke 9f86d081 --file cluster/secrets/nodes/api-keys
                """)

        @Argument(help: "The key's name or id, as 'starling keys list' shows them.")
        var key: String

        @OptionGroup var option: FileOption

        func run() throws {
            let (path, keys) = try option.read(command: "keys revoke")
            let entry = try keys.entry(called: key)
            try keys.removing(entry).write(to: path)
            StandardOutput.put(
                "Revoked \(KeyFile.text(of: entry)). The nodes that read \(path) refuse it within seconds.")
        }
    }
}
