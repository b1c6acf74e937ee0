import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /history?every=`: one series by hours, days or months.
extension Handlers {
    /// Without `from`, an answer goes back this many periods.
    private static let periodsDefault: Int64 = 24
    /// How far before the range the last reading is searched, step by step, in microseconds.
    private static let lookBacks: [Int64] = [1, 30, 900, 27_000, 810_000].map { $0 * 1_000_000 }

    func getSummaries(_ query: Query) async throws -> Answer {
        guard let unit = query.text("every").flatMap(CalendarUnit.init) else {
            throw Problem.badParameter("every", "must be 1h, 1d or 1mo")
        }
        let (asked, clock) = (try range(of: query), node.archive.localClock)
        let early = asked.to.advanced(byMicroseconds: -Self.periodsDefault * unit.length)
        let from = query.text("from") == nil ? unit.period(around: early, on: clock).lowerBound : asked.from
        let range = Range(series: asked.series, from: from, to: asked.to)
        let before = try await lastPoint(before: range)
        var summariser: Summariser
        do {
            let usual = try await node.archive.usual(of: range.series, from: range.to, to: range.to)
            let sieve = ErrorSieve(valid: node.names.roles.validRange(of: range.series), codes: usual.errorCodes)
            summariser = Summariser(
                range.from..<range.to, by: unit, on: clock, sieve: sieve, isCounter: usual.isCounter,
                periodsMax: HTTPLimits.pointsMax)
            if let before { summariser.add(before.value, at: before.time) }
            summariser = try await node.archive.summarise(range.series, with: summariser)
        } catch {
            throw problem(of: error)
        }
        guard !summariser.isOverfull else {
            throw Problem.badParameter(
                "every", "gives more than \(HTTPLimits.pointsMax) periods: ask for a shorter range")
        }
        let (isCounter, rest) = (summariser.isCounter, Range(series: range.series, from: range.to, to: .distantFuture))
        if isCounter, let next = try await page(of: rest, limit: 1).first { summariser.add(next.value, at: next.time) }
        var answer = Answer(
            json: json(of: summariser.periods, range.series, withUse: isCounter, leftOut: summariser.leftOut))
        answer.headers[.cacheControl] = "no-store"
        return answer
    }

    func lastPoint(before range: Range) async throws -> HistoryPoint? {
        var last: HistoryPoint?
        for back in Self.lookBacks where last == nil {
            let earlier = Range(series: range.series, from: range.from.advanced(byMicroseconds: -back), to: range.from)
            try await forEachPage(of: earlier, from: try await page(of: earlier)) { last = $0.last ?? last }
        }
        return last
    }

    private func json(of periods: [PeriodSummary], _ series: Series, withUse: Bool, leftOut: Int) -> JSONWriter {
        var json = JSONWriter(capacity: 16_384)
        json.object { json in
            json.member("device_id", series.device.text)
            json.member("type", series.metric.text)
            json.writeSeriesNames(node.names[series.device], series.metric)
            json.key("left_out")
            json.value(leftOut)
            json.key("periods")
            json.array(periods) { json, period in
                json.object { json in
                    json.key("start")
                    json.value(period.span.lowerBound)
                    json.key("count")
                    json.value(period.count)
                    json.member("min", period.low)
                    json.member("mean", period.mean)
                    json.member("max", period.high)
                    json.member("first", period.first)
                    json.member("last", period.last)
                    if withUse { json.member("use", period.use) }
                }
            }
        }
        return json
    }
}
