import Ports
import Telemetry

/// Rows to fill a `FakeNode` with.
enum FakeRows {
    static let modelDocument = #"{"format":"starling-detector/1","name":"t"}"#

    static func alarm(
        _ device: String, _ start: Int64, _ end: Int64? = nil, priority: AlarmPriority = .low,
        kind: AnomalyEpisode.Kind = .anomaly
    ) -> Alarm {
        let series = Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: "t"))
        let begin = FakeNode.start.advanced(byMicroseconds: (start - 100) * 1_000_000)
        let episode = AnomalyEpisode(
            id: .anomaly(of: series, from: begin), kind: kind, series: series, start: begin, peak: begin,
            end: end.map { FakeNode.start.advanced(byMicroseconds: ($0 - 100) * 1_000_000) }, score: 0.8, value: 24.1,
            reason: "outside everything seen so far (3 readings)", model: ModelID(name: "t", version: 1))
        var alert = Alert(episode, fate: .told)
        alert.priority = priority
        return Alarm(alert)
    }

    static func model(_ version: UInt32, _ role: ModelRole, metric: String = "t") -> ModelRow {
        ModelRow(
            ModelVersion(
                metric: Metric(unchecked: metric), model: ModelID(name: metric, version: version), role: role,
                trainedAt: FakeNode.start, readings: 256, alarmRate: version == 1 ? nil : 0.0005),
            document: Array(modelDocument.utf8))
    }

    static func rejected(_ device: String?, readings: UInt64 = 3) -> RejectedDevice {
        RejectedDevice(
            device: device.map { DeviceID(unchecked: $0) }, readings: readings, first: FakeNode.start,
            last: FakeNode.start.advanced(byMicroseconds: 1_000_000), field: "metrics[0].value", reason: "is missing",
            sender: "10.0.0.7")
    }
}
