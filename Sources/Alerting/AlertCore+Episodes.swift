import Core
import Ports
import Telemetry

/// Handles incoming episodes.
extension AlertCore {
    mutating func hear(
        _ episode: AnomalyEpisode, _ source: EpisodeSource, priority: AlarmPriority = .low, _ step: inout Step
    ) {
        guard episode.kind != .fleet else { return }
        let line = AlertLine(episode)
        takeLatePeak(of: episode, in: line, &step)
        var entries = lines[line] ?? []
        // The episode is already fully reported. If it appears open, the source is lagging. If it ends later, late
        // readings merged it with the next one, which takes that end and keeps its own id.
        let isKnown = entries.contains { $0.knowsAll(of: episode) }
        if isKnown, episode.end == nil { return }
        let same = entries.indices.filter { entries[$0].isSame(episode) }
        let open = same.filter { !entries[$0].isOver }
        if let last = same.last, open.isEmpty {
            // A late reading ended the silence and the device is silent again: report it under a new id.
            let isNews =
                source == .live || entries[last].touched < step.moment.advanced(byMicroseconds: -2 * limits.lookEvery)
            guard entries[last].isVoid, episode.end == nil, isNews else { return }
            let again = episode.with(id: episode.id.with(episode.peak.microseconds), end: nil)
            return begin(Alert(again, fate: .unwanted), in: line, source, &step)
        }
        var new = Alert(episode, fate: .unwanted)
        new.priority = priority
        guard !open.isEmpty else { return begin(new, in: line, source, &step) }
        if let index = open.first(where: { entries[$0].becomesWorse(by: episode, limits) }),
            let past = entries[index].splitOff()
        {
            lines[line] = entries
            write(past)
            follow(entries[index], &step)
            return begin(new, in: line, source, isApart: true, &step)
        }
        let mayRename = !isKnown && !entries.contains { $0.isOver && $0.episode.id == episode.id }
        for index in open { grow(&entries[index], by: episode, in: line, mayRename: mayRename, &step) }
        lines[line] = entries
    }

    mutating func begin(
        _ new: Alert, in line: AlertLine, _ source: EpisodeSource, isApart: Bool = false,
        _ step: inout Step
    ) {
        let heard = new.episode
        guard !names.expects(heard), !isDropped(line) else { return }
        let isTaken = taken[heard.id].map { $0 != heard.series } == true
        let episode = isTaken ? heard.with(id: heard.id.with("other"), end: heard.end) : heard
        var entry = AlertEntry(new, .held, touched: step.moment)
        (entry.episode, entry.isApart) = (episode, isApart)
        for turn in endings[line] ?? [] { entry.explain(by: turn) }
        entry.alert.priority = max(new.priority, priority(of: entry, at: step.time))
        if isPaused(entry.alert, at: step.time) {
            entry.fate = .muted
            add(entry, to: line)
            if !resume(from: episode.start, in: line, &step) { noteMuted(entry, &step) }
            return
        }
        // A flapping device already has an alarm and does not count towards incidents.
        let stutters = lines[line]?.contains { $0.fate.written != nil && $0.isClosing(at: episode.start) } == true
        let mayGroup = !stutters && episode.mayJoinIncident
        if mayGroup, let incident = fleet(for: episode, isLive: source == .live, at: step.time) {
            entry.fate = .member(incident)
            join(incident, entry, &step)
            step.effects.append(.note(.grouped))
        } else {
            let wait = min(episode.due.microseconds(since: episode.start) / 4, limits.silenceHoldMax)
            let hold = line.kind.isOfDevice ? max(limits.holdBack, wait) : 0
            gather(line, from: episode.start, until: step.moment.advanced(byMicroseconds: hold))
        }
        // Episodes truncated by the row limit only appear to start together.
        if source != .storeCut, mayGroup { fleets.offer(entry, limits) }
        add(entry, to: line)
        guard closing.contains(line) else { return }
        for old in lines[line] ?? [] where old.isReplaced(by: entry, sendingSince: sendingSince, limits) {
            follow(old, &step)
        }
    }

