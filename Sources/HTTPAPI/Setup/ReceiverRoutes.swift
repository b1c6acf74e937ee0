import Foundation
import Gate
import HTTPServer
import HTTPTypes
import Plant
import Ports
import Setup
import Telemetry

/// `/receivers`: who is told of alarms, and whether that works. No answer shows an address.
struct ReceiverRoutes {
    let handlers: Handlers

    func list(_ call: Call) async throws -> Answer {
        var receivers = try await receivers()
        if case let places = call.caller.places, !places.isEmpty {
            let staff = Staff(handlers.plant.plant)
            let foreign = (handlers.settings.setup?.setup.receivers ?? []).filter { one in
                one.person.map { person in !places.contains { staff.hears(person, in: $0) } } ?? false
            }
            let hidden = Set(foreign.map(\.name))
            receivers.removeAll { hidden.contains($0.target.name) }
        }
        var json = JSONWriter()
        let portable = try call.query().flag("portable") ? PortableRules(handlers.plant.plant) : nil
        json.array(receivers) { write($1, portable, to: &$0) }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func put(_ call: Call) async throws -> Answer {
        let name = try call.name()
        let body = try await handlers.setupBody(
            call, members: ["address", "rules", "person"],
            example: #"{"address":"ntfy+https://ntfy.sh/TOPIC","rules":["only high"]}"#)
        let address = try body.text("address")?.trimmingCharacters(in: .whitespacesAndNewlines)
        let (rules, person) = (
            try body.rules(ofReceiver: name), body.isRemoval("person") ? "" : try body.text("person")
        )
        try await handlers.setUp { book throws(SetupError) in
            try await book.putReceiver(name, address: address, rules: rules, person: person, by: call.caller.name)
        }
        guard let receiver = try await receivers().first(where: { $0.target.name == name }) else {
            throw Problem(kind: .conflict, detail: "somebody has removed this receiver just now")
        }
        var json = JSONWriter()
        write(receiver, to: &json)
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    func delete(_ call: Call) async throws -> Answer {
        let name = try call.name()
        try await handlers.setUp { book throws(SetupError) in try await book.removeReceiver(name, by: call.caller.name)
        }
        return Answer(.noContent)
    }

    /// Answers 200 also if the receiver refuses the message: the body tells.
    func test(_ call: Call) async throws -> Answer { try await test(receiver: call.name()) }

    func test(receiver name: String) async throws -> Answer {
        let test = try await handlers.setUp { book throws(SetupError) in try await book.testReceiver(name) }
        var json = JSONWriter()
        json.object { json in
            json.key("ok")
            json.value(test.trouble == nil)
            json.key("status")
            json.value(test.status)
            json.member("answer", test.words)
            json.key("error")
            json.value(test.trouble)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// The receivers in use, and those of the set-up that do not work on this node.
    private func receivers() async throws(Problem) -> [ReceiverStatus] {
        let troubles = handlers.settings.setup?.receiverTroubles ?? [:]
        let troubled = troubles.sorted(by: <).map { name, reason in
            ReceiverStatus(
                AlertTarget(id: "", label: "", name: name, form: "unknown"), queue: .init(trouble: reason), rules: [])
        }
        do {
            return try await handlers.node.deliveries.receivers().filter {
                troubles[$0.target.name] == nil || isFixed($0)
            }
                + troubled
        } catch { throw handlers.problem(of: error) }
    }

    private func isFixed(_ receiver: ReceiverStatus) -> Bool {
        !receiver.target.id.isEmpty && handlers.settings.setup?.receivers.isFixed(receiver.target.name) != false
    }

    private func write(_ receiver: ReceiverStatus, _ portable: PortableRules? = nil, to json: inout JSONWriter) {
        let name = receiver.target.name
        let stored = isFixed(receiver) ? nil : handlers.settings.setup?.setup.receivers.first { $0.name == name }
        json.object { json in
            json.member("name", name)
            json.member("form", receiver.target.form)
            json.member("state", receiver.queue.trouble == nil ? "ok" : "failing")
            json.key("waiting")
            json.value(receiver.queue.waiting)
            json.key("last_error")
            json.value(receiver.queue.trouble)
            json.member("rules", receiver.rules)
            json.member("source", stored == nil ? "settings" : "store")
            json.key("fallback")
            json.value(handlers.plant.plant.fallback == name)
            json.member("person", stored?.person)
            guard !(handlers.node is PlaceView) else { return }
            if !receiver.doubts.isEmpty { json.member("warnings", receiver.doubts) }
            if let via = receiver.via { json.member("via", via) }
            guard let stored else { return }
            json.member("own_rules", stored.rules)
            if let portable { json.member("portable_rules", stored.rules.map(portable.text)) }
        }
    }
}

extension JSONObject {
    /// `GET /receivers` and `--webhook-rules` put the receiver's name before its rules.
    func rules(ofReceiver name: String) throws(Problem) -> [String]? {
        try texts("rules")?.map { $0.trimmingPrefix(name + ":").trimmingCharacters(in: .whitespaces) }
    }
}
