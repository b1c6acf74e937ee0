import Telemetry

/// Finds the cues that a series is.
struct CueIndex: Sendable {
    /// What the limits with one cue need of it.
    struct Need: Sendable {
        /// For how many microseconds before the present its readings can decide whether one of them rests.
        var reach: Int64 = 0
        /// The devices that they guard; nil for any.
        var guarded: Set<DeviceID>? = []
    }

    /// Without a device, it stands for all.
    private struct Key: Hashable, Sendable {
        let device: DeviceID?
        let metric: Metric
    }

    /// Each circumstance with the devices that its limits name. Nil stands for a pattern.
    private var shelves: [Key: [Circumstance: Set<DeviceID?>]] = [:]
    private var metrics: Set<Metric> = []
    private(set) var circumstances: Set<Circumstance> = []

    init(_ limits: [AlarmLimit] = []) {
        for limit in limits {
            guard let circumstance = limit.clauses.circumstance else { continue }
            let key = Key(device: circumstance.device ?? limit.device, metric: circumstance.metric)
            shelves[key, default: [:]][circumstance, default: []].insert(limit.device)
            metrics.insert(circumstance.metric)
            circumstances.insert(circumstance)
        }
    }

    var isEmpty: Bool { shelves.isEmpty }

    func cues(of series: Series, _ fittings: Fittings) -> [Cue: Need] {
        let (own, isFitted) = (series.device, !fittings[series.device].isEmpty)
        guard isFitted || metrics.contains(series.metric) else { return [:] }
        let devices: [DeviceID?] = [nil] + (isFitted ? fittings.relatives(of: own) : [own])
        var found: [Cue: Need] = [:]
        for metric in Set(fittings.names(of: series.metric, of: own)) {
            for (circumstance, named) in devices.flatMap({ shelves[Key(device: $0, metric: metric)] ?? [:] }) {
                guard case let cue = circumstance.cue(beside: own, fittings), cue.series == series else { continue }
                var need = found[cue] ?? Need()
                need.reach = max(need.reach, circumstance.settling + (circumstance.restMax ?? 0))
                if circumstance.device == nil {
                    need.guarded?.insert(own)
                } else if named.contains(nil) {
                    need.guarded = nil
                } else {
                    need.guarded?.formUnion(named.compactMap(\.self).flatMap(fittings.relatives))
                }
                found[cue] = need
            }
        }
        return found
    }
}
