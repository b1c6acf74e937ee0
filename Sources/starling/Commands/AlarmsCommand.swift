import ArgumentParser
import Foundation
import Ports
import Telemetry

/// `starling alarms`.
struct AlarmsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "alarms",
        abstract: "Lists, acknowledges and shelves alarms.",
        discussion: """
            Alarms are sorted unacknowledged first, then by priority, then oldest first. An unseen alarm is one that \
            ended before anybody acknowledged it. DELIVERY says whether it has reached the receivers. Any node can answer.

            An alarm is given by the number in its message, or by its id. \(DeviceLookup.help) Each verb can also be \
            written as an option, such as --acknowledge ALARM.

            \(ClientAccess.help)

            Examples:
              starling alarms
              starling alarms list --device "Milk tank 3" --state ended
              starling alarms list --place "Hall 1" --search "milk tank"
              starling alarms list --cause silence --json
              starling alarms acknowledge 5c1e09ab --note "on my way"
              starling alarms shelve 5c1e09ab --for 1h30m --note "new bearing"
              starling alarms accept press-7:temperature:1795359845000000
              starling alarms load                           check for alarm overload
            """)

    enum Verb: String, CaseIterable, ExpressibleByArgument {
        case list, acknowledge, unacknowledge, shelve, unshelve, accept, reopen, load
    }

    @Argument(help: "What to do; list if it is left out.")
    var verb: Verb?

    @Argument(help: "The alarm's number or id.")
    var alarm: String?

    @Option(help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @Option(help: .init("List only this device's alarms.", valueName: "device"))
    var device: String?

    @Option(
        help: .init(
            "List only this state: open, acknowledged, shelved, unseen, ended or all. (default: the first four)",
            valueName: "state"))
    var state: String?

    @Option(help: .init("List only this cause: unusual, limit, silence, fleet or system.", valueName: "cause"))
    var cause: String?

    @Flag(help: "List the accepted alarms that can still be reopened.")
    var accepted = false

    @OptionGroup var filter: NameOptions

    @Option(help: .init("Mark this alarm as seen, which stops its reminders.", valueName: "alarm"))
    var acknowledge: String?

    @Option(help: .init("Undo --acknowledge.", valueName: "alarm"))
    var unacknowledge: String?

    @Option(help: .init("Shelve this alarm, and new alarms on its device, for a while.", valueName: "alarm"))
    var shelve: String?

    @Option(help: .init("End the shelving on this alarm's device.", valueName: "alarm"))
    var unshelve: String?

    @Option(help: .init("Accept this alarm's condition as the new normal.", valueName: "alarm"))
    var accept: String?

    @Option(help: .init("Undo --accept, within 30 days.", valueName: "alarm"))
    var reopen: String?

    @Option(
        help: .init("Reset this device's baseline after it was replaced, repaired or moved.", valueName: "device"))
    var relearn: String?

    @Option(
        name: .customLong("for"),
        help: .init("How long to shelve, such as 1h30m; at most 7d. (default: 8h)", valueName: "duration"))
    var length: String?

    @Option(help: .init("When the shelving ends, such as 2026-11-23T06:00:00+01:00.", valueName: "time"))
    var until: String?

    @Option(help: .init("Your name, recorded beside the name of the key.", valueName: "name"))
    var by: String?

    @Option(help: .init("A note to record with the action.", valueName: "text"))
    var note: String?

    @Flag(help: "Show last week's alarm counts and whether one operator can handle them.")
    var load = false

    @Flag(help: "Print the node's response as JSON.")
    var json = false

    /// The requested action and the ID of its alarm.
    private var act: (name: String, id: String)? {
        if let acknowledge { return ("acknowledge", acknowledge) }
        if let unacknowledge { return ("unacknowledge", unacknowledge) }
        if let shelve { return ("shelve", shelve) }
        if let unshelve { return ("unshelve", unshelve) }
        if let accept { return ("accept", accept) }
        if let reopen { return ("reopen", reopen) }
        return nil
    }

    private var actionsCount: Int {
        [acknowledge, unacknowledge, shelve, unshelve, accept, reopen, relearn].compactMap(\.self).count
            + (load ? 1 : 0)
    }

    /// Sets the option that the verb stands for.
    private mutating func take(_ verb: Verb) throws {
        guard actionsCount == 0 else { throw ValidationError("'\(verb)' cannot be combined with another action") }
        guard (alarm == nil) == (verb == .list || verb == .load) else {
            throw ValidationError(
                alarm == nil
                    ? "'\(verb)' needs an alarm's number or id, as 'starling alarms' shows it"
                    : "'\(verb)' takes no alarm; to list those of one device, pass --device")
        }
        switch verb {
        case .list: break
        case .acknowledge: acknowledge = alarm
        case .unacknowledge: unacknowledge = alarm
        case .shelve: shelve = alarm
        case .unshelve: unshelve = alarm
        case .accept: accept = alarm
        case .reopen: reopen = alarm
        case .load: load = true
        }
    }

    mutating func validate() throws {
        if let verb { try take(verb) }
        let count = actionsCount
        guard count <= 1 else {
            throw ValidationError(
                "pass only one of --acknowledge, --unacknowledge, --shelve, --unshelve, --accept, "
                    + "--reopen, --relearn and --load")
        }
        guard count == 0 || (device == nil && state == nil && cause == nil && !accepted) else {
            throw ValidationError("--device, --state, --accepted and --cause apply only when listing alarms")
        }
        guard count == 0 || filter.isEmpty else {
            throw ValidationError("--place, --label and --search apply only when listing alarms")
        }
        guard length == nil || shelve != nil else { throw ValidationError("--for needs 'shelve'") }
        guard until == nil || (shelve != nil && length == nil) else {
            throw ValidationError("--until needs 'shelve', and cannot be combined with --for")
        }
        guard by == nil || act != nil || relearn != nil else {
            throw ValidationError("--by needs an action, such as 'acknowledge'")
        }
        guard note == nil || act != nil else {
            throw ValidationError(
                "--note needs 'acknowledge', 'unacknowledge', 'shelve', 'unshelve', 'accept' or 'reopen'")
        }
        if let length {
            guard let length = NodeDuration.microseconds(length), length <= AlarmAct.shelvedMax else {
                throw ValidationError("--for: expected a duration such as 30m or 1h30m, at most 7d")
            }
        }
        if let act, AlertID(address: act.id) == nil {
            throw ValidationError("--\(act.name): expected a number or an id as 'starling alarms' shows it")
        }
    }

    func run() async throws {
        if load { return try await showLoad() }
        if let relearn { return try await DevicesCommand.Relearn.run(relearn, by: by, at: url, isQuiet: json) }
        if let act { return try await perform(act.name, on: act.id) }
        var (id, unknown) = (device, Failure?.none)
        if let device {
            switch try await DeviceLookup.find(device, at: url) {
            case .device(let found): id = found
            case .unknown(let similar): unknown = Failure(DeviceLookup.unknown(device, similar: similar))
            }
        }
        if let unknown, id.flatMap({ DeviceID($0) }) == nil { throw unknown }
        let query = NodeClient.query(
            [
                ("device_id", id), ("state", state), ("cause", cause), ("accepted", accepted ? "true" : nil),
            ] + filter.query)
        let (status, body) = try await NodeClient.get("/alarms\(query)", from: url)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        // An id may have alarms without being a device: system alarms have *.
        if body.elementsEqual("[]".utf8) {
            if let unknown { throw unknown }
            // A name that was given to a misspelt id never has an alarm.
            if let id { _ = try await DeviceText.body(of: id, at: url) }
            try await checkFilter()
        }
        if json { return StandardOutput.put(exactly: body) }
        let alarms = try NodeClient.decode([AlarmText].self, body, from: url)
        StandardOutput.put(alarms.isEmpty ? "No alarm." : AlarmText.table(alarms))
    }

    /// A misspelt place must not look like a quiet one. A script still gets its empty list.
    private func checkFilter() async throws {
        guard !filter.isEmpty else { return }
        let query = NodeClient.query([("state", "all"), ("limit", "1")] + filter.query)
        guard try await NodeClient.fetch("/devices\(query)", from: url).elementsEqual("[]".utf8) else { return }
        let trouble = "no device matches that place, label or search; 'starling devices' lists them"
        guard json else { throw Failure(trouble) }
        StandardError.put("Warning: \(trouble).")
    }

    private func perform(_ name: String, on alarm: String) async throws {
        let id = try await AlarmNumber(alarm)?.id(at: url) ?? alarm
        let json = JSONWriter.object { json in
            json.member("note", note)
            json.member("for", length.map(NodeDuration.text))
            json.member("until", until)
            json.member("by", by)
        }
        let address = AlertID(address: id)?.address ?? id
        let (status, body) = try await NodeClient.post("/alarms/\(address)/\(name)", to: url, json: json)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        if self.json { return StandardOutput.put(exactly: body) }
        StandardOutput.put(AlarmText.table([try NodeClient.decode(AlarmText.self, body, from: url)]))
        if name == "accept" {
            StandardOutput.put("This is normal from now on. The alarm ends with the device's next reading.")
        }
    }

    private func showLoad() async throws {
        let (status, body) = try await NodeClient.get("/alarms/load", from: url)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        if json { return StandardOutput.put(exactly: body) }
        StandardOutput.put(try NodeClient.decode(AlarmLoadText.self, body, from: url).text)
    }
}
