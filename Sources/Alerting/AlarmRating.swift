import Ports
import Telemetry

/// Derives an alert's priority from its symptom and duration.
extension AlertCore {
    func priority(of entry: AlertEntry, at now: Instant) -> AlarmPriority {
        let (alert, episode) = (entry.alert, entry.episode)
        switch alert.what {
        case .limit: return AlarmLimit.priority(of: episode.model) ?? .low
        case .contact: return .medium
        case .far:
            // One reading proves little, however long until the next. A new series may just be in another state.
            let lasted = (episode.end ?? now).microseconds(since: alert.through)
            return lasted >= limits.farIsMediumAfter && entry.hasSeveralReadings && !episode.usual.isEmpty
                ? .medium : .low
        case .silence:
            // A silent device's limits cannot be checked, so the silence inherits their priority.
            let series = (episode.metrics ?? [episode.series.metric]).map {
                Series(device: episode.series.device, metric: $0)
            }
            return series.flatMap { valueLimits.limits(of: $0) }.map(\.priority).max() ?? .low
        case .level, .stuck, .pattern, .drift, .together, .peers, .forecast, .system: return .low
        }
    }
}
