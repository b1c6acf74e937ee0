import ArgumentParser
import HTTPClient
import Telemetry

/// `starling devices replace`.
struct ReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace", abstract: "Lets a new sensor take over the names, limits and history of an old one.",
        discussion: "Example: starling devices replace \"Milk tank 3\" 28ff641e --metric temperature=TempC")

    @Argument(help: "The old device's id or name.") var device: String
    @Argument(help: "The id of the new sensor, which need not have reported yet.") var new: String
    @Option(
        help: .init(
            "When it was or will be fitted, such as 2026-11-23T06:00:00+01:00. (default: now)", valueName: "time"))
    var at: String?
    @Option(help: .init("What the new sensor calls a metric. Repeat it for several.", valueName: "old=new"))
    var metric: [String] = []
    @Option(help: "A note for the monthly log.") var note: String?
    @OptionGroup var options: NodeOptions

    private var pairs: [[String]] { metric.map { $0.split(separator: "=", maxSplits: 1).map(String.init) } }

    func validate() throws {
        guard pairs.allSatisfy({ $0.count == 2 }) else { throw ValidationError("write --metric as OLD=NEW") }
    }

    func run() async throws {
        let path = DeviceLookup.path(of: try await DeviceLookup.id(of: device, at: options.url), "/replace")
        let request = JSONWriter.object { json in
            json.member("by", new)
            json.member("at", at)
            json.member("note", note)
            json.key("metrics")
            json.object { json in
                for pair in pairs {
                    json.key(text: pair[0])
                    json.value(pair[1])
                }
            }
        }
        let (status, body) = try await NodeClient.post(path, to: options.url, json: request)
        guard status == 200 else { throw NodeClient.failure(status, body, from: options.url) }
        if options.json { return StandardOutput.put(exactly: body) }
        StandardOutput.put("\(new) takes over from \(device) once it reports.")
    }
}
