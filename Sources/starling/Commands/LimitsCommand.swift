import ArgumentParser
import Formats
import Foundation
import Ports
import Telemetry

/// `starling limits`.
struct LimitsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "limits",
        abstract: "Lists, sets and removes fixed alarm limits.",
        discussion: """
            A value that stays outside a limit for the time given with --for raises an alarm, which lasts until the \
            value is back inside by the hysteresis. So does a series with a limit that stops reporting. Limits need no \
            learning period. By default, only alarms of high priority are repeated until somebody has seen them. The \
            command warns of a limit that covers no series. Any node can answer. The verbs can also be written as --set \
            NAME and --remove NAME.

            \(ClientAccess.help)

            Examples:
              starling limits
              starling limits set cold-room --type temperature --devices "fridge-*" \\
                --high 8 --for 10m --priority high
              starling limits set leak --type leak --high 0.5 --for 0s \\
                --priority high
              starling limits set warm --type "temp*" --place Cellar --high 12
              starling limits set milk --type temperature --device "Milk tank 3" \\
                --high 6 --for 1h30m
              starling limits set chiller --type mode --is fault
              starling limits set frozen --type temperature --kind freezer \\
                --high -15 --while defrost=off --after 20m
              starling limits set office --type temperature --place Office \\
                --low 19 --hours "mon-fri 07:00-18:00"
              starling limits remove cold-room
            """)

    enum Verb: String, CaseIterable, ExpressibleByArgument { case list, set, remove }

    @Argument(help: "What to do; list if it is left out.")
    var verb: Verb?

    @Argument(help: "The limit's name.")
    var name: String?

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Option(help: .init("Create or replace the limit with this name.", valueName: "name"))
    var set: String?

    @Option(help: .init("Remove the limit with this name.", valueName: "name"))
    var remove: String?

    @Option(help: .init("The type of the readings, or its family; * matches any text.", valueName: "type"))
    var type: String?

    @Option(
        name: [.long, .customLong("device")],
        help: .init(
            "A device's id or name, or a pattern of ids; * matches any text, \\* a star. (default: *)",
            valueName: "pattern"))
    var devices: String?

    @Option(help: .init("Apply the limit only to devices in this place or below it.", valueName: "place"))
    var place: String?

    @Option(parsing: .unconditional, help: .init("Lowest allowed value.", valueName: "value"))
    var low: Double?

    @Option(parsing: .unconditional, help: .init("Highest allowed value.", valueName: "value"))
    var high: Double?

    @Option(
        name: .customLong("is"),
        help: .init("A state that raises the alarm, in place of --low and --high. Repeatable.", valueName: "state"))
    var states: [String] = []

    @Option(
        help: .init(
            "How far inside the limit a value must return to end the alarm. (default: 5 % of the device's "
                + "usual range)", valueName: "value"))
    var hysteresis: Double?

    @Option(
        name: .customLong("for"),
        help: .init("How long a value must stay outside the limit. (default: 1m)", valueName: "duration"))
    var length: String?

    @Option(help: .init("Priority of the alarm: low, medium or high. (default: medium)", valueName: "priority"))
    var priority: String?

    @OptionGroup(title: "Where and when the limit applies")
    var clauses: ClauseOptions

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    private func limit(for devices: String?, whileOn other: String? = nil) -> [UInt8] {
        JSONWriter.object { json in
            json.member("type", type)
            json.member("devices", devices)
            json.member("place", place)
            json.member("low", low)
            json.member("high", high)
            if !states.isEmpty { json.member("is", states) }
            json.member("hysteresis", hysteresis)
            json.member("for", length.map(NodeDuration.text))
            json.member("priority", priority)
            clauses.writeMembers(to: &json, whileOn: other)
        }
    }

    /// The devices as a node reads them: a name becomes the pattern that matches only its device.
    private func pattern() async throws -> String? {
        guard let devices, !devices.contains("*") else { return devices }
        let text = GlobPattern(escaped: devices).unescaped
        // An unknown id may be that of a future device, and the node warns that the limit covers no series.
        guard case .device(let id) = try await DeviceLookup.find(text, at: url), id != text else { return devices }
        return id.unicodeScalars.map { $0 == "*" || $0 == "\\" ? "\\\($0)" : "\($0)" }.joined()
    }

    /// Sets the option that the verb stands for.
    private mutating func take(_ verb: Verb) throws {
        guard set == nil, remove == nil else {
            throw ValidationError("'\(verb)' cannot be combined with --set or --remove")
        }
        guard (name == nil) == (verb == .list) else {
            throw ValidationError(name == nil ? "'\(verb)' needs the limit's name" : "'list' takes no name")
        }
        if verb == .set { set = name } else { remove = name }
    }

    mutating func validate() throws {
        if let verb { try take(verb) }
        guard set == nil || remove == nil else { throw ValidationError("--set and --remove cannot be combined") }
        for id in [set, remove].compactMap(\.self) where !AlarmLimit.isID(id) {
            throw ValidationError("a limit's name may contain only letters, digits, dots, hyphens and underscores")
        }
        if set == nil, let flag = JSONTree(parsing: limit(for: devices)[...])?.members.map(\.key).min() {
            throw ValidationError("--\(flag) needs 'starling limits set NAME'")
        }
        guard [low, high, hysteresis].allSatisfy({ $0?.isFinite ?? true }) else {
            throw ValidationError("--low, --high and --hysteresis need numbers such as -18 or 7.5")
        }
        guard set == nil || (type != nil && (low != nil || high != nil || !states.isEmpty)) else {
            throw ValidationError("a limit needs --type, and --low or --high, or --is")
        }
    }

    func run() async throws {
        if let remove {
            let (status, body) = try await NodeClient.delete("/limits/\(remove)", from: url)
            guard status == 204 else { throw NodeClient.failure(status, body, from: url) }
            if !json { StandardOutput.put("Removed.") }
            return
        }
        if let set {
            let limit = limit(for: try await pattern(), whileOn: try await clauses.otherDevice(at: url))
            let (status, body) = try await NodeClient.put("/limits/\(set)", to: url, json: limit)
            guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
            let stored = try NodeClient.decode(LimitText.self, body, from: url)
            if json { StandardOutput.put(exactly: body) } else { StandardOutput.put(LimitText.table([stored])) }
            return stored.warn()
        }
        let (status, body) = try await NodeClient.get("/limits", from: url)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        if json { return StandardOutput.put(exactly: body) }
        let limits = try NodeClient.decode([LimitText].self, body, from: url)
        StandardOutput.put(limits.isEmpty ? "No limit is set." : LimitText.table(limits))
        for limit in limits { limit.warn() }
    }
}