    /// Keeps `held` in the order in which its episodes are due.
    mutating func gather(_ line: AlertLine, from start: Instant, until: Moment) {
        let place = held.lastIndex { $0.until <= until }.map { $0 + 1 } ?? 0
        held.insert(HeldEpisode(line: line, start: start, until: until), at: place)
    }

    private mutating func grow(
        _ entry: inout AlertEntry, by episode: AnomalyEpisode, in line: AlertLine, mayRename: Bool, _ step: inout Step
    ) {
        entry.touched = step.moment
        entry.missingSince = nil
        if entry.isPast(episode) { return }
        let old = entry.alert
        if episode.isWatchedFault, entry.fate == .held, episode.differs(from: old.episode, limits) {
            entry.hasVaried = true
        }
        if episode.types.count > old.episode.types.count { entry.episode.types = episode.types }
        entry.hasSeveralReadings = entry.hasSeveralReadings || episode.hasSeveralReadings
        // Until the episode is reported, prefer the store's id, which has the true start.
        let isEarlier = mayRename && entry.fate == .held && episode.start < old.episode.start
        // A fault in unscored readings has no end in the store, and becomes part of the alarm that follows it.
        let isMissed =
            mayRename && entry.fate.written != nil && episode.limitSince != nil && old.through <= step.time
            && episode.start < old.episode.start
            && old.episode.start.microseconds(since: episode.start) < limits.sameWithin
        entry.episode = entry.episode.with(
            id: isEarlier ? episode.id : nil, start: isEarlier || isMissed ? episode.start : nil,
            peakOf: episode.outranks(old.episode) ? episode : nil, end: episode.end)
        entry.episode.ending = episode.ending
        for turn in endings[line] ?? [] { entry.explain(by: turn) }
        // A worse value may score lower, while the `for` of a more urgent limit starts anew.
        let isWorse = episode.isWatchedFault && episode.isWorse(than: (entry.present ?? old.episode).value, times: 1)
        // After a clock went back, a new worst reading seems to be older than the alarm's return.
        let since = max(old.through, old.news?.start ?? .distantPast)
        let isPresent = episode.peak >= since || (episode.end == nil && episode.score > old.episode.score)
        if isPresent, isWorse || entry.present.map({ episode.score > $0.score }) == true {
            entry.present = episode
        }
        if isEarlier {
            entry.alert.through = episode.start
            for index in held.indices where held[index].line == line && held[index].start == old.episode.start {
                held[index] = HeldEpisode(line: line, start: episode.start, until: held[index].until)
            }
        }
        if case .member(let id) = entry.fate, entry.episode.score > old.episode.score,
            fleets.edit(id, { $0.takePeak(of: entry.episode) }) == true
        {
            raise(id, to: entry.alert.priority, &step)
        }
        rate(&entry, &step)
        let isGraver = entry.episode.score > old.episode.score || entry.alert.priority > old.priority
        let isChanged = isGraver || isMissed || entry.isOver || entry.episode.limitSince != old.episode.limitSince
        if isChanged, let fate = entry.fate.written { write(entry.written(fate)) }
        guard entry.isOver else { return }
        entry.standing = nil
        fleets.end(entry)
    }

    mutating func add(_ entry: AlertEntry, to line: AlertLine) {
        lines[line, default: []].append(entry)
        entriesCount += 1
        if !line.strand.isInReadings { reportedLines[line.strand, default: []].insert(line) }
        index(entry)
        if entriesCount > limits.entriesMax { forgetEntries() }
    }

    private mutating func noteMuted(_ entry: AlertEntry, _ step: inout Step) {
        let alert = entry.written(.muted)
        write(alert)
        step.effects.append(.note(.muted(alert)))
    }

    // MARK: Notifying

