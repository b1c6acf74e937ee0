package import Detection
package import Ports
package import Telemetry

/// Keeps a node's `Situation` true (docs/develop/decisions/0076). The owner of a cue follows its readings, and all other
/// nodes take its word, for as long as it repeats that.
package struct CueWatch: Sendable {
    /// An owner's word on one cue.
    package struct Report: Hashable, Sendable {
        package let cue: Cue
        package let track: CueTrack

        package init(_ cue: Cue, _ track: CueTrack) { (self.cue, self.track) = (cue, track) }
    }

    private struct Entry: Sendable {
        var track = CueTrack()
        /// When an owner last vouched for it, and when a call last brought a reading.
        var confirmedAt: Moment
        var fedAt = Moment(microseconds: .min)
        /// This node's last report of it; nil while another is the owner.
        var told: (revision: UInt64, at: Moment)?
    }

    /// Further cues are unknown, so their limits apply.
    private static let cuesMax = 200_000
    /// In microseconds: an owner repeats a pause so often, and a pause that nobody repeats ends after so long.
    private static let repeatEvery: Int64 = 20_000_000
    private static let trustedFor: Int64 = 90_000_000

    private var index = CueIndex()
    private var entries: [Cue: Entry] = [:]
    private var revision: UInt64 = 0
    private var expiredAt = Moment(microseconds: .min)
    private var changes = CueChanges()
    /// The cues whose stored readings are needed, each from this time on.
    private var unread: [Cue: Instant] = [:]

    package init() {}

    package var isIdle: Bool { index.isEmpty && entries.isEmpty }
    package var hasUnread: Bool { !unread.isEmpty }

    /// Puts new limits in force. A new circumstance counts as awaited until the caller clears that.
    package mutating func use(_ limits: LimitIndex, in models: inout ModelRegistry, at wall: Instant) {
        let old = exchange(&models.limits, with: limits)
        models.limits.situation = old.situation
        models.limits.situation.clock = models.clock
        var known = index.circumstances
        if limits.circumstantial != old.circumstantial { index = CueIndex(limits.circumstantial.values) }
        // After a replacement, another sensor may be the cue.
        if !known.isEmpty, limits.fittings != old.fittings { known = [] }
        for new in index.circumstances.subtracting(known) { models.limits.situation.awaited[new] = wall }
    }

    /// Call it before the call is scored, so that the order of the readings in a message does not count.
    package mutating func take(
        _ call: ScoreCall, _ models: inout ModelRegistry, now: Moment, slot: (DeviceID) -> SlotCore
    ) {
        guard !index.isEmpty else { return }
        let cues = call.series.map { index.cues(of: $0, models.limits.fittings) }
        let places = Dictionary(grouping: (0..<call.count).filter { !cues[Int(call.seriesIndices[$0])].isEmpty }) {
            Int(call.seriesIndices[$0])
        }
        for (number, own) in places.sorted(by: { $0.key < $1.key }) {
            let state = slot(call.series[number].device).series?[call.series[number]]
            for (cue, need) in cues[number] {
                let sieve = CueSieve(cue, state, models)
                if entries[cue] == nil, let time = state?.time { ask(for: cue, need, before: time) }
                edit(cue, need, &models, now) { entry in
                    entry.fedAt = now
                    return own.count { entry.track.add(sieve.word(for: call.values[$0]), at: call.times[$0]) } > 0
                }
            }
        }
    }

    /// Compares the tracks with the states of a slot. Only those show a silence, and what came before a restart.
    package mutating func survey(_ slot: SlotCore, _ models: inout ModelRegistry, now: Moment, at wall: Instant) {
        guard !index.isEmpty, let states = RollCall.states(of: slot) else { return }
        for series in states.indices.map(states.series) {
            for (cue, need) in index.cues(of: series, models.limits.fittings) {
                guard let state = states[series], let time = state.time else { continue }
                if entries[cue]?.track.newest ?? .distantPast < time, time <= wall { ask(for: cue, need, before: time) }
                let sieve = CueSieve(cue, state, models)
                edit(cue, need, &models, now) { entry in
                    let old = entry.track
                    sieve.align(&entry.track, fedAt: entry.fedAt, now: now, at: wall)
                    return entry.track != old
                }
            }
        }
    }

    /// - Returns: A cue, and the times whose stored readings `take` needs, after the last one before them.
    package mutating func nextUnread() -> (cue: Cue, span: Range<Instant>)? {
        guard let (cue, from) = unread.popFirst() else { return nil }
        return (cue, from..<max(from, entries[cue]?.track.newest ?? from))
    }

    package mutating func take(
        stored points: [HistoryPoint], of cue: Cue, in slot: SlotCore, _ models: inout ModelRegistry, now: Moment
    ) {
        guard let need = index.cues(of: cue.series, models.limits.fittings)[cue] else { return }
        let sieve = CueSieve(cue, slot.series?[cue.series], models)
        edit(cue, need, &models, now) { entry in
            points.count { entry.track.add(sieve.word(for: $0.value), at: $0.time, isFollowed: true) } > 0
        }
    }

    /// What this node has told since a cursor, oldest first.
    package func reports(since cursor: UInt64, countMax: Int) -> (reports: [Report], cursor: UInt64) {
        guard cursor != revision else { return ([], cursor) }
        let news = entries.compactMap { cue, entry in
            entry.told.flatMap {
                $0.revision > cursor ? (revision: $0.revision, report: Report(cue, entry.track)) : nil
            }
        }.sorted { $0.revision < $1.revision }
        let page = news.prefix(countMax)
        return (page.map(\.report), page.count < news.count ? page.last?.revision ?? cursor : revision)
    }

    package mutating func take(
        _ reports: [Report], _ models: inout ModelRegistry, now: Moment, slot: (DeviceID) -> SlotCore
    ) {
        for report in reports where RollCall.states(of: slot(report.cue.series.device)) == nil {
            let need = index.cues(of: report.cue.series, models.limits.fittings)[report.cue] ?? CueIndex.Need()
            edit(report.cue, need, isOwn: false, &models, now) { entry in
                entry.track.follow(report.track)
                return true
            }
        }
    }

    /// Ends the pauses that no owner vouches for any more, and forgets old cues.
    package mutating func expire(_ models: inout ModelRegistry, now: Moment, at wall: Instant) {
        guard now.microseconds(since: expiredAt) >= Self.repeatEvery else { return }
        expiredAt = now
        for (cue, var entry) in entries where now.microseconds(since: entry.confirmedAt) > Self.trustedFor {
            let need = index.cues(of: cue.series, models.limits.fittings)[cue]
            entry.track.fallSilent(at: wall)
            entry.told = nil
            let isKept = need != nil && now.microseconds(since: entry.confirmedAt) < CueTrack.keptFor
            entries[cue] = isKept ? entry : nil
            publish(isKept ? entry.track : CueTrack(), of: cue, need ?? CueIndex.Need(), &models)
        }
    }

    /// Has the slots look at the series whose limits have begun to apply.
    package mutating func wake(_ slots: inout [SlotCore], _ models: ModelRegistry, at wall: Instant) {
        if !changes.isEmpty { exchange(&changes, with: CueChanges()).wake(&slots, models, at: wall) }
    }

    /// Whether `wake` has anything to do.
    package var hasChanges: Bool { !changes.isEmpty }

    /// Readings of up to a day ago may still be judged, or checked again.
    private mutating func ask(for cue: Cue, _ need: CueIndex.Need, before time: Instant) {
        let from = max(
            entries[cue]?.track.newest ?? .distantPast,
            time.advanced(byMicroseconds: -need.reach - ReadingBatch.bufferedAgeMax))
        if unread.count < Self.cuesMax { unread[cue] = min(from, unread[cue] ?? from) }
    }

    /// - Parameter change: Returns whether the pauses may have changed.
    private mutating func edit(
        _ cue: Cue, _ need: CueIndex.Need, isOwn: Bool = true, _ models: inout ModelRegistry, _ now: Moment,
        _ change: (inout Entry) -> Bool
    ) {
        guard entries.count < Self.cuesMax || entries[cue] != nil else { return }
        var entry = entries.removeValue(forKey: cue) ?? Entry(confirmedAt: now)
        let hasChanged = change(&entry)
        if hasChanged { publish(entry.track, of: cue, need, &models) }
        let isDue = entry.told.map {
            entry.track.present == .failed && now.microseconds(since: $0.at) >= Self.repeatEvery
        }
        if isOwn, hasChanged || isDue != false {
            revision += 1
            entry.told = (revision, now)
        }
        if !isOwn { entry.told = nil }
        entry.confirmedAt = now
        entries[cue] = entry
    }

    private mutating func publish(_ track: CueTrack, of cue: Cue, _ need: CueIndex.Need, _ models: inout ModelRegistry)
    {
        let (old, pauses) = (models.limits.situation.pauses[cue] ?? CuePauses(), track.pauses)
        guard old != pauses else { return }
        models.limits.situation.pauses[cue] = pauses.spans.isEmpty ? nil : pauses
        // The pauses before the track's start have only been forgotten.
        let known = old.spans.clamped(to: (track.runs.first?.first ?? .distantFuture) ..< .distantFuture)
        changes.note(cue, need, appliesFrom: known.subtracting(pauses.spans).all.first?.lowerBound)
    }
}
