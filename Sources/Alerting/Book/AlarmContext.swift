import Core
import Ports
import Telemetry

/// What the alerting node knows besides the alarms: the plant, the receivers, and what people have done.
struct AlarmContext: Hashable, Sendable {
    var settings: AlertSettings
    var names = NameCatalogue()
    /// Nil while the node has no plant. It must not take a limit for removed then.
    var knownLimits: LimitIndex?
    var activeDevices = 0
    var sendingSince = Instant.distantPast
    var leap = ClockLeap()
    var doubted = DoubtedAlarms()
    /// The troubles that may explain silences.
    var causes: [Alert] = []
    private(set) var pauses = Pauses()
    /// The alarms that operators have acknowledged or shelved.
    private(set) var handled: [AlertID: Alarm] = [:]
    private var furtherShelvings: [Shelving] = []

    init(_ settings: AlertSettings) { self.settings = settings }

    var limits: AlertLimits { settings.limits }
    var valueLimits: LimitIndex { knownLimits ?? LimitIndex() }
    var hasTargets: Bool { !settings.targets.isEmpty }

    mutating func take(_ look: AlertPoll, beside lines: AlarmLines) {
        if look.request.isFull { furtherShelvings = look.furtherShelvings }
        pauses = Pauses(mutes: look.mutes, shelvings: look.shelvings + furtherShelvings)
        // A poll leaves out what ended long ago, but a backlog may bring that back.
        let ended = handled.values.filter { old in
            old.acknowledgement != nil
                && lines[AlertLine(old.alert.episode)].contains { $0.episode.id == old.id }
        }
        handled = Dictionary((look.handled + ended).map { ($0.id, $0) }) { first, _ in first }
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

    /// An owner that has missed readings records a fault late. If that is in a pause, the fault gets the time when its `for` ran out.
    func unpaused(_ fault: AnomalyEpisode, at time: Instant) -> AnomalyEpisode {
        guard isPaused(Alert(fault, fate: .unwanted), at: time),
            let limit = valueLimits.limits(of: fault.series).first(where: { $0.id == fault.finding.limitID }),
            let due = fault.limitSince?.advanced(byMicroseconds: limit.patience), due < fault.start
        else { return fault }
        let early = fault.with(start: due, end: fault.end)
        return isPaused(Alert(early, fate: .unwanted), at: time) ? fault : early
    }

    /// Notes `Finding.isWithinLimits` and `pendingSide`, so that no later change of a limit joins or parts the rows of the line.
    /// An alarm keeps the finding of its peak, so a count of readings that still grows would be wrong at its end.
    func marked(_ episode: AnomalyEpisode, in line: [AlertEntry]) -> AnomalyEpisode {
        var marked = episode
        if episode.end == nil { marked.finding.removeReadings() }
        guard episode.kind == .anomaly, !episode.isWatchedFault else { return marked }
        let known = line.first { $0.episode.peak == episode.peak }?.episode.finding
        let broken = knownLimits?.limits(of: episode.series, at: episode.peak).filter { !$0.holds(episode.value) }
        if line.contains(where: { $0.episode.isWatchedFault || $0.episode.finding.isWithinLimits }) {
            marked.finding.isWithinLimits = known?.isWithinLimits ?? (broken?.isEmpty == true)
        }
        marked.finding.pendingSide =
            marked.finding.isWithinLimits
            ? nil : known?.pendingSide ?? broken?.first(where: \.states.isEmpty)?.finding(episode.value).side
        return marked
    }

    func isUnguarded(_ series: Series) -> Bool { knownLimits?.limits(of: series).isEmpty == true }

    /// - Parameter time: Until when the value has held, if that is after its reading.
    func holdsLimits(_ row: LiveReading, at time: Instant? = nil) -> Bool {
        knownLimits?.limits(of: row.series, at: time ?? row.metric.time).areBroken(by: row.metric.value) == false
    }

    /// Whether it breaks a limit, or is the silence of something that has one.
    func isWatched(_ episode: AnomalyEpisode) -> Bool {
        episode.isWatchedFault
            || (episode.kind == .silence
                && ([episode.series.metric] + episode.types).contains {
                    !valueLimits.limits(of: Series(device: episode.series.device, metric: $0)).isEmpty
                })
    }

    func isOnOtherSide(_ value: Double, of episode: AnomalyEpisode) -> Bool {
        episode.isOnOtherSide(of: value, valueLimits.limits(of: episode.series))
    }

    /// What the owner of the broken limit wants done.
    func advice(on alert: Alert) -> String? {
        guard alert.what == .limit else { return nil }
        let episode = alert.episode
        guard episode.kind == .fleet else {
            return valueLimits.limits(of: episode.series).first { $0.id == episode.finding.limitID }?.clauses.advice
        }
        // An incident does not say which limits its members break, so it gets only advice that all of theirs give.
        let all = alert.members.keys.lazy.flatMap {
            valueLimits.limits(of: Series(device: $0, metric: episode.series.metric))
        }
        let texts = Set(all.filter { $0.priority == alert.priority }.map(\.clauses.advice))
        return texts.count == 1 ? texts.first ?? nil : nil
    }

    /// Whether it is an anomaly of a dropped metric, or the silence of a spare that waits for its fitter. The old sensor
    /// keeps the watch until then.
    func isDropped(_ line: AlertLine) -> Bool {
        guard line.kind == .silence else { return line.kind == .anomaly && names.isDropped(line.series) }
        return names.fittings.move(of: line.series.device).map { $0.takenOver == nil } == true
    }

    /// The priority that follows from the symptom and its duration.
    func priority(of entry: AlertEntry, at now: Instant) -> AlarmPriority {
        let (alert, episode) = (entry.alert, entry.episode)
        switch alert.what {
        case .limit: return episode.finding.priority ?? .low
        case .contact: return .medium
        case .far:
            // One reading proves little, however long until the next. A new series may just be in another state.
            let lasted = (episode.end ?? now).microseconds(since: alert.times == 1 ? episode.start : alert.through)
            return lasted >= limits.farIsMediumAfter && entry.hasSeveralReadings && !episode.usual.isEmpty
                ? .medium : .low
        case .silence:
            // A silent device's limits cannot be checked, so the silence inherits their priority.
            let series = (episode.metrics ?? [episode.series.metric]).map {
                Series(device: episode.series.device, metric: $0)
            }
            return series.flatMap { valueLimits.limits(of: $0) }.map(\.priority).max() ?? .low
        case .pattern: return episode.finding.kind == .shifted ? .medium : .low
        case .level, .stuck, .drift, .together, .peers, .forecast, .due, .system: return .low
        }
    }
}
