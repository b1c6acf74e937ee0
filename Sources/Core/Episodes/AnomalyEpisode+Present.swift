import Detection
package import Ports
import Telemetry

extension AnomalyEpisode {
    /// What keeps an alarm active after its worst fault has passed: a note of the diary, or an unusual value within the limit.
    /// - Parameter newest: The series' newest reading.
    /// - Returns: nil while the worst reading still describes the alarm.
    package func present(by newest: LatestMetric) -> AnomalyEpisode? {
        guard kind == .anomaly, strand == .main, end == nil, newest.time > peak, newest.verdict.result == .anomaly,
            let found = newest.verdict.finding, found.priority == nil, found.kind != finding.kind,
            isWatchedFault ? finding.isBroken(by: newest.value) != true : DiaryNote.isNote(found)
        else { return nil }
        return AnomalyEpisode(live: LiveReading(device: series.device, metric: newest), start: start)
    }
}
