import Foundation
import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry

/// `POST /alarms/{id}/acknowledge`, `/shelve` and `/accept`, and the routes that undo them.
extension Handlers {
    func postAcknowledge(_ call: Call) async throws -> Answer {
        let request = try await alarmRequest(call, mayLast: false)
        return try await act(.acknowledge, request, call)
    }

    func postUnacknowledge(_ call: Call) async throws -> Answer {
        try await act(.unacknowledge, try await alarmRequest(call, mayLast: false), call)
    }

    func postShelve(_ call: Call) async throws -> Answer {
        let request = try await alarmRequest(call, mayLast: true)
        let now = node.receiptTime()
        let until = request.until ?? now.advanced(byMicroseconds: request.length ?? AlarmAct.shelvedUsual)
        guard (1...AlarmAct.shelvedMax).contains(until.microseconds(since: now)) else {
            throw JSONObject.bad("until", "must be in the next 7 days; the node's time is \(now)")
        }
        return try await act(.shelve(until: until), request, call)
    }

    func postUnshelve(_ call: Call) async throws -> Answer {
        let request = try await alarmRequest(call, mayLast: false)
        return try await act(.unshelve, request, call)
    }

    func postAccept(_ call: Call) async throws -> Answer {
        try await act(.accept, try await alarmRequest(call, mayLast: false), call)
    }

    func postReopen(_ call: Call) async throws -> Answer {
        try await act(.reopen, try await alarmRequest(call, mayLast: false), call)
    }

    static func alarmID(of call: Call) throws(Problem) -> AlertID {
        guard let text = PercentCoding.decode(call.parameter, plusIsSpace: false) else {
            throw Problem.badRequest(
                "the alarm id in the path is not percent-encoded UTF-8: copy it from /alarms")
        }
        guard let id = AlertID(address: text) else { throw Self.unknownAlarm }
        return id
    }

    private func act(_ kind: AlarmAct.Kind, _ request: AlarmRequest, _ call: Call) async throws -> Answer {
        let id = try Self.alarmID(of: call)
        let author = try call.author(request.by)
        let answer: AlarmAnswer
        do {
            answer = try await node.actions.act(
                kind, on: id, by: author, note: request.note, rev: request.rev)
        } catch {
            throw problem(of: error)
        }
        switch answer {
        case .done(let alarm):
            if alarm.isUnsaved { throw Problem.unsavedAction }
            var json = JSONWriter()
            json.write(await node.alarmList.detailed([alarm]).first ?? alarm, at: node.receiptTime(), names: node.names)
            return Answer(json: json, headers: [.cacheControl: "no-store"])
        case .unknown:
            throw Self.unknownAlarm
        case .refused(let reason):
            throw Problem(kind: .conflict, detail: reason)
        case .changed(let alarm):
            throw Problem(
                kind: .conflict,
                detail: "the alarm has changed and is now at rev \(alarm.rev): review it, then send that rev")
        }
    }

    static let unknownAlarm = Problem.notFound("there is no such alarm: /alarms lists the existing ones")

    private func alarmRequest(_ call: Call, mayLast: Bool) async throws -> AlarmRequest {
        // All members are optional, and so is the body.
        if call.body.isAtEnd { return AlarmRequest() }
        return try AlarmRequest(try await jsonBody(call, bytesMax: HTTPLimits.alarmBodyBytesMax), mayLast: mayLast)
    }
}

extension Call {
    /// The author of an action. The key's name always stays beside `person`, which the node cannot verify.
    func author(_ person: String?) throws(Problem) -> String {
        guard var person else { return caller.name }
        let isPlain = !person.unicodeScalars.contains {
            $0.properties.generalCategory == .control || $0.properties.isBidiControl
        }
        guard isPlain, person.utf8.count <= KeyEntry.nameBytesMax else {
            throw JSONObject.bad("by", "must be at most \(KeyEntry.nameBytesMax) bytes without control characters")
        }
        person = person.trimmingCharacters(in: .whitespaces)
        if person.isEmpty { return caller.name }
        guard case .holder = caller, person != caller.name else { return person }
        return "\(person) (\(caller.name))"
    }
}

/// The body of an action. Unknown members are errors: a misspelt `rev` would skip the revision check.
private struct AlarmRequest {
    private struct Members: Decodable {
        let note: String?
        let `for`: String?
        let rev: Int64?
        let by: String?
        let until: String?
    }

    var note = ""
    /// The duration in microseconds.
    var length: Int64?
    var rev: Int64?
    var by: String?
    var until: Instant?

    init() {}

    /// - Parameter mayLast: Whether the action accepts `for` and `until`.
    init(_ body: ByteBuffer, mayLast: Bool) throws(Problem) {
        let data = Data(body.readableBytesView)
        guard let object = try? JSONSerialization.jsonObject(with: data) as? [String: Any],
            let members = try? JSONDecoder().decode(Members.self, from: data)
        else { throw .badRequest("send an object such as {\"note\":\"on my way\",\"rev\":3}") }
        let known = mayLast ? ["note", "rev", "by", "for", "until"] : ["note", "rev", "by"]
        if let name = object.keys.sorted().first(where: { !known.contains($0) }) {
            throw Self.bad(name, "is not a known field; use \(known.joined(separator: ", "))")
        }
        note = members.note ?? ""
        guard note.utf8.count <= AlarmAct.noteBytesMax else {
            throw Self.bad("note", "is longer than \(AlarmAct.noteBytesMax) bytes")
        }
        rev = members.rev
        by = members.by
        if let text = members.until {
            guard members.for == nil else { throw Self.bad("until", "cannot be combined with `for`") }
            until = Instant(rfc3339: text)
            guard until != nil else { throw Self.bad("until", "must be a time such as 2026-11-23T06:00:00+01:00") }
        }
        guard let text = members.for else { return }
        guard let length = Mute.length(text), length <= AlarmAct.shelvedMax else {
            throw Self.bad("for", "must be a duration such as 30m or 8h, at most 7d")
        }
        self.length = length
    }

    private static func bad(_ name: String, _ reason: String) -> Problem {
        JSONObject.bad(name, reason)
    }
}
