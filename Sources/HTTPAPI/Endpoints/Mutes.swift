import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Plant
import Ports
import Telemetry

/// `/mute` and `/mutes`: temporary suppression of alert notifications.
extension Handlers {
    func postMute(_ call: Call) async throws -> Answer {
        guard let type = call.headers[.contentType], MediaType.isEssence(MediaType.json, of: type),
            call.headers[.contentEncoding].map({ MediaType.isEssence("identity", of: $0) }) ?? true
        else { throw Problem(kind: .mediaType, detail: "send uncompressed application/json") }
        let request = try MuteRequest(try await muteBody(call))
        var json = JSONWriter()
        try await plant.change(by: call.caller.name) { draft in
            let until = request.length.map(draft.time.advanced)
            let mute = Mute(scope: request.scope, since: draft.time, until: until, reason: request.reason)
            guard draft.put(mute) else {
                throw Problem.badRequest("there are \(Mute.countMax) mutes already: lift some")
            }
            json = JSONWriter()
            json.write(mute)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    private func muteBody(_ call: Call) async throws -> ByteBuffer {
        let tooLarge = Problem(
            kind: .tooLarge, detail: "the body must be at most \(HTTPLimits.muteBodyBytesMax >> 10) KiB")
        return try await wholeBody(call, bytesMax: HTTPLimits.muteBodyBytesMax, tooLarge: tooLarge)
    }

    /// `DELETE /mute?device_id=&type=`: removes the mute with exactly this scope.
    func deleteMute(_ call: Call) async throws -> Answer {
        let query = try call.query()
        let scope = Mute.Scope(device: try query.device(), metric: try query.metric())
        try await plant.change(by: call.caller.name) { draft in
            guard draft.lift(scope) else {
                throw Problem.notFound("no mute matches this device and type: /mutes lists the active ones")
            }
        }
        return Answer(.noContent)
    }

    func getMutes(_ call: Call) async throws -> Answer {
        let mutes: [Mute]
        do {
            mutes = try await node.catalogue.mutes()
        } catch {
            throw problem(of: error)
        }
        var json = JSONWriter(capacity: 64 + mutes.count * 160)
        json.array(mutes) { $0.write($1) }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}

/// The body of `POST /mute`. Unknown members are errors: a misspelt `device_id` would mute everything.
private struct MuteRequest {
    var scope = Mute.Scope()
    var length: Int64?
    var reason = ""

    init(_ body: ByteBuffer) throws(Problem) {
        let body = try JSONObject(
            body, members: ["device_id", "type", "for", "reason"], example: #"{"device_id":"press-7","for":"1h"}"#)
        scope.device = try body.device("device_id")
        scope.metric = try body.metric("type")
        if let text = try body.text("for") {
            guard let length = Mute.length(text) else {
                throw JSONObject.bad("for", "must be a duration such as 90s, 15m, 1h or 7d")
            }
            self.length = length
        }
        reason = try body.text("reason") ?? ""
        guard reason.utf8.count <= Mute.reasonBytesMax else {
            throw JSONObject.bad("reason", "is longer than \(Mute.reasonBytesMax) bytes")
        }
    }
}

extension JSONWriter {
    fileprivate mutating func write(_ mute: Mute) {
        object { json in
            json.key("device_id")
            json.value(mute.scope.device?.text)
            json.key("type")
            json.value(mute.scope.metric?.text)
            json.key("since")
            json.value(mute.since)
            json.key("until")
            json.value(mute.until)
            json.key("reason")
            json.value(mute.reason)
        }
    }
}
