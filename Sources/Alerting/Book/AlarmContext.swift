import Ports
import Telemetry

/// What the alerting node knows besides the alarms: the plant, the receivers, and what people have done.
struct AlarmContext: Hashable, Sendable {
    var settings: AlertSettings
    var names = NameCatalogue()
    var valueLimits = LimitIndex() { didSet { knowsLimits = true } }
    private var knowsLimits = false
    var activeDevices = 0
    var sendingSince = Instant.distantPast
    /// The troubles that may explain silences.
    var causes: [Alert] = []
    private(set) var pauses = Pauses()
    /// The alarms that operators have acknowledged or shelved.
    private(set) var handled: [AlertID: Alarm] = [:]
    private var furtherShelvings: [Shelving] = []

    init(_ settings: AlertSettings) { self.settings = settings }

    var limits: AlertLimits { settings.limits }
    var hasTargets: Bool { !settings.targets.isEmpty }

    mutating func take(_ look: AlertPoll) {
        if look.request.isFull { furtherShelvings = look.furtherShelvings }
        pauses = Pauses(mutes: look.mutes, shelvings: look.shelvings + furtherShelvings)
        handled = Dictionary(look.handled.map { ($0.id, $0) }) { first, _ in first }
    }

    func alarm(of alert: Alert) -> Alarm {
        var alarm = handled[alert.id] ?? Alarm(alert)
        alarm.alert = alert
        return alarm
    }

    func holds(at time: Instant) -> HoldSearch {
        HoldSearch(settings: settings, names: names, pauses: pauses, causes: causes, time: time)
    }

    func isWanted(_ episode: AnomalyEpisode, at time: Instant) -> Bool { holds(at: time).exclusion(of: episode) == nil }

    func isPaused(_ alert: Alert, at time: Instant) -> Bool {
        pauses.hold(on: Alarm(alert), isKnown: false, heard: time, at: time) != nil
    }

    /// A node that has no plant yet must not take a limit for removed.
    func isUnguarded(_ series: Series) -> Bool { knowsLimits && valueLimits.limits(of: series).isEmpty }

    func isDropped(_ line: AlertLine) -> Bool { line.kind == .anomaly && names.roles.role(of: line.series) == .dropped }

    /// The priority that follows from the symptom and its duration.
    func priority(of entry: AlertEntry, at now: Instant) -> AlarmPriority {
        let (alert, episode) = (entry.alert, entry.episode)
        switch alert.what {
        case .limit: return episode.finding.priority ?? .low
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
