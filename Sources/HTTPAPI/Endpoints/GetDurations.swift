import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /history/durations`: how long a contact or a series of states had each value.
extension Handlers {
    func getDurations(_ call: Call) async throws -> Answer {
        let range = try range(of: call.query())
        let point = try await asking { () async throws(StoreError) in
            try await PointReading(range.series, in: range.from..<range.to, node)
        }
        var last: Double?
        var totals: [Double: (microseconds: Int64, times: Int)] = [:]
        func take(_ stay: Course.Stay?, in span: Swift.Range<Instant>) throws(Problem) {
            guard let stay else { return }
            let begins = exchange(&last, with: stay.value) != stay.value && span.contains(stay.span.lowerBound)
            guard begins || stay.span.overlaps(span) else { return }
            totals[stay.value, default: (0, 0)].microseconds += stay.span.clamped(to: span).length
            totals[stay.value]?.times += begins ? 1 : 0
            guard totals.count <= HTTPLimits.durationsMax else {
                throw .badParameter(
                    "type",
                    "has more than \(HTTPLimits.durationsMax) values in this range: ask for its summaries with `every`")
            }
        }
        for part in point.parts {
            var (course, sieve) = (part.course, part.sieve)
            let window = Range(series: range.series, from: part.window.lowerBound, to: part.window.upperBound)
            last = nil
            try await forEachPage(of: window, from: try await page(of: window)) { page in
                for one in page {
                    if sieve.isError(one.value, at: one.time) {
                        course.takeError(at: one.time)
                    } else {
                        try take(course.take(one.value, at: one.time), in: part.range)
                    }
                }
            }
            try take(course.finish(at: node.receiptTime()), in: part.range)
        }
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
