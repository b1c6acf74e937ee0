import Core
import Detection
import Pipeline
import Ports
import Telemetry
import Testing
import Transport

@Suite struct FindingCallTests {
    private func sent<Value: WireValue>(_ value: Value) throws -> Value {
        var writer = ByteWriter()
        try value.encode(into: &writer)
        return try ByteReader.read(all: writer.bytes) { reader throws(FormatError) in try Value(decoding: &reader) }
    }

    @Test func findingsReachPeersWhateverTheirReasonsSay() throws {
        let series = Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "t"))
        var finding = AlarmLimit(id: "l", metric: series.metric, low: nil, high: 8).finding(9)
        finding.reason = "?"
        let rows = [Verdict.learning, .learning.with(finding)].map {
            LiveReading(
                device: series.device,
                metric: LatestMetric(metric: series.metric, value: 9, verdict: $0, time: .epoch, isSilent: false))
        }
        let turn = AnomalyEpisode(
            id: "a", kind: .anomaly, series: series, start: .epoch, peak: .epoch, end: nil, score: 1, value: 9,
            finding: finding, model: .none)
        let news = try sent(LiveNews(LiveReply(cursor: 1, readings: rows), turns: [turn]))
        #expect(news.rows.readings.map(\.metric.verdict.finding) == [nil, finding] && news.turns == [turn])

        let forecasts = ForecastReply([Forecast(series: series, time: .epoch, level: 1, finding: finding)])
        #expect(try sent(WithFindings(forecasts)).value == forecasts)
        let stray = PeerAlarm(series, start: .epoch, peak: .epoch, end: nil, score: 1, value: 9, finding: finding)
        #expect(try sent(WithFindings(PeerAlarms(.family, [stray]))).value.alarms == [stray])

        var report = NodeReport(node: "n0", time: .epoch)
        report.troubles = [Trouble(.store, .high, "Start the store")]
        #expect(
            try sent(ReportReply(report)).report.troubles[0].finding.phrase(in: .german) == "Starten Sie die Datenbank")
        #expect(
            try sent(WithFindings(ReportReply(report))).value.report.troubles[0].finding == report.troubles[0].finding)
    }
}
