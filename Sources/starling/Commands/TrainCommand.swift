import ArgumentParser
import Detection
import Formats
import Foundation
import Telemetry

/// `starling train`.
struct TrainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "train",
        abstract: "Trains a model for a metric and registers it as the next version.",
        discussion: """
            With --from store, a node trains on a uniform sample of the stored readings. With a CSV file, \
            this command trains locally and the node tests the model on its stored readings. The \
            new version scores readings only once it is activated. --activate does that immediately, unless the \
            version raises the alarm rate beyond the budget.

            \(ClientAccess.help)

            Examples:
              starling train --type temperature --from store --activate
              starling train --type pressure --from history.csv
              starling train --type pressure --from history.csv \\
                --url http://127.0.0.1:8081 --json
            """)

    @Option(help: .init("The metric.", valueName: "type"))
    var type: String

    @Option(help: .init("A CSV file such as 'starling import' reads, or 'store'.", valueName: "file|store"))
    var from: String

    @Flag(help: "Activate the new version unless it raises the alarm rate.")
    var activate = false

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    @OptionGroup(title: FileOptions.title) var file: FileOptions

    static let fromStore = "store"

    func validate() throws {
        _ = try file.options(for: .training, device: nil, type: type)
        if from == Self.fromStore, file.isAnyGiven {
            throw ValidationError("the options for reading files need --from FILE")
        }
    }

    func run() async throws {
        let bar = StepBar(steps: from == Self.fromStore ? 2 : 4)
        let path = "/models/\(ModelsRequest.encoded(type))"
        let answer: (status: Int, body: [UInt8])
        if from == Self.fromStore {
            bar.step("training on stored readings")
            answer = try await ModelsRequest.post("\(path)/train?activate=\(activate)", to: url)
        } else {
            bar.step("reading \(from)")
            let samples = try samples()
            bar.step("training from \(samples.map(\.values.count).reduce(0, +)) readings")
            let document = try Self.trained(samples, type)
            bar.step("registering \(document.count / 1024) KiB")
            answer = try await ModelsRequest.put("\(path)?activate=\(activate)", to: url, document)
        }
        bar.step("done")
        bar.end()
        let report = try ModelsRequest.decode(TrainingText.self, from: answer, of: url)
        if json { StandardOutput.put(exactly: answer.body) } else { StandardOutput.put(report.text) }
        if activate { try report.checkServing(type) }
    }

    /// One sample for each device in the file.
    private func samples() throws -> [ModelTrial.Sample] {
        try HistoryFiles.load(from, file.options(for: .training, device: nil, type: type)).map { series, readings in
            let rows = readings.sorted { $0.time < $1.time }
            return ModelTrial.Sample(series: series, times: rows.map(\.time), values: rows.map(\.value))
        }
    }

    private static func trained(_ samples: [ModelTrial.Sample], _ type: String) throws -> [UInt8] {
        let count = samples.map(\.values.count).reduce(0, +)
        let id = ModelID(name: type, version: 1)
        guard let trial = ModelTrial(training: samples, id: id, serving: nil, seed: DeviceHashSeed.of(type)) else {
            throw Failure(
                "\(count) readings are too few: training needs \(ModelTrial.readingsCountMin) in "
                    + "addition to the last quarter, which is held out")
        }
        do { return try ModelDocument.encode(trial.candidate) } catch { throw Failure("\(error)") }
    }
}

/// A deterministic seed, so that the same readings give the same model on every machine.
private enum DeviceHashSeed {
    static func of(_ type: String) -> UInt64 { type.utf8.reduce(1) { $0 &* 31 &+ UInt64($1) } }
}

/// The result of a training or import, formatted for the terminal.
struct TrainingText: Decodable {
    let model: String
    let version: UInt32
    let readings: UInt64
    let activated: Bool
    let reason: String

    func checkServing(_ type: String) throws {
        guard !activated else { return }
        throw Failure(
            "\(model) was not activated because it would raise the alarm rate. See 'starling models show "
                + "\(type)'; to activate it anyway, run 'starling models activate \(type) \(version)'")
    }

    var text: ShownText {
        let state = activated ? "serves on every node within a second or two" : "is registered and does not serve yet"
        return "\(model), trained on \(readings) readings, \(state).\n\(reason)"
    }
}