/// One limit, formatted for the terminal.
struct LimitText: Decodable {
    struct Circumstance: Decodable {
        let type: String
    }

    private enum CodingKeys: String, CodingKey {
        case id, type, devices, low, high, `is`, `for`, priority, place, kind, hours, `while`, covers, warning
        case insteadOf = "instead_of"
    }

    let id: String
    let type: String
    let devices: String
    let low: Double?
    let high: Double?
    let `is`: [String]?
    let `for`: String
    let priority: String
    let place: String?
    let kind: String?
    let hours: String?
    let `while`: Circumstance?
    let insteadOf: String?
    let covers: Int?
    let warning: String?

    private var only: String {
        [kind, hours, self.while.map { "while " + $0.type }, insteadOf.map { "instead of " + $0 }].compactMap(\.self)
            .joined(separator: "; ")
    }

    func warn() {
        if let warning { StandardError.put("Warning: \(id): \(warning).") }
    }

    static func table(_ limits: [LimitText]) -> ShownText {
        let header = ["NAME", "TYPE", "DEVICES", "LOW", "HIGH", "FOR", "PRIORITY", "PLACE", "SERIES"]
        let hasClauses = limits.contains { !$0.only.isEmpty }
        return FittedTable.text(
            header + (hasClauses ? ["ONLY"] : []),
            limits.map { limit in
                [
                    limit.id, limit.type, limit.devices, limit.low.map(AlarmLimit.short) ?? "",
                    limit.high.map(AlarmLimit.short) ?? limit.is.map { "is " + $0.joined(separator: "|") } ?? "",
                    limit.for, limit.priority, limit.place ?? "",
                    limit.covers.map(String.init) ?? "",
                ] + (hasClauses ? [limit.only] : [])
            })
    }
}
