import Core
import Detection
import Ports
import Telemetry
import Testing

struct RecollectionTests {
    @Test func aMetricWhoseQueryFailsHoldsBackNoOther() throws {
        var (recollection, models) = (Recollection(), ModelRegistry())
        let rows = ["a", "b", "c"].map {
            LatestRow(
                series: Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: $0)), time: .epoch,
                value: 1, verdict: .learning, lastHeard: .epoch, usualInterval: 0, state: [])
        }
        recollection.note(rows, models)
        var asked: [String] = []
        for _ in 0..<5 {
            let next = recollection.nextQuery(models)
            let query = try #require(next)
            asked.append(query.metric.text)
            if query.metric.text != "a" { recollection.take([], for: query, into: &models) { _ in nil } }
        }
        #expect(asked == ["a", "b", "c", "a", "a"])
    }
}
