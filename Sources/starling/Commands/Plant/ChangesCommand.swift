import ArgumentParser
import Formats
import HTTPClient
import Plant
import Ports
import Telemetry

/// `starling changes`.
struct ChangesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "changes", abstract: "Lists who has changed which setting, and undoes a change.",
        discussion: """
            \(ClientAccess.help)

            Examples:
              starling changes --place Dairy
              starling changes --device "Milk tank 3"
              starling changes undo 1841869291520000417 --dry-run
            """,
        subcommands: [List.self, Undo.self], defaultSubcommand: List.self)

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Lists the changes, newest first.",
            discussion: "Example: starling changes list --place Dairy")

        @Option(help: "Only what concerns this device, by its id or name.") var device: String?
        @Option(help: "Only what concerns this place.") var place: String?
        @Option(help: "The most changes to list.") var limit = 20
        @Option(help: .init("Only changes older than this one.", valueName: "id")) var before: String?
        @OptionGroup var options: NodeOptions

        func run() async throws {
            var id: String?
            if let device { id = try await DeviceLookup.id(ofPossiblyNew: device, at: options.url) }
            let query = NodeClient.query([
                ("device_id", id), ("place", place), ("limit", "\(limit)"), ("before", before),
            ])
            let body = try await NodeClient.fetch("/changes" + query, from: options.url)
            guard !options.json else { return StandardOutput.put(exactly: body) }
            guard case .array(let changes)? = JSONTree(parsing: body[...]) else {
                throw Failure("the response from \(options.url) is not from a Starling node; check --url")
            }
            if changes.isEmpty { StandardOutput.put("No changes were found.") }
            for change in changes {
                let head =
                    ["id", "at", "by"].map { change[$0]?.text } + [change["undoes"]?.text.map { "undoes \($0)" }]
                StandardOutput.put("\(head.compactMap(\.self).joined(separator: "  "))")
                for line in ChangesCommand.lines(of: change) { StandardOutput.put("  \(line)") }
            }
        }
    }

    struct Undo: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "undo", abstract: "Puts back what a change has replaced.",
            discussion: "Example: starling changes undo 1841869291520000417")

        @Argument(help: "The id that 'starling changes' shows.") var id: Int64
        @OptionGroup var options: EditOptions

        func run() async throws {
            try await options.send(.post, "/changes/\(id)/undo", body: Array("{}".utf8)) {
                ChangesCommand.lines(of: JSONTree(parsing: $0[...]) ?? .null)
            }
        }
    }

    private static func lines(of change: JSONTree) -> [String] {
        if let moved = change["moved"] { return ["place " + difference(moved["from"], moved["to"])] }
        var lines = (change["edits"]?.elements ?? []).map { edit in
            let title = FactKey(edit: edit).title
            return "\(title): \(edit["old"] == edit["new"] ? "set again" : difference(edit["old"], edit["new"]))"
        }
        if case .number(let number)? = change["edits_total"], let total = Int(exactly: number), total > lines.count {
            lines.append("and \(total - lines.count) more")
        }
        return [change["reason"]?.text].compactMap(\.self) + lines
    }

    private static func difference(_ old: JSONTree?, _ new: JSONTree?) -> String {
        guard let old, let new, !old.members.isEmpty, !new.members.isEmpty else {
            return "\(words(old)) → \(words(new))"
        }
        return Set((old.members + new.members).map(\.key)).sorted().filter { old[$0] != new[$0] }
            .map { "\($0) \(words(old[$0])) → \(words(new[$0]))" }.joined(separator: ", ")
    }

    private static func words(_ value: JSONTree?) -> String {
        guard let value, value != .null else { return "none" }
        guard !value.members.isEmpty else { return value.elements.map(JSONLayout.line).joined(separator: " and ") }
        return value.members.filter { $0.value != .null && $0.key != "id" }.map { "\($0.key) \(words($0.value))" }
            .joined(separator: ", ")
    }
}

extension FactKey {
    /// The setting that an edit in a node's answer names.
    init(edit: JSONTree) {
        let texts = ["kind", "subject", "type", "field"].map { edit[$0]?.text ?? "" }
        self.init(texts[0], texts[1], metric: texts[2], field: texts[3])
    }
}
