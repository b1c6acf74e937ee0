package import Detection
package import Ports
package import Telemetry

/// Finds the series of which the store has readings that their owner cannot account for, however those came there
/// (docs/develop/decisions/0042). It goes by each series' count of readings, which the commits of all releases keep.
package struct RollCall: Sendable {
    /// A series to compare with the store. It comes up again until it is passed to `settle`.
    package struct Question: Sendable {
        package let listed: ListedSeries
        /// Whether the owner has no state of it.
        package var isStray = true
        /// Only later readings matter. If nil, the series is adopted whatever its readings.
        package var after: Instant?
        /// Set if the count shows readings that another owner may have scored: the latest time that they can have.
        fileprivate var foreignThrough: Instant?
        /// See `Vigil.fastThrough`.
        fileprivate var ownThrough = Instant.distantPast

        /// Drops the verdicts of other owners, because `MissedReadings` takes a verdict for this owner's own. They stay
        /// if a reading from the future shows that a fast clock was corrected.
        package func asMissed(_ points: [HistoryPoint]) -> [HistoryPoint] {
            guard let foreignThrough, points.allSatisfy({ $0.time <= foreignThrough }) else { return points }
            return points.map {
                $0.time <= ownThrough ? $0 : HistoryPoint(time: $0.time, value: $0.value, score: 0, result: .unscored)
            }
        }
    }

    private enum Presence: Equatable {
        case held(newest: Instant)
        case absent, retired
    }

    /// What the last call knew of a series.
    private struct Mark {
        /// The number of stored readings that are accounted for.
        var count: Int64
        /// From then on, the series is compared whatever its count.
        var dueAt = Instant.distantPast
        var presence: Presence
    }

    private struct Sheet {
        /// By `ListedSeries.id`.
        var marks: [Int64: Mark] = [:]
        var suspects: Set<Series> = []
        /// When to call the slot, if no round comes before.
        var dueAt: Moment?
    }

    private var sheets = [Sheet?](repeating: nil, count: Slot.count)
    private var roundsCount = 0

    /// About this many series are listed at once. The embedded store reads all its series for each page.
    private static let pageSeries = 350_000

    package init() {}

    /// - Returns: nil unless this node owns the slot and has loaded it.
    package static func states(of slot: SlotCore) -> SeriesStates? {
        slot.holder == .me && !slot.awaitsRows ? slot.series : nil
    }

    /// Has a series compared without waiting for a round.
    package mutating func suspect(_ series: Series, now: Moment) {
        let index = Int(Slot(of: series.device).number)
        if sheets[index] == nil { sheets[index] = Sheet() }
        sheets[index]?.suspects.insert(series)
        sheets[index]?.dueAt = now
    }

    /// The slots to list and `call` now, in pages.
    /// - Parameter slots: All, by their numbers.
    /// - Parameter isRound: Whether to take all of the owner's. A deletion can cancel out a missed reading in a count, so
    ///   each round also compares all series of one slot.
    package mutating func due(among slots: [SlotStatus], isRound: Bool, now: Moment) -> [[Slot]] {
        if isRound {
            roundsCount += 1
            let turn = roundsCount % Slot.count
            for id in sheets[turn].map({ Array($0.marks.keys) }) ?? [] { sheets[turn]?.marks[id]?.dueAt = .distantPast }
        }
        var (pages, room) = ([[Slot]](), 0)
        for (index, slot) in slots.enumerated() {
            if !slot.isOwned { sheets[index] = nil }
            guard slot.isLoaded, isRound || sheets[index].map({ $0.dueAt.map { $0 <= now } == true }) != false else {
                continue
            }
            let sheet = sheets[index] ?? Sheet(dueAt: now.advanced(byMicroseconds: SeriesState.backlogGrace))
            sheets[index] = sheet
            guard isRound || sheet.dueAt.map({ $0 <= now }) == true else { continue }
            if room <= 0 { (pages, room) = (pages + [[]], Self.pageSeries) }
            pages[pages.count - 1].append(Slot(UInt16(index)))
            room -= max(slot.seriesCount, sheet.marks.count)
        }
        return pages
    }

    /// Stands for `call` if the store has no series of a loaded slot.
    package mutating func call(empty slot: Slot) {
        if sheets[Int(slot.number)] != nil { sheets[Int(slot.number)] = Sheet() }
    }

    /// - Parameter listed: All stored series of the slot.
    package mutating func call(_ listed: [ListedSeries], in slot: SlotCore, now: Moment, at wall: Instant) -> [Question]
    {
        let index = Int(slot.slot.number)
        guard let states = Self.states(of: slot), let old = sheets[index] else { return [] }
        var (sheet, questions) = (Sheet(marks: Dictionary(minimumCapacity: listed.count)), [Question]())
        for one in listed {
            let (known, isSuspect) = (old.marks[one.id], old.suspects.contains(one.series))
            let number = states.number(of: one.series)
            let presence: Presence =
                number.map { .held(newest: states[at: $0]?.time ?? .distantPast) }
                ?? (one.isRetired ? .retired : .absent)
            let isAwaited = number.flatMap { states[at: $0]?.isAwaited } ?? true
            var mark = Self.mark(after: known, presence, stored: one.readingsCount, isAwaited: isAwaited)
            if isSuspect { mark.dueAt = .distantPast }
            sheet.marks[one.id] = mark
            // A series that still reports mends its own state.
            let reports = !isAwaited && known?.presence != presence && !isSuspect
            guard !reports, mark.count != one.readingsCount || mark.dueAt <= wall else { continue }
            if let number, let state = states[at: number] {
                let quietAt = state.heardAt.advanced(byMicroseconds: SeriesState.backlogGrace)
                if quietAt <= now {
                    questions.append(Self.question(one, state, hasSurplus: one.readingsCount > mark.count, at: wall))
                } else if isAwaited || isSuspect {
                    sheet.dueAt = min(quietAt, sheet.dueAt ?? quietAt)
                }
            } else if one.isRetired {
                // Without a saved time, the last readings before the retirement may come from a fast clock.
                let unsaved = isSuspect ? .epoch : one.lastHeard.advanced(byMicroseconds: Alert.aheadMax)
                questions.append(Question(listed: one, after: one.retiredWith ?? unsaved))
            } else if known?.presence == .absent {
                questions.append(Question(listed: one))
            } else {
                // One absence may be a hand-over or a deletion that is under way.
                sheet.dueAt = now
            }
        }
        sheets[index] = sheet
        return questions
    }

    /// A state that has advanced here accounts for one reading, so a slow series costs no search.
    private static func mark(after known: Mark?, _ presence: Presence, stored: Int64, isAwaited: Bool) -> Mark {
        guard let known else { return Mark(count: isAwaited ? stored : 1, presence: presence) }
        guard known.presence != presence else { return known }
        guard !isAwaited, case .held(let old) = known.presence, case .held(let new) = presence, old < new else {
            return Mark(count: stored, presence: presence)
        }
        return Mark(count: min(known.count &+ 1, stored), dueAt: known.dueAt, presence: presence)
    }

    private static func question(_ listed: ListedSeries, _ state: SeriesState, hasSurplus: Bool, at wall: Instant)
        -> Question
    {
        var question = Question(listed: listed, isStray: false, after: MissedReadings(of: state, at: wall).searchAfter)
        if hasSurplus, let time = state.time, question.after == time, !state.isBeforeStep(at: wall) {
            let lead = min(max(0, time.microseconds(since: state.lastHeard)), Alert.aheadMax)
            question.foreignThrough = wall.advanced(byMicroseconds: lead + ReadingAge.aheadMin)
            question.ownThrough = state.vigil?.fastThrough ?? time
        }
        return question
    }

    /// - Parameter first: The time of the first later reading, if there is one. One from the future waits for its time.
    package mutating func settle(_ question: Question, first: Instant?, at wall: Instant) {
        let (listed, pending) = (question.listed, first.flatMap { $0 >= wall ? $0 : nil })
        if let pending, let through = question.foreignThrough, pending <= through { return }
        let index = Int(Slot(of: listed.series.device).number)
        sheets[index]?.marks[listed.id]?.count = listed.readingsCount
        sheets[index]?.marks[listed.id]?.dueAt = pending ?? .distantFuture
    }

    /// Gives a stray the state that another owner has saved, or else one from its stored readings.
    /// - Returns: The silences that ended; nil if the slot cannot take it now.
    package static func adopt(
        _ stray: ListedSeries, saved: LatestRow?, _ points: [HistoryPoint], into slot: inout SlotCore,
        _ models: inout ModelRegistry, now: Moment, at wall: Instant
    ) -> [SilenceEnd]? {
        guard states(of: slot) != nil, var open = slot.takeOpen() else { return nil }
        defer { slot.state = .open(open) }
        let name = stray.series
        guard open.series[name] == nil, slot.tombstones[name.device] ?? .distantPast < stray.firstSeen else {
            return []
        }
        slot.checkLimitsAgain()
        if let saved { return open.take([saved], but: slot.tombstones, now) }
        let found = FoundReadings(name: name, points: points, received: min(stray.firstSeen, wall)...wall)
        let ended = found.judge(in: &slot, &open, &models, now, at: wall)
        // What is older than the device's first receipt was imported, and only its timestamps tell its rhythm.
        // A clock that is behind has dated that receipt too early, and the newest reading stands in for it.
        let ahead = points.last.flatMap { $0.time.microseconds(since: wall) > ReadingAge.aheadMin ? $0.time : nil }
        var imported = Rhythm()
        for (one, next) in zip(points, points.dropFirst())
        where (ahead ?? stray.firstSeen).microseconds(since: next.time) > ReadingBatch.historyAge {
            imported.take(next.time.microseconds(since: one.time), from: one.time)
        }
        if open.series[name]?.verdict.isLate == false { open.series[name]?.rhythm.learn(from: imported) }
        // An old reading must not bring its device out of hiding, unless it is new since a retirement.
        open.series[name]?.isHeard = points.contains { stray.isRetired || $0.time > stray.lastHeard }
        return ended
    }
}
