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

            \(ClientAccess.help)

            Examples:
              starling alarms
              starling alarms --device press-7 --state ended
              starling alarms --place "Hall 1" --search "milk tank"
              starling alarms --cause silence --json
              starling alarms --acknowledge press-7:temperature:1795359845000000 \\
                --note "on my way"
              starling alarms --shelve press-7:temperature:1795359845000000 \\
                --for 8h --note "new bearing"
              starling alarms --accept press-7:temperature:1795359845000000
              starling alarms --relearn press-7              its sensor was replaced
              starling alarms --load                         check for alarm overload
            """)

    @Option(help: "URL of a node.")
    var url = NodeClient.defaultURL

    @Option(help: .init("List only this device's alarms.", valueName: "id"))
    var device: String?

    @Option(
        help: .init(
            "List only this state: open, acknowledged, shelved, unseen, ended or all. (default: all that have "
                + "not ended)",
            valueName: "state"))
    var state: String?

    @Option(help: .init("List only this cause: unusual, limit, silence or fleet.", valueName: "cause"))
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
        help: .init("How long to shelve, such as 30m; at most 7d. (default: 8h)", valueName: "duration"))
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

    func validate() throws {
        let count =
            [acknowledge, unacknowledge, shelve, unshelve, accept, reopen, relearn].compactMap(\.self).count
            + (load ? 1 : 0)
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
        guard length == nil || shelve != nil else { throw ValidationError("--for needs --shelve") }
        guard until == nil || (shelve != nil && length == nil) else {
            throw ValidationError("--until needs --shelve, and cannot be combined with --for")
        }
        guard by == nil || act != nil || relearn != nil else {
            throw ValidationError("--by needs an action, such as --acknowledge")
        }
        guard note == nil || act != nil else {
            throw ValidationError(
                "--note needs --acknowledge, --unacknowledge, --shelve, --unshelve, --accept or --reopen")
        }
        if let length {
            guard let length = Mute.length(length), length <= AlarmAct.shelvedMax else {
                throw ValidationError("--for: expected a duration such as 30m or 8h, at most 7d")
            }
        }
        if let act, AlertID(address: act.id) == nil {
            throw ValidationError("--\(act.name): expected an id as 'starling alarms' shows it")
        }
    }

    func run() async throws {
        if load { return try await showLoad() }
        if let relearn { return try await forget(relearn) }
        if let act { return try await perform(act.name, on: act.id) }
        let query = NodeClient.query(
            [
                ("device_id", device), ("state", state), ("cause", cause), ("accepted", accepted ? "true" : nil),
            ] + filter.query)
        let (status, body) = try await NodeClient.get("/alarms\(query)", from: url)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        if json { return StandardOutput.put(exactly: body) }
        let alarms = try NodeClient.decode([AlarmText].self, body, from: url)
        StandardOutput.put(alarms.isEmpty ? "No alarm." : AlarmText.table(alarms))
    }

    private func perform(_ name: String, on id: String) async throws {
        let json = JSONWriter.object { json in
            json.member("note", note)
            json.member("for", length)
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

    private func forget(_ device: String) async throws {
        let query = NodeClient.query([("device_id", device)])
        let author = by.map { name in JSONWriter.object { $0.member("by", name) } }
        let (status, body) = try await NodeClient.post("/devices/-/relearn\(query)", to: url, json: author)
        guard status == 204 else { throw NodeClient.failure(status, body, from: url) }
        if !json { StandardOutput.put("The baseline of \(device) was reset.") }
    }

    private func showLoad() async throws {
        let (status, body) = try await NodeClient.get("/alarms/load", from: url)
        guard status == 200 else { throw NodeClient.failure(status, body, from: url) }
        if json { return StandardOutput.put(exactly: body) }
        StandardOutput.put(try NodeClient.decode(AlarmLoadText.self, body, from: url).text)
    }
}

/// The response of `GET /alarms/load`, formatted for the terminal.
struct AlarmLoadText: Decodable {
    struct Source: Decodable {
        let device_id: String
        let type: String
        let alarms: Int
        let times: Int
    }

    let daily: Double
    let worst_10_minutes: Int
    let high: Int
    let medium: Int
    let low: Int
    let open_for_a_day: Int
    let bearable: Bool
    let noisiest: [Source]

    var text: ShownText {
        let rows = [
            ["alarms a day", "\((daily * 10).rounded() / 10)"], ["most in 10 minutes", "\(worst_10_minutes)"],
            ["high, medium, low", "\(high), \(medium), \(low)"], ["open for more than a day", "\(open_for_a_day)"],
            ["one person can bear it", bearable ? "yes" : "no"],
        ]
        let noisy = noisiest.map { [$0.device_id, $0.type, "\($0.alarms)", "\($0.times)"] }
        let header = ["DEVICE", "TYPE", "ALARMS", "TIMES"]
        let list: ShownText = noisy.isEmpty ? "" : "\n\n\(TextTable.text(header, noisy))"
        return "\(TextTable.text(rows: rows))\(list)"
    }
}
