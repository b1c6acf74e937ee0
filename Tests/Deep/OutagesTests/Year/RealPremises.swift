import Foundation
import Harness
import Testing

@testable import ProgramKit
@testable import YearKit

/// Stages a year on running nodes, through their API, their commands and a broker.
final class RealPremises: Premises {
    /// Within this time an edit is in force on all nodes, and the sender has noted what is watched.
    private static let promised = Duration.seconds(3)
    private static let patience = Duration.seconds(45)

    let isVirtual = false
    private let flock: RealFlock
    private let phones: AlertReceiver
    private var edits: RealEdits
    private var reporting: Set<Sensor> = []
    private var cueValue: Double?
    private var seen: Set<String> = []
    private var inForce = Deadline(in: .zero)
    private var mishapsCount = 0.0

    init(onPostgres: Bool, former: String? = nil) async throws {
        (phones, flock) = (try await AlertReceiver(), try RealFlock(onPostgres: onPostgres, former: former))
        edits = RealEdits(phones: phones.url)
    }

    private var root: SetupClient { .root(flock.nodes[0]) }

    /// The year judges what is there when the patience ends.
    private func wait(until isSo: () throws -> Bool) rethrows {
        let deadline = Deadline(in: Self.patience)
        while try !isSo(), !deadline.isPast { flock.nodes[0].process.nap(200) }
    }

    private func post(_ sensors: some Collection<Sensor>, at time: Int? = nil, _ value: (Sensor) -> Double) throws {
        let messages = sensors.map { sensor in
            var metric: [String: Any] = ["type": sensor.metric, "value": value(sensor)]
            metric["unit"] = sensor.unit
            var message: [String: Any] = ["device_id": sensor.id, "metrics": [metric]]
            message["timestamp"] = time
            return message
        }
        let body = String(decoding: try JSONSerialization.data(withJSONObject: messages), as: UTF8.self)
        try root.must("POST", time == nil ? "/data" : "/data?history=true", body)
    }

