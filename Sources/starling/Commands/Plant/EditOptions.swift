import ArgumentParser
import HTTPClient
import Telemetry

/// The options of a command that makes one change.
struct EditOptions: ParsableArguments {
    @Flag(help: "Print the change and what it would leave unguarded, and do not make it.")
    var dryRun = false

    @OptionGroup var node: NodeOptions

    /// - Parameter lines: Words the node's answer.
    func send(
        _ method: HTTPCall.Method, _ path: String, body bytes: [UInt8], as type: String = "application/json",
        lines: ([UInt8]) throws -> [String]
    ) async throws {
        let (status, body) = try await NodeClient.ask(
            method, path + (dryRun ? "?dry_run=true" : ""), of: node.url, body: (type, bytes),
            seconds: NodeClient.listSecondsMax)
        guard status == 200 else { throw NodeClient.failure(status, body, from: node.url) }
        guard !node.json else { return StandardOutput.put(exactly: body) }
        for line in try lines(body) { StandardOutput.put("\(line)") }
        if dryRun { StandardOutput.put("Nothing was changed.") }
    }
}
