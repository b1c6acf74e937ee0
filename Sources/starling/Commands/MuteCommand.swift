import ArgumentParser
import Foundation
import Ports
import Telemetry

/// `starling mute`.
struct MuteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mute",
        abstract: "Holds back messages, as 'mutes' does, with options in place of verbs.",
        discussion: """
            Readings of muted devices and types are still scored, stored and shown. An alarm that is still active when \
            the mute ends is sent then. Any node can answer.

            \(ClientAccess.help)

            Examples:
              starling mute --device press-7 --for 1h --reason maintenance
              starling mute --type humidity                  until it is lifted
              starling mute --all --for 15m
              starling mute --list
              starling mute --device press-7 --lift
            """)

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Option(help: .init("Mute only this device, by its id or name.", valueName: "device"))
    var device: String?

    @Option(help: .init("Mute only this reading type, or this family.", valueName: "type"))
    var type: String?

    @Flag(help: "Mute all devices and types.")
    var all = false

    @Option(
        name: .customLong("for"),
        help: .init("How long to mute, such as 90s, 15m, 1h30m or 7d. (default: until lifted)", valueName: "duration"))
    var length: String?

    @Option(help: .init("The reason, shown by --list.", valueName: "text"))
    var reason: String?

    @Flag(help: "Lift the mute of exactly this device and type.")
    var lift = false

    @Flag(help: "List the active mutes.")
    var list = false

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    func validate() throws {
        if list {
            guard device == nil, type == nil, !all, length == nil, reason == nil, !lift else {
                throw ValidationError("--list can be combined only with --url and --json")
            }
            return
        }
        guard all != (device != nil || type != nil) else {
            throw ValidationError("pass --device and/or --type, or --all, or --list")
        }
        try MuteRequests.check(length: length)
        guard !lift || (length == nil && reason == nil) else {
            throw ValidationError("--lift cannot be combined with --for or --reason")
        }
    }

    func run() async throws {
        let requests = MuteRequests(url: url, json: json)
        if list { return try await requests.list() }
        if lift { return try await requests.lift(device: device, type: type) }
        try await requests.add(device: device, type: type, length: length, reason: reason)
    }
}

/// What `starling mute` and `starling mutes` ask of a node.
struct MuteRequests {
    let url: String
    let json: Bool

    static func check(length: String?) throws {
        if let length, NodeDuration.microseconds(length) == nil {
            throw ValidationError("--for: expected a duration such as 90s, 15m, 1h30m or 7d")
        }
    }

    func add(device: String?, type: String?, length: String?, reason: String?) async throws {
        var id: String?
        if let device { id = try await DeviceLookup.id(ofPossiblyNew: device, at: url) }
        let body = JSONWriter.object { json in
            json.member("device_id", id)
            json.member("type", type)
            json.member("for", length.map(NodeDuration.text))
            json.member("reason", reason)
        }
        let answer = try await NodeClient.post("/mute", to: url, json: body)
        try check(answer.status, answer.body, expected: 200)
        if [id, type].contains(where: { $0?.contains("*") == true }) {
            StandardError.put(
                "Warning: a mute takes no patterns, so this * stands for itself. Mute each name by itself.")
        }
        if json { return StandardOutput.put(exactly: answer.body) }
        StandardOutput.put("Muted: \(try NodeClient.decode(MuteText.self, answer.body, from: url).text)")
    }

    func list() async throws {
        let (status, body) = try await NodeClient.get("/mutes", from: url)
        try check(status, body, expected: 200)
        if json { return StandardOutput.put(exactly: body) }
        let mutes = try NodeClient.decode([MuteText].self, body, from: url)
        StandardOutput.put(mutes.isEmpty ? "Nothing is muted." : mutes.map(\.text).joined(separator: "\n"))
    }

    /// The text is tried as an id first, because a mute may be that of a device that never reported.
    func lift(device: String?, type: String?) async throws {
        func delete(_ id: String?) async throws -> (status: Int, body: [UInt8]) {
            try await NodeClient.delete("/mute" + NodeClient.query([("device_id", id), ("type", type)]), from: url)
        }
        var (status, body) = try await delete(device)
        if status == 404 || status == 400, let device,
            case .device(let id) = try await DeviceLookup.find(device, at: url)
        {
            (status, body) = try await delete(id)
        }
        if status == 404 { throw Failure("no mute matches this device and type; see 'starling mutes list'") }
        try check(status, body, expected: 204)
        if !json { StandardOutput.put("Lifted.") }
    }

    private func check(_ status: Int, _ body: [UInt8], expected: Int) throws {
        guard status != expected else { return }
        throw NodeClient.failure(status, body, from: url)
    }
}

/// One mute, formatted for the terminal.
struct MuteText: Decodable {
    let device_id: String?
    let type: String?
    let until: String?
    let reason: String

    var text: ShownText {
        let what: [ShownText] = [device_id.map { "device \($0)" }, type.map { "type \($0)" }].compactMap(\.self)
        let end: ShownText = until.map { "until \($0)" } ?? "until it is lifted"
        let why: ShownText = reason.isEmpty ? "" : " (\(reason))"
        return "\(what.isEmpty ? "everything" : what.joined(separator: ", ")) \(end)\(why)"
    }
}
