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
    /// Nil if the members have no common key, or 0.3 has chosen them.
    var key: IncidentKey?
    /// The lowest place that has all members.
    private var area: Place?
    /// When the incident of a site last got a new device, and when one outside its area.
    private(set) var growth = DeliveryPlan.Growth()
    /// The devices whose episodes this sender has heard, up to `fleetMembersMax`.
    private(set) var devices: Set<DeviceID> = []
    /// The first few device ids in sort order, for the finding.
    private var names: [DeviceID] = []
    /// A finding that has the worst broken limit, if there is one.
    @Indirect private var worstLimit: Finding
    var open: Set<Member> = []
    /// The start from which it takes members. Late readings do not move it.
    private let firstStart: Instant
    /// The latest end among the members that have ended.
    var lastEnd: Instant
    /// Of silences: the earliest time at which a member's next reading was due. The common cause came before it.
    private var firstDue: Instant?
    /// When to report the incident; nil once it is reported.
    var tellAt: Moment?
    /// When the last member joined, by this node's clock.
    var joinedAt: Moment
    /// When to look again whether a member swings.
    private var waitsUntil = Moment(microseconds: .min)
    /// Whether `lastEnd` has yet to follow a corrected end.
    private var isCorrected = false
    /// Whether the filter accepts any member.
    var isWanted = false
    /// Whether all members are known. Initially false for an incident restored from another sender.
    var isWhole = true

    var isOver: Bool { alert.episode.end != nil }
    /// Nil while all members that have ended have recovered.
    var ending: Ending? { alert.members.values.compactMap(\.ending).max() }
    var isOfSite: Bool { key?.site != nil }
    var group: AlertGroup { AlertGroup(metric: alert.episode.series.metric, kind: alert.cause) }

    /// Whether the episode belongs to this incident. One that outlasts the incident is a separate alarm.
    func covers(_ episode: AnomalyEpisode, _ limits: AlertLimits) -> Bool {
        let (first, last, start) = (firstStart, alert.through, episode.start)
        if lists(episode) || sharesCause(episode) || (spans(start) && !isOfSite) {
            return !isOver || episode.end != nil
        }
        let pace = limits.pace(inSite: isOfSite)
        return !isOver && start >= first.advanced(byMicroseconds: -pace.window)
            && start <= last.advanced(byMicroseconds: pace.gap) && start <= first.advanced(byMicroseconds: pace.span)
    }

    /// Whether a member's row stands for the episode. A new sender may hear that with a later start than its true one.
    func lists(_ episode: AnomalyEpisode) -> Bool {
        let device = episode.series.device
        guard let row = alert.members[device], AlertLine(episode).group == group else { return false }
        guard episode.start > row.start else { return alert.includes(episode) }
        return row.end.map { episode.end ?? .distantFuture <= $0 } ?? (!isWhole && !devices.contains(device))
    }

    /// When the incident ends unless a device joins; nil while too many are affected.
    func endsAt(_ limits: AlertLimits) -> Moment? {
        let isKnown = isWhole || (alert.listsAllMembers && alert.members.values.allSatisfy { $0.end != nil })
        return !isOver && isKnown && open.count <= alert.devices / limits.fleetLeftOneIn
            ? max(waitsUntil, joinedAt.advanced(byMicroseconds: limits.fleetJoinWindow)) : nil
    }

    /// Whether the episode is a silence that could have begun at the same moment as all the members.
    func sharesCause(_ episode: AnomalyEpisode) -> Bool {
        alert.cause == .silence && episode.kind == .silence && !episode.isSilenceOfSeries
            && episode.start <= firstDue ?? alert.through
            && episode.due >= alert.through
    }

    /// Whether the episode began together with the members but its device is not counted yet.
    func lacks(_ episode: AnomalyEpisode, _ limits: AlertLimits) -> Bool {
        guard !isOver, devices.count < limits.fleetMembersMax, !devices.contains(episode.series.device) else {
            return false
        }
        return lists(episode) || sharesCause(episode)
            || (!isOfSite && episode.start <= alert.through && episode.due >= firstStart)
    }

    /// Whether `start` lies between the starts of the first and last members.
    func spans(_ start: Instant) -> Bool { start >= firstStart && start <= alert.through }

    init(_ alert: Alert, lastEnd: Instant, tellAt: Moment?, joinedAt: Moment) {
        self.alert = alert
        self.lastEnd = alert.members.values.compactMap(\.end).reduce(lastEnd, max)
        let unmoved = alert.members.values.filter { $0.corrections == 0 }.map(\.start)
        firstStart = unmoved.count == alert.members.count ? alert.episode.start : unmoved.min() ?? alert.through
        self.tellAt = tellAt
        self.joinedAt = joinedAt
        worstLimit = alert.episode.finding
    }

    mutating func join(
        _ entry: AlertEntry, in place: Place?, isWanted: Bool, _ step: Step, _ limits: AlertLimits
    ) {
        let (member, line, isListed) = (entry.episode, AlertLine(entry.episode), lists(entry.episode))
        let before = area
        widen(to: place ?? .whole)
        if isOfSite, tellAt == nil, alert.members[member.series.device] == nil {
            (growth.devices, growth.area) = (step.time, area == before ? growth.area : step.time)
        }
        if devices.count < limits.fleetMembersMax, devices.insert(member.series.device).inserted {
            names.append(member.series.device)
            names.sort()
            if names.count > limits.fleetNamesMax { names.removeLast() }
        }
        if devices.contains(member.series.device) { list(member, isListed: isListed) }
        if !isListed { alert.through = max(alert.through, member.start) }
        alert.devices = max(alert.devices, alert.members.count)
        firstDue = min(firstDue ?? member.due, member.due)
        joinedAt = step.moment
        self.isWanted = self.isWanted || isWanted
        describe(with: member)
        if let end = member.end {
            lastEnd = max(lastEnd, end)
        } else if open.count < limits.fleetMembersMax {
            open.insert(Member(line: line, start: entry.firstStart))
        }
    }

    /// Finds the area of the listed members, whose episodes a new sender has yet to hear.
    mutating func locate(by names: NameCatalogue) {
        area = nil
        for device in alert.members.keys { widen(to: names.places[device] ?? .whole) }
    }

    private mutating func widen(to place: Place) {
        area = sequence(first: area ?? place) { $0.parent }.first { $0.contains(place) }
    }

    private mutating func list(_ episode: AnomalyEpisode, isListed: Bool) {
        let old = alert.members[episode.series.device]
        var start = episode.start
        if let old, isListed, episode.end ?? .distantFuture > old.start {
            // Only a later start opens a row again, as for a silence that a late reading had cancelled.
            start = old.start.advanced(byMicroseconds: old.end != nil && episode.end == nil ? 1 : 0)
        }
        var new = IncidentMember(start: start, end: episode.end, ending: episode.end == nil ? nil : episode.ending)
        if let old, old.end ?? start <= start { new.corrections = old.corrections }
        alert.members[episode.series.device] = old?.joined(with: new) ?? new
    }

    mutating func end(_ member: Member, at end: Instant, because why: Ending?) {
        open.remove(member)
        lastEnd = max(lastEnd, end)
        guard let row = alert.members[member.line.series.device] else { return }
        let ending = [row.ending, why].compactMap(\.self).max()
        alert.members[member.line.series.device] = IncidentMember(
            start: row.start, end: end, ending: ending, corrections: row.corrections)
    }

    /// Gives a member that has ended the end that late readings show. Call `takeCorrections` afterwards.
    mutating func correct(_ entry: AlertEntry, from old: Instant?) {
        let episode = entry.episode
        guard var row = alert.members[episode.series.device], old != nil, row.end == old,
            AlertLine(episode).group == group
        else {
            return
        }
        (row.end, row.corrections) = (episode.end, min(row.corrections, .max - 1) + 1)
        (alert.members[episode.series.device], isCorrected) = (row, true)
    }

    mutating func takeCorrections() {
        guard exchange(&isCorrected, with: false) else { return }
        alert.corrections = min(alert.corrections, .max - 1) + 1
        lastEnd = alert.members.values.compactMap(\.end).max() ?? lastEnd
        if isOver { alert.episode.end = max(lastEnd, alert.episode.peak) }
    }

    /// The entries of the members that have ended.
    private func ended(in lines: AlarmLines) -> some Sequence<AlertEntry> {
        alert.members.lazy.flatMap { [alert] device, row in
            lines[AlertLine(Series(device: device, metric: alert.episode.series.metric), alert.cause)].filter {
                $0.isOver && $0.episode.end == row.end
            }
        }
    }

    /// Whether a member is beyond its opposite limit, whose `for` has yet to show if that is a fault.
    mutating func awaitsSwing(in lines: AlarmLines, _ limits: AlertLimits, now: Moment) -> Bool {
        guard ended(in: lines).contains(where: { $0.oppositeSince != nil && $0.episode.ending == nil }) else {
            return false
        }
        waitsUntil = now.advanced(byMicroseconds: limits.reviewEvery)
        return true
    }

    /// The reason for a member's end can become known after that end.
    mutating func takeEndings(from lines: AlarmLines, at time: Instant) {
        // A new sender hears no episode of a series that was dropped or retired, so nothing shows a recovery.
        for (device, row) in alert.members where row.end == nil && !devices.contains(device) {
            let line = AlertLine(Series(device: device, metric: alert.episode.series.metric), alert.cause)
            end(Member(line: line, start: row.start), at: max(time, row.start), because: .unwatched)
        }
        for episode in ended(in: lines).map(\.episode) where episode.ending != nil {
            guard let row = alert.members[episode.series.device] else { continue }
            let known = IncidentMember(
                start: row.start, end: row.end, ending: episode.ending, corrections: row.corrections)
            alert.members[episode.series.device] = row.joined(with: known)
        }
    }

    mutating func bury(_ device: DeviceID, at time: Instant) {
        guard let row = alert.members[device], row.start < time, row.end ?? time >= time else { return }
        alert.members[device] = IncidentMember(
            start: row.start, end: time, ending: .deleted, corrections: row.corrections)
    }

    /// Whether a member has a worse value or an earlier time than the incident shows.
    func lags(behind entry: AlertEntry) -> Bool {
        let member = entry.episode
        guard
            entry.incident == alert.id || open.contains(Member(line: AlertLine(member), start: entry.firstStart))
                || (entry.isOver && entry.alert.times == 1 && AlertLine(member).group == group
                    && alert.members[member.series.device]?.end == member.end)
        else { return false }
        return member.score > alert.episode.score || earlierStart(of: entry) != nil
            || member.limitBrokenSince ?? .distantFuture < alert.episode.limitSince ?? .distantFuture
    }

    mutating func follow(_ entry: AlertEntry) {
        describe(with: entry.episode)
        guard let start = earlierStart(of: entry), var row = alert.members[entry.episode.series.device] else { return }
        (row.start, row.corrections) = (start, min(row.corrections, .max - 1) + 1)
        alert.members[entry.episode.series.device] = row
        alert.episode = alert.episode.with(start: min(alert.episode.start, start), end: alert.episode.end)
    }

    private func earlierStart(of entry: AlertEntry) -> Instant? {
        let start = entry.episode.start
        guard let row = alert.members[entry.episode.series.device], row.end == entry.episode.end else { return nil }
        return start < min(row.start, entry.firstStart) ? start : nil
    }

    /// Brings the peak and the finding up to date.
    private mutating func describe(with member: AnomalyEpisode) {
        var finding = alert.episode.finding
        let since = [alert.episode.limitSince, member.limitBrokenSince].compactMap(\.self).min()
        if member.score >= alert.episode.score, member.limitSide != nil { worstLimit = member.finding }
        if member.score > alert.episode.score {
            alert.episode = alert.episode.with(peakOf: member, end: alert.episode.end)
        }
        alert.episode.limitSince = since
        // A restored incident keeps the previous sender's finding until all its devices are known again.
        if devices.count == alert.devices, !isOver || alert.members.values.allSatisfy({ $0.end != nil }) {
            finding = .group(
                of: alert.devices, naming: names, more: alert.devices - names.count, isSilence: alert.cause == .silence,
                worst: worstLimit)
        }
        alert.episode.finding = finding.ranked(like: alert.episode.finding)
    }
}
