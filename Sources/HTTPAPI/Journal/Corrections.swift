import HTTPServer
import Ports
import Telemetry

/// Strikes readings out, and puts them back.
extension Handlers {
    func getStrikes(_ call: Call) async throws -> Answer { try await entries(.strike, call) }
    func deleteStrike(_ call: Call) async throws -> Answer { try await withdraw(.strike, call) }

    /// It covers the readings that are in the span now, and none that comes later.
    func postStrike(_ call: Call) async throws -> Answer {
        let example =
            #"{"device_id":"freezer","type":"temperature","from":"2026-11-22T15:00:00Z","to":"2026-11-22T15:05:00Z","reason":"Loose plug"}"#
        let body = try await journalBody(call, ["device_id", "type", "from", "to", "reason"], example)
        var entry = try entry(.strike, text: "reason", in: body, call)
        guard let device = entry.device, let metric = entry.metric, let from = try body.instant("from"),
            let to = try body.instant("to"), from <= to
        else { throw Problem.badRequest("give `device_id`, `type`, `from`, and a `to` that is not before it") }
        let range = from..<max(to, from.advanced(byMicroseconds: 1))
        let struck = try await asking { () async throws(StoreError) in
            try await node.archive.struck(Series(device: device, metric: metric), in: range)
        }
        guard let span = struck.span else {
            throw Problem.notFound("no reading that counts is stored in this span: check its ends")
        }
        (entry.span, entry.readings, entry.body) = (span, struck.shown, struck.bytes)
        return try await added(entry)
    }
}
