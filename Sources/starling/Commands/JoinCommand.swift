import ArgumentParser
import Telemetry

/// `starling join-command`.
struct JoinCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "join-command",
        abstract: "Prints the command with which another machine joins this node's flock.",
        discussion: """
            It reads this node's settings as 'starling node' does, and passes on those that all nodes share. The \
            output contains the cluster key and the store's password, so treat it as a secret.

            Examples:
              sudo starling join-command
              sudo starling join-command --settings | ssh second 'sudo tee -a /etc/starling/starling.env >/dev/null'
              starling join-command --config node.json
            """)

    @Option(help: .init("This node's settings file. (default: \(EnvironmentFile.installed))", valueName: "file"))
    var config: String?

    @Flag(help: "Print lines for the other machine's settings file instead.")
    var settings = false

    @OptionGroup(visibility: .hidden) var flags: NodeFlags

    func run() throws {
        let path = config ?? SettingsLoader.installedFile
        let loaded: SettingsLoader
        do { loaded = try SettingsLoader(flags: flags.given, config: path) } catch let error as SettingsError {
            throw UsageError.told(error.message, command: "join-command")
        }
        let obstacles = Invitation.obstacles(loaded.settings)
        guard obstacles.isEmpty else {
            StandardError.put(
                "Error: other machines cannot join yet. Set these in \(path ?? "the node's environment"),")
            StandardError.put("restart the node, and run this command again:")
            for obstacle in obstacles { StandardError.put("  \(obstacle)") }
            throw ExitCode.failure
        }
        let lines = Invitation.assignments(loaded.settings, given: loaded.texts.mapValues(\.revealed))
        let advice = "If the joining machine is also called \(loaded.settings.name), set STARLING_NAME there."
        StandardError.put("Every node needs its own name. \(advice)")
        // The empty line ends the last line of a file that has no final newline.
        let text =
            settings
            ? (["", "# \(advice)"] + lines).joined(separator: "\n")
            : (lines + ["starling node"]).joined(separator: " \\\n  ")
        StandardOutput.put(exactly: Array(text.utf8))
    }
}
