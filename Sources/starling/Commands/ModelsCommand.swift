import ArgumentParser
import Foundation
import Telemetry

/// `starling models`.
struct ModelsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "models",
        abstract: "Manages the model versions that score each metric.",
        discussion: """
            \(ClientAccess.help)

            Examples:
              starling models list
              starling models show temperature
              starling models import temperature forest.json
              starling models activate temperature 3
              starling models rollback temperature
              starling models shadow temperature 4
              starling models verify forest.json
            """,
        subcommands: [
            ModelsListCommand.self, ModelsShowCommand.self, ModelsImportCommand.self, ModelsActivateCommand.self,
            ModelsRollbackCommand.self, ModelsShadowCommand.self, ModelsVerifyCommand.self,
        ])
}

/// The options shared by the model commands: the node's URL and the output format.
struct ModelsOptions: ParsableArguments {
    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    /// - Returns: The decoded response.
    @discardableResult func put<Answer: Decodable>(
        _ answer: (status: Int, body: [UInt8]), _ text: (Answer) -> ShownText
    ) throws -> Answer {
        let decoded = try ModelsRequest.decode(Answer.self, from: answer, of: url)
        if json { StandardOutput.put(exactly: answer.body) } else { StandardOutput.put(text(decoded)) }
        return decoded
    }
}

/// A model version as returned by `/models`.
struct ModelVersionText: Decodable {
    let type: String
    let model: String
    let version: UInt32
    let active: Bool
    let shadow: Bool
    let trained_at: String
    let readings: UInt64
    let alarm_rate: Double?

    static let head = ["MODEL", "SERVES", "TRAINED", "READINGS", "ALARM RATE"]

    var cells: [String] {
        let rate = alarm_rate.map { "\(($0 * 1_000_000).rounded() / 10_000) %" } ?? "-"
        return [model, active ? "active" : shadow ? "shadow" : "-", trained_at, "\(readings)", rate]
    }

    static func table(_ versions: [ModelVersionText]) -> ShownText {
        guard !versions.isEmpty else {
            return "No models yet: a metric gets its first model after 256 readings."
        }
        return FittedTable.text(head, versions.map(\.cells))
    }
}

struct ModelsListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the active and the newest version for each metric.",
        discussion: """
            Examples:
              starling models list
              starling models list --json
            """)

    @OptionGroup var options: ModelsOptions

    func run() async throws {
        let answer = try await ModelsRequest.get("/models", from: options.url)
        try options.put(answer) { (versions: [ModelVersionText]) in ModelVersionText.table(versions) }
    }
}

struct ModelsShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Lists all versions of a metric's model; --json includes one version's document.",
        discussion: """
            Examples:
              starling models show temperature
              starling models show temperature --version 3 --json > temperature-3.json
            """)

    @Argument(help: "The metric.") var type: String
    @Option(help: "The version whose document --json prints. (default: the active one)") var version: UInt32?
    @OptionGroup var options: ModelsOptions

    private struct Shown: Decodable { let versions: [ModelVersionText] }

    func run() async throws {
        let query = version.map { "?version=\($0)" } ?? ""
        let answer = try await ModelsRequest.get("/models/\(ModelsRequest.encoded(type))\(query)", from: options.url)
        try options.put(answer) { (shown: Shown) in ModelVersionText.table(shown.versions) }
    }
}

struct ModelsImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Registers a model document as a metric's next version.",
        discussion: """
            The document is either the output of 'starling models show --json' or a scikit-learn isolation forest over \
            one feature (the value), exported with cluster/tools/export_isolation_forest.py.

            Examples:
              starling models import temperature forest.json
              starling models import temperature forest.json --activate
            """)

    @Argument(help: "The metric.") var type: String
    @Argument(help: .init("The document.", valueName: "file")) var file: String
    @Flag(help: "Activate the new version unless it raises the alarm rate.") var activate = false
    @OptionGroup var options: ModelsOptions

    /// Equals a node's maximum request body size.
    static let bytesCountMax = 8 << 20

    func run() async throws {
        let document = try SmallFile.read(file, bytesMax: Self.bytesCountMax)
        let path = "/models/\(ModelsRequest.encoded(type))?activate=\(activate)"
        let answer = try await ModelsRequest.put(path, to: options.url, document)
        let report = try options.put(answer) { (report: TrainingText) in report.text }
        if activate { try report.checkServing(type) }
    }
}

struct ModelsActivateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "activate", abstract: "Activates a version on every node.",
        discussion: "Example: starling models activate temperature 3")

    @Argument(help: "The metric.") var type: String
    @Argument(help: "The version's number.") var version: UInt32
    @OptionGroup var options: ModelsOptions

    func run() async throws {
        let path = "/models/\(ModelsRequest.encoded(type))/activate"
        let answer = try await ModelsRequest.post(path, to: options.url, json: ModelsRequest.body(version: version))
        try options.put(answer) { (version: ModelVersionText) in "\(version.model) is active." }
    }
}

struct ModelsRollbackCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rollback", abstract: "Reactivates the previously active version.",
        discussion: "Example: starling models rollback temperature")

    @Argument(help: "The metric.") var type: String
    @OptionGroup var options: ModelsOptions

    func run() async throws {
        let path = "/models/\(ModelsRequest.encoded(type))/rollback"
        let answer = try await ModelsRequest.post(path, to: options.url)
        try options.put(answer) { (version: ModelVersionText) in "\(version.model) is active again." }
    }
}

struct ModelsShadowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shadow",
        abstract: "Runs a version alongside the active one: it scores readings but raises no alarms.",
        discussion: """
            Examples:
              starling models shadow temperature 4
              starling models shadow temperature --end
            """)

    @Argument(help: "The metric.") var type: String
    @Argument(help: "The version's number.") var version: UInt32?
    @Flag(help: "Stop the shadow run.") var end = false
    @OptionGroup var options: ModelsOptions

    func validate() throws {
        guard (version == nil) == end else { throw ValidationError("pass either a version number or --end") }
    }

    func run() async throws {
        let path = "/models/\(ModelsRequest.encoded(type))/shadow"
        let answer = try await ModelsRequest.post(path, to: options.url, json: ModelsRequest.body(version: version))
        try options.put(answer) { (shown: ModelVersionText) in
            shown.shadow
                ? "\(shown.model) now runs as the shadow model." : "\(shown.model) no longer runs as the shadow model."
        }
    }
}
