import Core
import Ports
import Telemetry

/// Episodes of one metric that began on many devices together, reported as one alert.
struct FleetIncident: Hashable, Sendable {
    /// A member episode that has not ended.
    struct Member: Hashable, Sendable {
        let line: AlertLine
        let start: Instant
    }

    var alert: Alert
    /// The affected devices, up to `fleetMembersMax`.
    private(set) var devices: Set<DeviceID> = []
    /// The first few device ids in sort order, for the reason text.
    private var names: [DeviceID] = []
    /// The reason of the worst member, if that has broken a limit.
    private var worstLimit: String?
    var open: Set<Member> = []
    /// The latest end among the members that have ended.
    var lastEnd: Instant
    /// Of silences: the earliest time at which a member's next reading was due. The common cause came before it.
    private var firstDue: Instant?
    /// When to report the incident; nil once it is reported.
    var tellAt: Moment?
    /// When the last member joined, by this node's clock.
    var joinedAt: Moment
    /// Whether the filter accepts any member.
    var isWanted = false
    /// Whether all members are known. Initially false for an incident restored from another sender.
    var isWhole = true

    var isOver: Bool { alert.episode.end != nil }
    var group: AlertGroup { AlertGroup(metric: alert.episode.series.metric, kind: alert.cause) }

    /// Whether the episode belongs to this incident. One that outlasts the incident is a separate alarm.
    func covers(_ episode: AnomalyEpisode, _ limits: AlertLimits) -> Bool {
        let (first, last, start) = (alert.episode.start, alert.through, episode.start)
        if sharesCause(episode) || spans(start) { return !isOver || episode.end != nil }
        guard !isOver else { return false }
        return start >= first.advanced(byMicroseconds: -limits.fleetWindow)
            && start <= last.advanced(byMicroseconds: limits.fleetJoinWindow)
            && start <= first.advanced(byMicroseconds: limits.fleetSpanMax)
    }

    /// Whether the episode is a silence that could have begun at the same moment as all the members.
    private func sharesCause(_ episode: AnomalyEpisode) -> Bool {
        alert.cause == .silence && episode.kind == .silence && !episode.isSilenceOfSeries
            && episode.start <= firstDue ?? alert.through
            && episode.due >= alert.through
    }

    /// Whether the episode began together with the members but its device is not counted yet.
    func lacks(_ episode: AnomalyEpisode, _ limits: AlertLimits) -> Bool {
        (alert.includes(episode) || sharesCause(episode)) && devices.count < limits.fleetMembersMax
            && !devices.contains(episode.series.device)
    }

    /// Whether `start` lies between the starts of the first and last members.
    func spans(_ start: Instant) -> Bool { start >= alert.episode.start && start <= alert.through }

    init(_ alert: Alert, lastEnd: Instant, tellAt: Moment?, joinedAt: Moment) {
        self.alert = alert
        self.lastEnd = lastEnd
        self.tellAt = tellAt
        self.joinedAt = joinedAt
    }

    mutating func join(
        _ entry: AlertEntry, in line: AlertLine, isWanted: Bool, _ now: Moment, _ limits: AlertLimits
    ) {
        let member = entry.episode
        if devices.count < limits.fleetMembersMax, devices.insert(member.series.device).inserted {
            names.append(member.series.device)
            names.sort()
            if names.count > limits.fleetNamesMax { names.removeLast() }
        }
        alert.through = max(alert.through, member.start)
        alert.devices = max(alert.devices, devices.count)
        firstDue = min(firstDue ?? member.due, member.due)
        joinedAt = now
        self.isWanted = self.isWanted || isWanted
        noteLimit(of: member)
        if member.score > alert.episode.score {
            alert.episode = alert.episode.with(peakOf: member, end: alert.episode.end)
        }
        if let end = member.end {
            lastEnd = max(lastEnd, end)
        } else if open.count < limits.fleetMembersMax {
            open.insert(Member(line: line, start: member.start))
        }
        // A restored incident keeps the previous sender's reason until all its devices are known again.
        if devices.count == alert.devices { alert.episode = alert.episode.with(reason: reason) }
    }

    /// - Returns: true if the member is now the worst of all.
    mutating func takePeak(of member: AnomalyEpisode) -> Bool {
        guard member.score > alert.episode.score, !isOver else { return false }
        noteLimit(of: member)
        alert.episode = alert.episode.with(peakOf: member, end: nil)
            .with(reason: devices.count == alert.devices ? reason : alert.episode.reason)
        return true
    }

    private mutating func noteLimit(of member: AnomalyEpisode) {
        guard member.score >= alert.episode.score, member.limitSide != nil else { return }
        worstLimit = String(member.reason.prefix { $0 != ";" })
    }

    /// A human-readable summary with the device count and some names.
    private var reason: String {
        let more = alert.devices > names.count ? " and \(alert.devices - names.count) more" : ""
        let verb = alert.cause == .silence ? "fell silent" : "became anomalous"
        let list = names.map(\.text).joined(separator: ", ")
        return "\(alert.devices) devices \(verb) together: \(list)\(more)"
            + (worstLimit.map { ReasonText.worstMark + $0 } ?? "")
    }
}

extension AnomalyEpisode {
    func with(reason: String) -> Self {
        var episode = AnomalyEpisode(
            id: id, kind: kind, series: series, start: start, peak: peak, end: end, score: score, value: value,
            reason: reason, model: model)
        (episode.limitSince, episode.ending) = (limitSince, ending)
        return episode
    }
}
