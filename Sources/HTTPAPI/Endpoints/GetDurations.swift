import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /history/durations`: how long a contact or a series of states had each value. A value lasts until the next reading.
extension Handlers {
    func getDurations(_ call: Call) async throws -> Answer {
        let range = try range(of: call.query())
        var last = try await lastPoint(before: range).map { (time: range.from, value: $0.value) }
        var totals: [Double: (microseconds: Int64, times: Int)] = [:]
        func take(_ value: Double?, at time: Instant) throws(Problem) {
            if let last {
                totals[last.value, default: (0, 0)].microseconds += max(0, time.microseconds(since: last.time))
            }
            if let value, value != last?.value { totals[value, default: (0, 0)].times += 1 }
            last = value.map { (time, $0) }
            guard totals.count <= HTTPLimits.durationsMax else {
                throw .badParameter(
                    "type",
                    "has more than \(HTTPLimits.durationsMax) values in this range: ask for its summaries with `every`")
            }
        }
        try await forEachPage(of: range, from: try await page(of: range)) { page in
            for point in page { try take(point.value, at: point.time) }
        }
        try take(nil, at: min(range.to, node.receiptTime()))
        let states = node.names.states(of: range.series)
        var json = JSONWriter()
        json.array(totals.sorted { ($1.value.microseconds, $0.key) < ($0.value.microseconds, $1.key) }) { json, total in
            json.object { json in
                json.member("value", total.key)
                json.member("state", states[total.key])
                json.member("seconds", Double(total.value.microseconds) / 1e6)
                json.key("times")
                json.value(total.value.times)
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}
