import ArgumentParser
import Formats
import Foundation
import HTTPClient
import HTTPServer
import Telemetry

/// `starling names`.
struct NamesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "names",
        abstract: "Lists, exports and imports the names, places and units of devices.",
        discussion: """
            A file has the column device_id, and any of name, place, labels, type, type_name and unit. An empty cell \
            changes nothing, and - removes. If a line has an error, nothing changes.

            \(ClientAccess.help)

            Examples:
              starling names export > names.csv              all devices, to fill in
              starling names import names.csv --dry-run      check the file
              starling names import names.csv
              starling names list --place "Hall 1"           the names of one place
              starling names list --device "Milk tank 3"
            """)

    /// A sheet may cover the whole fleet, which takes longer than other requests.
    private static let secondsMax = NodeClient.listSecondsMax

    @Argument(help: "What to do: list, export or import. A file alone is imported.")
    var verb: String?

    @Argument(help: "A CSV file to import.")
    var file: String?

    @Option(help: .init("List only the device with this id or name.", valueName: "device"))
    var device: String?

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(help: "Print all known devices and metrics as CSV.")
    var export = false

    @Flag(help: "Check the file and change nothing.")
    var dryRun = false

    @OptionGroup var filter: NameOptions

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    mutating func validate() throws {
        switch (verb, file) {
        case (nil, _), ("list", nil), ("import", _?): break
        case ("export", _): export = true
        case ("import", nil): throw ValidationError("'import' needs a file")
        case (_, nil): file = verb
        default: throw ValidationError("expected list, export, or import and one file")
        }
        guard device == nil || (file == nil && !export) else {
            throw ValidationError("--device applies only when listing; to export some devices, pass --search")
        }
        guard file == nil || !export else {
            throw ValidationError("--export prints to standard output: use 'starling names export > FILE'")
        }
        guard file == nil || filter.isEmpty else {
            throw ValidationError("--place, --label and --search apply only when listing or exporting")
        }
        guard file != nil || !dryRun else { throw ValidationError("--dry-run needs a file") }
        guard !export || !json else { throw ValidationError("pass only one of --export and --json") }
    }

    func run() async throws {
        if let file { return try await send(file) }
        let query = NodeClient.query(filter.query + [("format", export ? "csv" : nil)])
        var body = try await NodeClient.fetch("/names\(query)", from: url)
        if let device {
            let id = try await DeviceLookup.id(of: device, at: url)
            let own = JSONTree(parsing: body[...])?.elements.filter {
                $0["device_id"]?.text?.utf8.elementsEqual(id.utf8) == true
            }
            body = own.map { JSONTree.array($0).bytes } ?? body
        }
        // The sheet ends in a line feed, which `put` adds again.
        if export || json { return StandardOutput.put(exactly: export ? body.dropLast() : body) }
        let rows = try NodeClient.decode([NamesText].self, body, from: url).map(\.cells)
        guard !rows.isEmpty else {
            return StandardOutput.put("No names found. 'starling names export' prints a sheet to fill in.")
        }
        StandardOutput.put(FittedTable.text(["DEVICE", "NAME", "PLACE", "LABELS", "METRICS"], rows))
    }

    private func send(_ file: String) async throws {
        let bytes = try SmallFile.read(file, bytesMax: HTTPLimits.bodyBytesMax)
        let (status, body) = try await NodeClient.ask(
            .post, "/names?dry_run=\(dryRun)", of: url, body: ("text/csv", bytes), seconds: Self.secondsMax)
        guard status == 200 else {
            guard var errors = try? JSONDecoder().decode(SheetErrors.self, from: Data(body)) else {
                throw NodeClient.failure(status, body, from: url)
            }
            errors.file = file
            throw errors
        }
        if json { return StandardOutput.put(exactly: body) }
        for line in try NodeClient.decode(SheetResult.self, body, from: url).lines(isDryRun: dryRun) {
            StandardOutput.put("\(line)")
        }
    }
}

/// The options that select devices by their names.
struct NameOptions: ParsableArguments {
    @Option(help: .init("Only devices in this place or below it.", valueName: "place"))
    var place: String?

    @Option(help: .init("Only devices with this label.", valueName: "key=value"))
    var label: String?

    @Option(help: .init("Only what has all these words in its id, name, place, labels or metric.", valueName: "words"))
    var search: String?

    var query: [(name: String, value: String?)] { [("place", place), ("label", label), ("q", search)] }
    var isEmpty: Bool { query.allSatisfy { $0.value == nil } }
}

/// A row of `GET /names`, formatted for the terminal.
private struct NamesText: Decodable {
    struct OfMetric: Decodable {
        let type: String
        let name: String?
        let unit: String?
    }

    let device_id: String
    let name: String?
    let place: String?
    let labels: [String: String]?
    let metrics: [OfMetric]

    var cells: [String] {
        let labels = (labels ?? [:]).map { "\($0.key)=\($0.value)" }.sorted()
        let metrics = metrics.map { ($0.name ?? $0.type) + ($0.unit.map { " (\($0))" } ?? "") }
        return [device_id, name ?? "", place ?? "", labels.joined(separator: "; "), metrics.joined(separator: ", ")]
    }
}

private struct SheetResult: Decodable {
    private static let listedMax = 20

    let devices: Int
    let metrics: Int
    let unknown: [String]
    let ignored_columns: [String]

    func lines(isDryRun: Bool) -> [String] {
        let counts = "\(devices) device\(devices == 1 ? "" : "s") and \(metrics) metric\(metrics == 1 ? "" : "s")"
        var lines = [isDryRun ? "The file would name \(counts). Nothing was changed." : "Named \(counts)."]
        for (title, all) in [("Never reported, so check the spelling", unknown), ("Ignored columns", ignored_columns)]
        where !all.isEmpty {
            let more = all.count > Self.listedMax ? " and \(all.count - Self.listedMax) more" : ""
            lines.append("\(title): \(all.prefix(Self.listedMax).joined(separator: ", "))\(more)")
        }
        return lines
    }
}

/// A refused file, with one line for each error.
private struct SheetErrors: Error, Decodable, CustomStringConvertible {
    struct Item: Decodable {
        let line: Int
        let field: String
        let reason: String
    }

    let detail: String
    let errors: [Item]
    var file: String?

    var description: String {
        let lines = errors.map { "\(file ?? ""):\($0.line): \($0.field): \($0.reason)" }
        return ([detail] + lines).map { ShownText.harmless($0) }.joined(separator: "\n")
    }
}
