import Ports
import Telemetry

/// An episode that is a candidate for an incident.
struct GroupedEpisode: Hashable, Sendable {
    let line: AlertLine
    let start: Instant
    /// For a silence, when the next reading was due.
    let due: Instant
    let heard: Moment
    let isOfLimit: Bool
    var key: IncidentKey
    /// Whether it began with many others, of which none had its key.
    var isLeftOver = false

    /// Somebody must walk to a broken limit, so only that keeps its site in a fault of the whole fleet.
    var keyInWave: IncidentKey { isOfLimit ? key : key.withoutSite }

    func isPart(of entry: AlertEntry) -> Bool {
        entry.episode.start <= start && start <= entry.episode.end ?? .distantFuture
    }
}

/// Finds the episodes of one group that have a common cause.
struct IncidentSearch: Hashable, Sendable {
    typealias Found = (key: IncidentKey, members: [GroupedEpisode])

    /// The latest time at which many devices of the fleet failed together. Each key gets its own incident of it.
    private struct Wave: Hashable, Sendable {
        let span: ClosedRange<Instant>
        var formed: Set<IncidentKey> = []
        var devices: Set<DeviceID> = []
        /// The lines that `takeWave` has not given yet.
        var lines: [AlertLine] = []

        func covers(_ one: GroupedEpisode) -> Bool { one.start <= span.upperBound && one.due >= span.lowerBound }

        mutating func add(_ line: AlertLine) { if devices.insert(line.series.device).inserted { lines.append(line) } }
    }

    private var all: [GroupedEpisode] = []
    private var wave: Wave?

    /// - Parameter isMember: It has joined an incident, and only counts towards its wave.
    mutating func add(_ one: GroupedEpisode, isMember: Bool, _ limits: AlertLimits) {
        if !isMember { all.append(one) }
        if wave?.covers(one) == true, wave?.devices.count ?? 0 < limits.entriesMax { wave?.add(one.line) }
    }

    mutating func follow(_ circles: Circles) {
        for index in all.indices { all[index].key = circles.key(of: all[index].line.series, all[index].line.kind) }
    }

    /// Gives each line of the wave once, if that has enough devices.
    mutating func takeWave(if isMany: (Int) -> Bool) -> [AlertLine] {
        guard let lines = wave?.lines, isMany(wave?.devices.count ?? 0) else { return [] }
        wave?.lines = []
        return lines
    }

    /// Removes and returns the members of new incidents.
    /// - Parameter entry: Gives the present state of a candidate.
    mutating func take(
        ofActive count: Int, _ circles: Circles, _ limits: AlertLimits, now: Moment,
        entry: (GroupedEpisode) -> AlertEntry?
    ) -> [Found] {
        let isSilence = all.first?.line.kind == .silence
        let old = now.advanced(byMicroseconds: isSilence ? -limits.silencesKept : -limits.lookBack)
        let recent = all.filter { $0.heard > old && entry($0)?.incident == nil }
        var (late, rest): ([GroupedEpisode], [GroupedEpisode]) = ([], [])
        all = []
        // Drop the oldest starts, which exceed what an incident can track.
        for one in recent.sorted(by: Self.isBefore).suffix(2 * limits.fleetMembersMax) {
            if let wave, wave.covers(one), !wave.formed.contains(one.keyInWave) {
                late.append(one)
            } else if one.isLeftOver {
                all.append(one)
            } else {
                rest.append(one)
            }
        }
        var found = divide(late)
        while let members = isSilence
            ? SilenceGroup.take(from: &rest, limits)
            : Self.take(limits.fleetDevices(ofActive: count), from: &rest, limits.pace(inSite: false)),
            let first = members.first?.start, let last = members.last?.start
        {
            let due = members.reduce(Instant.distantFuture) { min($0, $1.due) }
            let end = max(due, last.advanced(byMicroseconds: limits.fleetJoinWindow))
            wave = Wave(span: (isSilence ? last : first)...end)
            for one in members { wave?.add(one.line) }
            found += divide(members)
        }
        var sites: [IncidentKey: [GroupedEpisode]] = [:]
        let left = exchange(&all, with: []) + rest
        let lastStarts = Dictionary(left.map { ($0.key, $0.start) }, uniquingKeysWith: max)
        for one in left {
            // An upload brings faults that are over by now, but had lasted until the others began.
            let needed = min(one.start.advanced(byMicroseconds: limits.siteWindow), lastStarts[one.key] ?? one.start)
            let lasts =
                one.key.site != nil
                && entry(one).map { $0.episode.end.map { one.isOfLimit && $0 > needed } ?? !$0.alert.isDoubtful }
                    == true
            if lasts { sites[one.key, default: []].append(one) } else { all.append(one) }
        }
        for (key, own) in sites {
            let needed = max(limits.fleetDevicesMin, circles.size(of: key.site ?? .whole) / limits.siteOneIn)
            var own = own.sorted(by: Self.isBefore)
            while let members = Self.take(needed, from: &own, limits.pace(inSite: true)) {
                found.append((key, members))
            }
            all += own
        }
        return found.sorted { Self.isBefore($0.members[0], $1.members[0]) }
    }

    private static func isBefore(_ one: GroupedEpisode, _ other: GroupedEpisode) -> Bool {
        (one.start, one.line) < (other.start, other.line)
    }

    /// Divides episodes of the wave by their keys. A device that is alone with its key stays a candidate.
    private mutating func divide(_ episodes: [GroupedEpisode]) -> [Found] {
        var found: [Found] = []
        for (key, members) in Dictionary(grouping: episodes, by: \.keyInWave) {
            if members.contains(where: { $0.line.series.device != members[0].line.series.device }) {
                wave?.formed.insert(key)
                found.append((key, members))
                continue
            }
            for var one in members {
                one.isLeftOver = true
                all.append(one)
            }
        }
        return found
    }

    /// Removes the first window with enough distinct devices, and the episodes that follow closely.
    private static func take(_ needed: Int, from all: inout [GroupedEpisode], _ pace: AlertLimits.Pace)
        -> [GroupedEpisode]?
    {
        var counts: [DeviceID: Int] = [:]
        var low = 0
        for high in all.indices {
            counts[all[high].line.series.device, default: 0] += 1
            while all[high].start.microseconds(since: all[low].start) > pace.window {
                let device = all[low].line.series.device
                counts[device] = counts[device].flatMap { $0 > 1 ? $0 - 1 : nil }
                low += 1
            }
            guard counts.count >= needed else { continue }
            var end = high + 1
            while end < all.count, all[end].start.microseconds(since: all[end - 1].start) <= pace.gap,
                all[end].start.microseconds(since: all[low].start) <= pace.span
            {
                end += 1
            }
            defer { all.removeSubrange(low..<end) }
            return Array(all[low..<end])
        }
        return nil
    }
}

extension AlertEntry {
    var incident: AlertID? { if case .member(let id) = fate { id } else { nil } }
}
