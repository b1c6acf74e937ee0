import Ports
import Telemetry
import Testing

/// Senders that cannot see each other's rows write one fault several times.
@Suite struct TwinRowsTests {
    private static let series = Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: "temperature"))

    private static func row(from start: Int64, to end: Int64? = nil, _ priority: AlarmPriority) -> Alarm {
        let (start, model) = (Instant(microseconds: start * 1_000_000), ModelID(name: "temperature", version: 1))
        let episode = AnomalyEpisode(
            id: .anomaly(of: series, from: start), kind: .anomaly, series: series, start: start, peak: start,
            end: end.map { Instant(microseconds: $0 * 1_000_000) }, score: 0.8, value: 12,
            finding: .unexplained(12, by: model, score: 0.8), model: model)
        var alert = Alert(episode, fate: .told)
        alert.priority = priority
        return Alarm(alert)
    }

    @Test(arguments: [760, 920, 9_000])
    func aGraverRowThatIsOverDoesNotPartTwoOpenOnes(start: Int64) {
        let rows = [Self.row(from: 60, .low), Self.row(from: 740, to: 920, .medium), Self.row(from: start, .low)]
        let listed = Alarm.listed(rows, [])
        #expect(listed.map(\.id) == [rows[0].id, rows[1].id] && listed.map(\.isOver) == [false, true])
        #expect(listed.first?.twins == [rows[2].id])
    }
}
