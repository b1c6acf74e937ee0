import Core
import Ports
import Telemetry

extension AlertWorld {
    static let start = Instant(rfc3339: "2026-11-22T15:00:00Z") ?? .epoch
    static let target = AlertTarget(id: "t", label: "http://127.0.0.1")

    /// `start` and `end` are seconds after the simulation's start.
    static func episode(
        _ device: String, _ start: Double, _ end: Double, metric: String, kind: AnomalyEpisode.Kind
    ) -> AnomalyEpisode {
        let begin = Self.start.advanced(byMicroseconds: Int64(start * 1e6))
        return AnomalyEpisode(
            id: "\(device)/\(metric)/\(begin.microseconds)", kind: kind,
            series: Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: metric)), start: begin,
            peak: begin, end: Self.start.advanced(byMicroseconds: Int64(end * 1e6)), score: 0.8, value: 1,
            reason: "far", model: ModelID(name: metric, version: 1))
    }
}
