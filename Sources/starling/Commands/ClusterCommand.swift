import ArgumentParser
import Foundation
import Telemetry

/// `starling cluster`.
struct ClusterCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Shows the members of a flock as one of them sees it.",
        discussion: """
            Exits 1 if any member is suspect or dead. A member that left cleanly does not count.

            \(ClientAccess.help)

            Examples:
              starling cluster
              starling cluster --url http://127.0.0.1:8081 --json
            """)

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    func run() async throws {
        let (status, body) = try await NodeClient.get("/cluster", from: url)
        guard status == 200 else {
            throw NodeClient.failure(status, body, from: url)
        }
        let view: MemberTable
        do { view = try JSONDecoder().decode(MemberTable.self, from: Data(body)) } catch {
            throw Failure("the response from \(url)/cluster is not from a Starling node; check --url")
        }
        if json { StandardOutput.put(exactly: body) } else { StandardOutput.put(view.text) }
        if !json, let orphans = view.orphans { StandardOutput.put(orphans) }
        let failing = view.failing
        guard failing.isEmpty else {
            let names = failing.map(\.description).joined(separator: ", ")
            throw Failure("not alive: \(names); check their logs or restart them")
        }
    }
}