    /// Releases episodes whose hold time has elapsed and that joined no incident.
    mutating func releaseHeld(_ step: inout Step) {
        let due = held.prefix { $0.until <= step.moment }
        guard !due.isEmpty else { return }
        let released = ranked(Array(due), step)
        held.removeFirst(released.count)
        for one in released {
            guard !resume(from: one.start, in: one.line, &step),
                let index = lines[one.line]?.firstIndex(where: { $0.fate == .held && $0.episode.start == one.start }),
                var entry = lines[one.line]?[index]
            else { continue }
            rate(&entry, &step)
            release(&entry, &step)
            lines[one.line]?[index] = entry
        }
    }

    private mutating func release(_ entry: inout AlertEntry, _ step: inout Step) {
        let hold = hold(on: entry, step)
        let fate = hold?.fate ?? .told
        entry.fate = fate.entryFate
        guard fate != .muted else { return noteMuted(entry, &step) }
        write(entry.written(fate))
        if case .leader = hold {
            entry.isPart = true
            step.effects.append(.note(.joined(entry.written(fate))))
        }
        follow(entry, isNews: true, &step)
    }

    // MARK: Holds

    func holds(at time: Instant) -> HoldSearch {
        HoldSearch(settings: settings, names: names, pauses: pauses, causes: causes, time: time)
    }

    func hold(on entry: AlertEntry, _ step: Step) -> Hold? {
        holds(at: step.time).first(on: alarm(of: entry.written(entry.fate.written ?? .unwanted))) {
            leader(of: entry, step)
        }
    }

    func isWanted(_ episode: AnomalyEpisode, at time: Instant) -> Bool { holds(at: time).exclusion(of: episode) == nil }

    func isPaused(_ alert: Alert, at time: Instant) -> Bool {
        pauses.hold(on: Alarm(alert), isKnown: false, at: time) != nil
    }

    // MARK: Eviction

    /// Drops entries that ended too long ago for a store poll to return them.
    mutating func forgetOver(_ step: Step) {
        let line = step.moment.advanced(byMicroseconds: -2 * limits.lookBack - limits.sameWithin)
        let gone = Set(lines.values.joined().filter { $0.isOver && $0.touched < line && !awaitsLeader($0) })
        keepEntries { !($0.isOver && gone.contains($0)) }
        endings = endings.filter { lines[$0.key] != nil }
        fleets.forget(quietSince: step.moment.advanced(byMicroseconds: -2 * limits.lookBack))
        let known = Set(lines.values.joined().map(\.episode.id)).union(fleets.keys)
        let writes = outbox.writes
        outbox.forget { !known.contains($0) && !writes.has($0) }
    }

    /// Evicts a tenth of the entries at once to amortise the cost, ended ones first.
    private mutating func forgetEntries() {
        let all = lines.values.joined().filter { $0.fate != .held }
        let order = all.sorted {
            ($0.isOver ? 0 : 1, $0.touched, $0.episode.id) < ($1.isOver ? 0 : 1, $1.touched, $1.episode.id)
        }
        let gone = Set(order.prefix(max(1, limits.entriesMax / 10)).map(\.episode.id))
        keepEntries { !gone.contains($0.episode.id) }
        outbox.forget(where: gone.contains)
    }

    private mutating func keepEntries(_ isKept: (AlertEntry) -> Bool) {
        for (line, entries) in lines {
            let kept = entries.filter(isKept)
            guard kept.count < entries.count else { continue }
            lines[line] = kept.isEmpty ? nil : kept
            entriesCount -= entries.count - kept.count
            guard kept.isEmpty else { continue }
            reportedLines[line.strand]?.remove(line)
            newest[line.series] = nil
            let device = line.series.device
            deviceLines[device]?.all.remove(line)
            deviceLines[device]?.told.remove(line)
            if deviceLines[device]?.all.isEmpty == true { deviceLines[device] = nil }
        }
    }
}
