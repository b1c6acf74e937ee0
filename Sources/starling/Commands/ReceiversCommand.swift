import ArgumentParser
import Telemetry

/// `starling receivers`.
struct ReceiversCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "receivers",
        abstract: "Lists and tests the receivers of alerts.",
        discussion: """
            Examples:
              starling receivers
              starling receivers test ntfy+https://ntfy.sh/my-farm
            """,
        subcommands: [List.self, AlertsTestCommand.self], defaultSubcommand: List.self)

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Lists the receivers, and whether each takes its messages.",
            discussion: "\(ClientAccess.help)\n\nExample: starling receivers list")

        @Option(help: NodeClient.urlHelp)
        var url = NodeClient.defaultURL

        @Flag(help: "Print the node's response as JSON.")
        var json = false

        func run() async throws {
            let body = try await NodeClient.fetch("/receivers", from: url)
            if json { return StandardOutput.put(exactly: body) }
            let rows = try NodeClient.decode([ReceiverText].self, body, from: url).map(\.cells)
            guard !rows.isEmpty else { return StandardOutput.put("No receiver is set, so no phone will ring.") }
            StandardOutput.put(FittedTable.text(["NAME", "FORM", "STATE", "WAITING", "LAST ERROR"], rows))
        }
    }
}

/// A row of `GET /receivers`.
struct ReceiverText: Decodable {
    let name: String
    let form: String
    let state: String
    let waiting: Int
    let last_error: String?

    var cells: [String] { [name, form, state, "\(waiting)", last_error ?? ""] }
}
