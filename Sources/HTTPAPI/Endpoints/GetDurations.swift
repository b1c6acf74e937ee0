import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// How long a contact or a series of states had each value, and how often it took it.
private struct Durations {
    private var totals: [Double: (microseconds: Int64, times: Int)] = [:]
    private var last: (value: Double, span: Range<Instant>)?

    mutating func take(_ stay: Course.Stay, in span: Range<Instant>) throws(Problem) {
        let goesOn = exchange(&last, with: (stay.value, span)).map { $0 == (stay.value, span) } == true
        let begins = !goesOn && span.contains(stay.span.lowerBound)
        guard begins || stay.span.overlaps(span) else { return }
        totals[stay.value, default: (0, 0)].microseconds += stay.span.clamped(to: span).length
        if begins { totals[stay.value]?.times += 1 }
        guard totals.count <= HTTPLimits.durationsMax else {
            throw .badParameter(
                "type",
                "has more than \(HTTPLimits.durationsMax) values in this range: ask for its summaries with `every`")
        }
    }

    func json(naming state: (Double) -> String?) -> JSONWriter {
        var json = JSONWriter()
        json.array(totals.sorted { ($1.value.microseconds, $0.key) < ($0.value.microseconds, $1.key) }) { json, total in
            json.object { json in
                json.member("value", total.key)
                json.member("state", state(total.key))
                json.member("seconds", Double(total.value.microseconds) / 1e6)
                json.key("times")
                json.value(total.value.times)
            }
        }
        return json
    }
}

/// `GET /history/durations`.
extension Handlers {
    func getDurations(_ call: Call) async throws -> Answer {
        let range = try range(of: call.query())
        let point = try await asking { () async throws(StoreError) in
            try await PointReading(range.series, in: range.from..<range.to, node)
        }
        var durations = Durations()
        do {
            try await point.forEachStay(at: node.receiptTime()) { try durations.take($0, in: $1) }
        } catch let error as StoreError {
            throw problem(of: error)
        }
        let states = node.names.states(of: range.series)
        return Answer(json: durations.json { states[$0] }, headers: [.cacheControl: "no-store"])
    }
}
