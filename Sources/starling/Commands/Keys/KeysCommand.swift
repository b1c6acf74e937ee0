import ArgumentParser
import Ports
import Setup
import Telemetry

/// `starling keys`.
struct KeysCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keys",
        abstract: "Creates, lists and revokes API keys.",
        discussion: """
            Examples:
              starling keys new --scope read+operate --name anna
              sudo starling keys list
              sudo starling keys revoke anna
            """,
        subcommands: [New.self, List.self, Revoke.self], defaultSubcommand: New.self)

    struct New: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "new",
            abstract: "Creates an API key and the line that configures nodes to accept it.",
            discussion: """
                The key is printed only once; nodes keep only its SHA-256. Add the line for the nodes to the file \
                named in STARLING_API_KEYS_FILE, which they reload within seconds. 'starling keys revoke' removes it.

                Scopes: ingest sends readings, read queries data and opens the dashboard, operate acknowledges and \
                shelves alarms, admin allows everything. The key's name appears with its actions in 'starling alarms' \
                and GET /audit.

                Examples:
                  starling keys new --scope read
                  starling keys new --scope ingest --devices 'greenhouse-*|shed-1'
                  starling keys new --scope read+operate --name anna
                """)

        @Option(
            help: .init("The key's scopes: ingest, read, operate, admin, or several joined by +.", valueName: "scopes"))
        var scope: String

        @Option(
            help: .init(
                "Devices the key may send readings for, joined by |; * matches any text. (default: all)",
                valueName: "patterns"))
        var devices: String?

        @Option(help: .init("Display name of the key. (default: the first digits of its SHA-256)", valueName: "name"))
        var name: String?

        func validate() throws { _ = try entry(ofKey: "x") }

        /// Parses the entry as nodes will, so that the printed line is valid.
        private func entry(ofKey key: String) throws -> KeyEntry {
            let text = "\(name.map { $0 + "=" } ?? "")\(scope)\(devices.map { "@" + $0 } ?? ""):\(key)"
            guard !text.contains(","), !text.contains(where: \.isNewline) else {
                throw ValidationError(
                    "--scope, --devices and --name must not contain commas or line breaks; use * to match them in a "
                        + "device id"
                )
            }
            do { return try KeyEntry.parseList(text)[0] } catch {
                throw ValidationError("\(error.reason)")
            }
        }

        func run() throws {
            var random = SystemRandomNumberGenerator()
            let entry = try entry(ofKey: "x")
            let made = KeyGenerator.make(
                name: entry.name, scopes: entry.scopes, devices: entry.devices.map(\.text), using: &random)
            StandardOutput.put("Key, for its holder:  \(made.key)\nLine, for the nodes:  \(made.entry)")
        }
    }
}
