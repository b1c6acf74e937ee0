import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /history/durations`: how long a contact or a series of states had each value.
extension Handlers {
    func getDurations(_ call: Call) async throws -> Answer {
        let range = try range(of: call.query())
        let span = range.from..<range.to
        let point = try await asking { () async throws(StoreError) in
            try await PointReading(range.series, in: span, node)
        }
        var (course, sieve, last) = (point.course, point.sieve, Double?.none)
        var totals: [Double: (microseconds: Int64, times: Int)] = [:]
        func take(_ stay: Course.Stay?) throws(Problem) {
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
        let window = Range(series: range.series, from: point.window.lowerBound, to: point.window.upperBound)
        try await forEachPage(of: window, from: try await page(of: window)) { page in
            for one in page {
                if sieve.isError(one.value) {
                    course.takeError(at: one.time)
                } else {
                    try take(course.take(one.value, at: one.time))
                }
            }
        }
        try take(course.finish(at: node.receiptTime()))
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
