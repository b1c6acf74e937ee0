import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /history?every=`: one series by hours, days or months.
extension Handlers {
    /// Without `from`, an answer goes back this many periods.
    private static let periodsDefault: Int64 = 24

    func getSummaries(_ query: Query) async throws -> Answer {
        guard let unit = query.text("every").flatMap(CalendarUnit.init) else {
            throw Problem.badParameter("every", "must be 1h, 1d or 1mo")
        }
        let (asked, clock) = (try range(of: query), node.archive.localClock)
        let early = asked.to.advanced(byMicroseconds: -Self.periodsDefault * unit.length)
        let from = query.text("from") == nil ? unit.period(around: early, on: clock).lowerBound : asked.from
        let series = asked.series
        let summary = try await asking { () async throws(StoreError) in
            try await PointReading(series, in: from..<asked.to, node)
                .summary(by: unit, at: node.receiptTime(), periodsMax: HTTPLimits.pointsMax)
        }
        guard summary.periods.count <= HTTPLimits.pointsMax else {
            throw Problem.badParameter(
                "every", "gives more than \(HTTPLimits.pointsMax) periods: ask for a shorter range")
        }
        var answer = Answer(json: json(of: summary.periods, series, leftOut: summary.leftOut))
        answer.headers[.cacheControl] = "no-store"
        return answer
    }

    /// `GET /history/gaps`: the times for which no value held, as in the log.
    func getGaps(_ call: Call) async throws -> Answer {
        let range = try range(of: call.query())
        let summary = try await asking { () async throws(StoreError) in
            try await PointReading(range.series, in: range.from..<range.to, node)
                .summary(by: .month, at: node.receiptTime(), periodsMax: HTTPLimits.pointsMax)
        }
        var json = JSONWriter()
        json.array(summary.gaps) { json, gap in json.object { $0.writeEnds(of: gap) } }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    private func json(of periods: [PeriodSummary], _ series: Series, leftOut: Int) -> JSONWriter {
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
                    json.member("mean_over_time", period.meanOverTime)
                    json.member("unit", period.formerUnit)
                    period.use?.write(to: &json)
                }
            }
        }
        return json
    }
}

extension Use {
    func write(to json: inout JSONWriter) {
        json.member("use", amount)
        if leap > 0 { json.member("leap", leap) }
        guard isEstimated else { return }
        json.key("estimated")
        json.value(true)
    }
}