    /// Unlike `/data`, this route gives a probe's words a series of their own.
    private func say(_ word: String, _ sensor: Sensor) throws {
        try root.must("POST", "/ingest/json", #"{"device_id":"\#(sensor.id)","\#(sensor.metric)":"\#(word)"}"#)
    }

    private func report() throws {
        try post(reporting) { $0.value(Sensor.usualCelsius) }
        if let cueValue { try post([.cue]) { _ in cueValue } }
        try flock.settle()
    }

    func perform(_ act: Act, _ manner: Manner) throws -> Outcome {
        let node = flock.nodes[manner.node]
        var outcome = Outcome.done()
        if act.route == nil, !manner.acceptsLosses { wait { inForce.isPast } }
        switch act {
        // Only a device that has been silent for a minute can retire.
        case .retire: return .unavailable
        case .machines(let act):
            if act == .stopStore { wait { inForce.isPast } }
            outcome = try flock.perform(act)
        case .swap(let old, let new): reporting = reporting.filter { $0 != old }.union([new].compactMap { $0 })
        case .announce(let id, let place): try announce(id, place, number: manner.number)
        case .setCue(let isOn): cueValue = isOn ? 1 : 0
        case .boot(let sensor): try say("booting", sensor)
        case .keepFile: _ = try flock.folder.write(config(["export"], at: node).output, to: "plant.json")
        case .applyFile: outcome = try applyFile(manner, at: node)
        case .importHistory(let sensor):
            try post([sensor], at: 1_700_000_000 + manner.number) { $0.value(Sensor.usualCelsius) }
        case .strike(let sensor):
            // A spare's readings from before its fitting do not count, so nobody can strike them.
            let past = Int(Date().timeIntervalSince1970) - 1
            try post([sensor], at: past) { $0.value(Sensor.usualCelsius) }
            try flock.settle()
            let time = Date(timeIntervalSince1970: Double(past)).ISO8601Format()
            let span = #""from":"\#(time)","to":"\#(time)","reason":"in the van""#
            try root.must(
                "POST", "/history/strike", #"{"device_id":"\#(sensor.id)","type":"\#(sensor.metric)",\#(span)}"#)
        case .shelveBriefly(let id):
            guard let alarm = try root.list("/alarms?device_id=\(id)").first else { return .unavailable }
            for verb in ["shelve", "unshelve"] { try root.must("POST", Self.path(verb, alarm.text("id")), "{}") }
        default: outcome = try edits.send(act, manner, to: node)
        }
        if case .delete(let id) = act { reporting = reporting.filter { $0.id != id } }
        try report()
        inForce = Deadline(in: Self.promised)
        switch act {
        case .swap(_?, _?), .drop(_, false), .replace: wait { inForce.isPast }
        default: break
        }
        return outcome
    }

    private static func path(_ verb: String, _ alarm: String) -> String {
        "/alarms/\(alarm.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? "")/\(verb)"
    }

    /// The name of the battery shows when the nodes have taken the announcement.
    private func announce(_ id: String, _ place: String, number: Int) throws {
        let (device, mark) = (#"{"identifiers":["\#(id)"],"suggested_area":"\#(place)"}"#, "Battery \(number).")
        try flock.broker.publish(
            "homeassistant/sensor/\(id)/config",
            #"{"name":"\#(mark)","state_topic":"homeassistant/sensor/\#(id)/state","device":\#(device)}"#, "-r")
        try flock.nodes[0].expect("the announcement") {
            try flock.broker.publish("homeassistant/sensor/\(id)/state", "90")
            return try root.ask("GET", "/names").text.contains(mark)
        }
    }

    private func config(_ arguments: [String], at node: NodeProcess) throws -> ChildProcess.Result {
        try flock.starling(["config"] + arguments + ["--url", "http://127.0.0.1:\(node.port)"])
    }

    /// The command names a sensor as people do.
    private func applyFile(_ manner: Manner, at node: NodeProcess) throws -> Outcome {
        let names = try root.list("/names")
        let result = try config(["apply", flock.folder.file("plant.json")], at: node)
        guard result.exit == .code(0) else { return .refused(result.errors) }
        try edits.noteChange(manner, at: node)
        let named = names.filter { (result.output + result.errors).contains(" of \($0.text("name")) loses ") }
        return .done(loses: Set(named.map { $0.text("device_id") }))
    }

    /// Each mishap has a value of its own, which tells its messages from those of earlier ones.
    func rings(at mishap: Mishap, of sensors: [Sensor], awaited: Set<PhoneCall>) throws -> Set<PhoneCall> {
        wait { inForce.isPast }
        mishapsCount += 1
        func value(_ sensor: Sensor) -> Double? {
            guard case .reaches(let celsius) = mishap else { return nil }
            return sensor.value(celsius + (celsius > Sensor.usualCelsius ? mishapsCount : -mishapsCount)).rounded()
        }
        func rung() -> Set<PhoneCall> {
            let rings = phones.requests.compactMap { request -> PhoneCall? in
                let alert = request.object
                guard alert.text("event") == "start", alert.text("model").hasPrefix("limit"),
                    let sensor = sensors.first(where: { $0.id == alert.text("device_id") }),
                    value(sensor).map({ $0 == alert["value"] as? Double }) ?? (alert.text("state") == LimitText.state)
                else { return nil }
                return PhoneCall(sensor: sensor.id, phone: URL(filePath: request.path).lastPathComponent)
            }
            return Set(rings)
        }
        for sensor in sensors {
            if let number = value(sensor) {
                try post([sensor]) { _ in number }
            } else {
                try say(LimitText.state, sensor)
            }
        }
        // A limit with a cue waits for news of that.
        let sent = Deadline(in: Self.promised * (cueValue == nil ? 1 : 2))
        wait { sent.isPast && awaited.isSubset(of: rung()) }
        try report()
        return rung()
    }

    func lossAlarms(areAwaited: Bool) throws -> [String] {
        func fresh() -> [[String: Any]] {
            phones.requests.filter { $0.path.hasSuffix(World.office) }.map { $0.object }.filter {
                $0.text("what") == "protection" && $0.text("event") == "start" && !seen.contains($0.text("id"))
            }
        }
        guard flock.hasStore else { return [] }
        if areAwaited { wait { !fresh().isEmpty } }
        let alarms = fresh()
        for id in alarms.map({ $0.text("id") }) where seen.insert(id).inserted {
            try wait { try root.ask("POST", Self.path("acknowledge", id), "{}").status < 300 }
            inForce = Deadline(in: Self.promised)
            wait { inForce.isPast }
        }
        return alarms.map { $0.text("reason") }
    }

    func unheard() throws -> Set<String>? {
        try wait { try root.ask("GET", "/protection").status != 503 }
        let answer = try JSONSerialization.jsonObject(with: Data(root.ask("GET", "/protection").body)) as? [String: Any]
        let gaps = answer?["gaps"] as? [[String: Any]]
        return gaps.map {
            Set($0.filter { $0.text("what") == "nobody" && $0.text("fallback").isEmpty }.map { $0.text("device_id") })
        }
    }

    func views(until isRight: ([NodeView]) -> Bool) throws -> [NodeView] {
        var views: [NodeView] = []
        try wait {
            views = try flock.nodes.map(view)
            return isRight(views)
        }
        return views
    }

    private func view(of node: NodeProcess) throws -> NodeView {
        let (root, id) = (SetupClient.root(node), Sensor.bystander.id)
        let paths = ["/limits", "/names", "/mutes"] + (flock.hasStore ? ["/work", "/changes?limit=3"] : [])
        var view = NodeView(
            settings: try paths.map { try root.ask("GET", $0) }.map { $0.status == 200 ? $0.text : "\($0.status)" }
                .joined())
        view.isBystanderFree = try !view.settings.contains(id) && !root.list("/latest?all=true&device_id=\(id)").isEmpty
        for (name, holder) in edits.holders where try [200, 403].contains(holder.at(node).ask("GET", "/names").status) {
            view.admitted[name] = Set(try holder.at(node).list("/names").map { $0.text("device_id") })
        }
        return view
    }
}
