import ArgumentParser
import Formats
import HTTPClient
import Plant
import Telemetry

/// `starling places`.
struct PlacesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "places", abstract: "Lists, renames and moves places, and sets their calendars.",
        discussion: """
            Devices, limits, work, notes, people and receivers' rules follow their place.

            \(ClientAccess.help)

            Examples:
              starling places
              starling places rename "Dairy/Cellar" Basement
              starling places move "Dairy/Basement" Shop --dry-run
              starling places calendar Shop --open "mon-sat 08:00-20:00"
            """,
        subcommands: [List.self, Rename.self, Move.self, Calendar.self], defaultSubcommand: List.self)

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Lists the places.", discussion: "Example: starling places list")

        @OptionGroup var options: NodeOptions

        func run() async throws {
            let body = try await NodeClient.fetch("/places", from: options.url)
            guard !options.json else { return StandardOutput.put(exactly: body) }
            let rows = try NodeClient.decode([PlaceText].self, body, from: options.url).map {
                [$0.path, "\($0.devices)", $0.id]
            }
            StandardOutput.put(
                rows.isEmpty ? "No device has a place." : FittedTable.text(["PLACE", "DEVICES", "ID"], rows))
        }
    }

    struct Rename: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "rename", abstract: "Gives a place a new name.",
            discussion: "Example: starling places rename \"Dairy/Cellar\" Basement")

        @Argument(help: "The place's path or id.") var place: String
        @Argument(help: "Its new name, or a whole path with /.") var name: String
        @OptionGroup var options: EditOptions

        func run() async throws {
            try await PlacesCommand.patch(place, [name.contains("/") ? "path" : "name": .text(name)], options)
        }
    }

    struct Move: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "move", abstract: "Moves a place into another.",
            discussion: "Example: starling places move \"Dairy/Basement\" Shop")

        @Argument(help: "The place's path or id.") var place: String
        @Argument(help: "The path or id of its new parent, or / for the top.") var parent: String
        @OptionGroup var options: EditOptions

        func run() async throws {
            try await PlacesCommand.patch(place, ["parent": parent == "/" ? .null : .text(parent)], options)
        }
    }

    struct Calendar: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "calendar", abstract: "Shows or sets a place's opening hours and holidays.",
            discussion: """
                Limits with --hours open or --hours closed follow them, also in the places within.

                Example: starling places calendar Office --file holidays.ics
                """)
        private static let fileBytesMax = 2 << 20

        @Argument(help: "The place's path or id.") var place: String
        @Option(help: .init("Such as \"mon-fri 07:00-18:00\". An empty text removes them.", valueName: "hours"))
        var open: String?
        @Option(
            help: .init(
                "Such as 2027-12-25, or \"2027-08-02..2027-08-13 Summer\". Repeatable; they replace all others. An empty text removes all.",
                valueName: "days"))
        var holiday: [String] = []
        @Option(help: .init("An .ics file, whose whole days are added to the holidays.", valueName: "path"))
        var file: String?
        @OptionGroup var options: EditOptions

        func validate() throws {
            guard file == nil || (open == nil && holiday.isEmpty) else {
                throw ValidationError("--file cannot be combined with --open or --holiday: use two commands")
            }
        }

        func run() async throws {
            let route = try await PlacesCommand.find(place, options).route
            let patch: JSONTree = [
                "open": open.map(JSONTree.text),
                "holidays": holiday.isEmpty ? nil : .array(holiday.filter { !$0.isEmpty }.map(JSONTree.text)),
            ]
            let bytes = try file.map { try SmallFile.read($0, bytesMax: Self.fileBytesMax) } ?? patch.bytes
            try await options.send(.patch, route, body: bytes, as: file == nil ? "application/json" : "text/calendar") {
                let told = try NodeClient.decode(PlaceText.self, $0, from: options.node.url)
                return ["\(told.path): " + (told.open.map { "open \($0)" } ?? "no opening hours of its own")]
                    + (told.holidays ?? []).map { "closed \($0)" } + (told.skipped ?? []).map { "not taken: \($0)" }
            }
        }
    }

    private static func find(_ given: String, _ options: EditOptions) async throws -> PlaceText {
        let all: [PlaceText] = try await NodeClient.list("/places", from: options.node.url)
        guard let place = all.first(where: { $0.id == given || Place($0.path) == Place(given) }) else {
            throw Failure("there is no place '\(given)'; 'starling places' lists all")
        }
        return place
    }

    private static func patch(_ given: String, _ patch: JSONTree, _ options: EditOptions) async throws {
        let place = try await find(given, options)
        try await options.send(.patch, place.route, body: patch.bytes) {
            ["place \(place.path) → \(try NodeClient.decode(PlaceText.self, $0, from: options.node.url).path)"]
        }
    }
}

/// A row of `GET /places`.
struct PlaceText: Decodable {
    let id: String
    let path: String
    let devices: Int
    let former_paths: [String]?
    let open: String?
    let holidays: [String]?
    let skipped: [String]?

    var route: String { "/places/\(ModelsRequest.encoded(id))" }

    /// Where former paths lead. A node of 0.3 knows none.
    static func tree(at url: String) async throws -> PlaceTree {
        let (status, body) = try await NodeClient.ask(.get, "/places", of: url, seconds: NodeClient.listSecondsMax)
        if try await NodeClient.lacks("/places", answering: status, body, at: url) { return PlaceTree(forwards: [:]) }
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        let places = try NodeClient.decode([PlaceText].self, body, from: url)
        let forwards = places.flatMap { place in (place.former_paths ?? []).map { (Place($0), place.path) } }
        return PlaceTree(forwards: Dictionary(forwards) { $1 })
    }
}
