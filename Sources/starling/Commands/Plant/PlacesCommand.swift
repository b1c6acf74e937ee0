import ArgumentParser
import Formats
import HTTPClient
import Plant
import Telemetry

/// `starling places`.
struct PlacesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "places", abstract: "Lists, renames and moves places.",
        discussion: """
            Devices, limits, work, notes, people and receivers' rules follow their place.

            \(ClientAccess.help)

            Examples:
              starling places
              starling places rename "Dairy/Cellar" Basement
              starling places move "Dairy/Basement" Shop --dry-run
            """,
        subcommands: [List.self, Rename.self, Move.self], defaultSubcommand: List.self)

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

    private static func patch(_ given: String, _ patch: JSONTree, _ options: EditOptions) async throws {
        let all: [PlaceText] = try await NodeClient.list("/places", from: options.node.url)
        guard let place = all.first(where: { $0.id == given || Place($0.path) == Place(given) }) else {
            throw Failure("there is no place '\(given)'; 'starling places' lists all")
        }
        try await options.send(.patch, "/places/\(ModelsRequest.encoded(place.id))", json: patch.bytes) {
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
