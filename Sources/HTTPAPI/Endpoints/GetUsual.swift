import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /usual`: the band of usual values for a chart of `/history`, which takes the same parameters.
extension Handlers {
    func getUsual(_ call: Call) async throws -> Answer {
        let range = try range(of: call.query())
        let times = (range.from..<max(range.from, range.to)).clamped(to: recordableTimes)
        let usual = try await asking { () async throws(StoreError) in
            try await node.archive.usual(of: range.series, from: times.lowerBound, to: times.upperBound)
        }
        var json = JSONWriter(capacity: 64 + usual.spans.count * 128)
        json.object { json in
            json.key("ranges")
            json.array(usual.spans) { json, span in
                json.object { json in
                    json.key("from")
                    json.value(span.from)
                    json.key("to")
                    json.value(span.to)
                    json.writeBounds(of: span.values)
                }
            }
            json.member("learns_until", usual.learnsUntil?.description)
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}
