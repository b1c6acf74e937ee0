import ArgumentParser
import Foundation
import HTTPClient
import Telemetry

/// `starling devices`.
struct DevicesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "devices",
        abstract: "Lists devices, names or replaces one, or resets its baseline.",
        discussion: """
            \(DeviceLookup.help)

            \(ClientAccess.help)

            Examples:
              starling devices
              starling devices list --place "Hall 1"
              starling devices show "Milk tank 3"
              starling devices set t-0417 --name "Milk tank 3" --place "Hall 1"
              starling devices relearn "Milk tank 3"
            """,
        subcommands: [List.self, Show.self, Change.self, ReplaceCommand.self, Relearn.self],
        defaultSubcommand: List.self)

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Lists the devices that have reported.",
            discussion: "Example: starling devices list --state all --search tank")

        @Option(
            help: .init(
                "List only this state: active, hidden, retired or all. (default: not retired)", valueName: "state"))
        var state: String?

        @OptionGroup var filter: NameOptions
        @OptionGroup var options: NodeOptions

        func run() async throws {
            let query = NodeClient.query([("state", state)] + filter.query)
            let body = try await NodeClient.fetch("/devices\(query)", from: options.url)
            if options.json { return StandardOutput.put(exactly: body) }
            let rows = try NodeClient.decode([DeviceText].self, body, from: options.url)
            guard !rows.isEmpty else {
                return StandardOutput.put(query.isEmpty ? "No device has reported yet." : "No device matches.")
            }
            StandardOutput.put(DeviceText.table(rows))
        }
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Shows one device.",
            discussion: "Example: starling devices show \"Milk tank 3\"")

        @Argument(help: "The device's id or name.") var device: String
        @OptionGroup var options: NodeOptions

        func run() async throws {
            let id = try await DeviceLookup.id(of: device, at: options.url)
            let body = try await DeviceText.body(of: id, at: options.url)
            if options.json { return StandardOutput.put(exactly: body) }
            StandardOutput.put(DeviceText.table([try NodeClient.decode(DeviceText.self, body, from: options.url)]))
        }
    }

    struct Change: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "set", abstract: "Sets the name or the place of a device. An empty text removes it.",
            discussion: "Example: starling devices set t-0417 --name \"Milk tank 3\" --place \"Hall 1\"")

        @Argument(help: "The device's id or name.") var device: String
        @Option(help: "The new name.") var name: String?
        @Option(help: "The new place; / separates its levels.") var place: String?
        @OptionGroup var options: NodeOptions

        func validate() throws {
            guard name != nil || place != nil else { throw ValidationError("pass --name or --place") }
        }

        func run() async throws {
            let url = options.url
            let id = try await DeviceLookup.id(ofPossiblyNew: device, at: url)
            let patch = JSONWriter.object { json in
                json.member("name", name)
                json.member("place", place)
            }
            let (status, body) = try await NodeClient.ask(.patch, DeviceLookup.path(of: id), of: url, json: patch)
            guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
            if options.json { return StandardOutput.put(exactly: body) }
            StandardOutput.put("Set: \(try NodeClient.decode(DeviceLookup.Named.self, body, from: url).text)")
        }
    }

    struct Relearn: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "relearn", abstract: "Resets a device's baseline after it was replaced, repaired or moved.",
            discussion: "Example: starling devices relearn \"Milk tank 3\" --by Anna")

        @Argument(help: "The device's id or name.") var device: String
        @Option(help: .init("Your name, recorded beside the name of the key.", valueName: "name")) var by: String?
        @OptionGroup var options: NodeOptions

        func run() async throws { try await Self.run(device, by: by, at: options.url, isQuiet: options.json) }

        static func run(_ device: String, by: String?, at url: String, isQuiet: Bool) async throws {
            let path = DeviceLookup.path(of: try await DeviceLookup.id(of: device, at: url), "/relearn")
            let author = by.map { name in JSONWriter.object { $0.member("by", name) } }
            let (status, body) = try await NodeClient.post(path, to: url, json: author)
            guard status == 204 else { throw NodeClient.failure(status, body, from: url) }
            if !isQuiet { StandardOutput.put("The baseline of \(device) was reset.") }
        }
    }
}

/// The node's URL and the output format.
struct NodeOptions: ParsableArguments {
    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Flag(help: "Print the node's response as JSON.")
    var json = false
}

/// A row of `GET /devices`, formatted for the terminal.
struct DeviceText: Decodable {
    struct OfMetric: Decodable {
        let type: String
        let name: String?
    }

    let device_id: String
    let name: String?
    let place: String?
    let state: String
    let last_heard: String
    let readings: UInt64
    let types: [String]
    let metrics: [OfMetric]?

    /// - Parameter id: Of a device that has reported or has a name.
    static func body(of id: String, at url: String) async throws -> [UInt8] {
        let (status, body) = try await NodeClient.get(DeviceLookup.path(of: id), from: url)
        if status == 404 { throw Failure("\(id) has a name, but no reading of it is stored; check that id") }
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        return body
    }

    static func table(_ devices: [DeviceText]) -> ShownText {
        FittedTable.text(
            ["DEVICE", "NAME", "PLACE", "STATE", "LAST HEARD", "READINGS", "TYPES"],
            devices.map { device in
                [
                    device.device_id, device.name ?? "", device.place ?? "", device.state, device.last_heard,
                    "\(device.readings)", device.types.joined(separator: ", "),
                ]
            })
    }

    /// The type of the metric that has this type or name.
    func type(called text: String) throws -> String {
        if types.contains(where: { $0.utf8.elementsEqual(text.utf8) }) { return text }
        let found = (metrics ?? []).filter { $0.name.map(DeviceLookup.folded) == DeviceLookup.folded(text) }
        if found.count == 1 { return found[0].type }
        let trouble = found.isEmpty ? "no metric '\(text)'" : "\(found.count) metrics called '\(text)'"
        let choices = found.isEmpty ? types : found.map(\.type)
        throw Failure("\(name ?? device_id) has \(trouble); give one of \(choices.joined(separator: ", "))")
    }
}
