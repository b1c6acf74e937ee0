package import Detection
package import Ports
package import Telemetry

/// Saves a state seldom, and gets it back from the stored readings since (docs/develop/decisions/0084).
package enum StateReplay {
    /// Divides the changed devices of a slot into those that must be saved now, and those that can wait.
    package struct Waiting: Sendable {
        package var due: Set<DeviceID> = []
        /// The waiting devices that have reported since the last call.
        package var heard: [DeviceID] = []
        /// The number of readings that a replay of the waiting devices would take.
        package var readingsCount = 0
    }

    /// A device's series are saved together, because they judge each other. One that has gone quiet is saved long before
    /// it counts as silent, and so before anybody can retire it.
    package static func takeWaiting(in slot: inout SlotCore, now: Moment) -> Waiting {
        var waiting = Waiting()
        guard var open = slot.takeOpen() else { return waiting }
        for chain in open.series.chains {
            var (due, heard): (Int?, Int?)
            for number in chain where mustBeSaved(&open.series[at: number], now) { due = number }
            if let due {
                waiting.due.insert(open.series.series(at: due).device)
                continue
            }
            for number in chain where open.series[at: number]?.isChanged == true {
                waiting.readingsCount += open.series[at: number]?.unsaved.trailCount ?? 0
                guard open.series[at: number]?.isHeard == true else { continue }
                open.series[at: number]?.isHeard = false
                heard = number
            }
            if let heard { waiting.heard.append(open.series.series(at: heard).device) }
        }
        slot.state = .open(open)
        return waiting
    }

    /// Has the next flush save these devices, because the store has not learned that they reported.
    package static func putBack(_ heard: Set<DeviceID>, in slot: inout SlotCore) {
        guard var open = slot.takeOpen() else { return }
        for device in heard { for number in open.series.numbers(of: device) { open.series[at: number]?.markHeard() } }
        slot.state = .open(open)
    }

    /// Whether a replay from this state would also know when the next readings were received.
    static func mayStandIn(after state: borrowing SeriesState) -> Bool {
        state.age.map(RowTrail.isTimely) == true && mayStart(from: state)
    }

    private static func mayStart(from state: borrowing SeriesState) -> Bool {
        guard let age = state.age else { return false }
        return RowTrail.mayFollow(age, state.verdict) && !needsVigil(state) && !state.limits.isBeyond
    }

    /// Whether the state keeps notes that a replay would not give. It does find the gaps that wait for a `Recheck`.
    @inline(__always) static func needsVigil(_ state: borrowing SeriesState) -> Bool {
        guard state.hasVigil, var vigil = state.vigil else { return false }
        (vigil.afterImport, vigil.clockLead) = (nil, ClockLead())
        if !vigil.rechecks.contains(where: \.isBeforeStep) { vigil.rechecks = [] }
        return vigil != Vigil()
    }

    /// - Parameter place: Unchanged. Passing the state by value would copy it.
    private static func mustBeSaved(_ place: inout SeriesState?, _ now: Moment) -> Bool {
        guard place?.isChanged == true, let state = place.take() else { return false }
        let mayWait =
            state.unsaved.mayWait(interval: state.rhythm.usualInterval) && mayStandIn(after: state)
            && now.microseconds(since: state.heardAt) < min(state.silentAfter / 2, RowTrail.lengthMax)
        place = state
        return !mayWait
    }

    /// The rows that their owner would have saved after the last readings of their trails. Those gave no fault and ended no
    /// silence, so nothing has to be told.
    /// - Parameter former: Gives the limits that have been replaced since a time, oldest first.
    package static func rows(
        of saved: SavedRows, _ models: ModelRegistry, at wall: Instant, former: (Instant) -> [FormerLimits]
    ) -> [LatestRow] {
        guard let oldest = saved.rows.lazy.filter({ saved.later[$0.series] != nil }).map(\.lastHeard).min() else {
            return saved.rows
        }
        let periods = LimitPeriods(former(oldest), before: models.limits, at: wall)
        var replayed: [Series: LatestRow] = [:]
        for rows in Dictionary(grouping: saved.rows, by: \.series.device).values
        where rows.contains(where: { saved.later[$0.series] != nil }) {
            let states = rows.map { (name: $0.series, state: SeriesState($0)) }
            // Only the state from before a device's silence can end it in the store.
            let last = rows.compactMap { saved.silentSince[$0.series] }.min() ?? .distantFuture
            var readings: [Reading] = []
            for (row, named) in zip(rows, states) where mayStart(from: named.state) {
                let trail = RowTrail.of(row, among: saved.later[row.series] ?? [], at: wall).prefix { $0.time <= last }
                readings += periods.unbroken(trail, after: row)
                    .map { Reading(series: row.series, time: $0.time, value: $0.value) }
            }
            readings.sort { ($0.time, $0.series) < ($1.time, $1.series) }
            for row in replay(readings, on: states, models, periods) { replayed[row.series] = row }
        }
        return saved.rows.map { replayed[$0.series] ?? $0 }
    }

    /// The saved states with the newest values of their trails, which is all that `/latest` needs.
    package static func heads(of saved: SavedRows, at wall: Instant) -> SeriesStates {
        SeriesStates(
            saved.rows.lazy.map { row in
                var state = SeriesState(row)
                if let later = saved.later[row.series], mayStart(from: state),
                    let last = RowTrail.of(row, among: later, at: wall).last
                {
                    (state.time, state.value) = (last.time, last.value)
                    state.lastHeard = RowTrail.receipt(of: last.time, after: row.age)
                    state.amend(
                        Verdict(result: last.result, score: last.score, model: row.verdict.model, isLate: false))
                }
                return (key: row.series, value: state)
            })
    }

    /// Stops before an anomaly that the owner did not find, as after a change of the model.
    private static func replay(
        _ readings: [Reading], on states: [(name: Series, state: SeriesState)], _ known: ModelRegistry,
        _ periods: LimitPeriods
    ) -> [LatestRow] {
        guard let first = readings.first, let age = states.first(where: { $0.name == first.series })?.state.age else {
            return []
        }
        var (slot, open, models) = (SlotCore(slot: Slot(of: first.series.device)), SlotCore.Open(), known)
        for (name, state) in states { open.series[name] = state }
        open.indexPanels()
        slot.state = .open(open)
        var results: [ScoreResult] = []
        for (part, limits) in periods.parts(of: readings, after: age) {
            models.limits = limits
            var call = ScoreCall(
                origin: LogID(high: 0, low: 0), writer: WriterID(0), number: CallNumber(UInt64(part.lowerBound)))
            for reading in readings[part] {
                call.append(
                    slot: slot.slot, series: call.add(series: [reading.series]), time: reading.time,
                    value: reading.value, receivedAt: RowTrail.receipt(of: reading.time, after: age), position: .start)
            }
            _ = slot.scoreIfOpen(call, call.parts[0], now: Moment(microseconds: 0), models: &models) {
                results.append($0.result)
            }
        }
        if let odd = results.firstIndex(of: .anomaly) {
            let earlier = readings.filter { $0.time < readings[odd].time }
            return replay(earlier, on: states, known, periods)
        }
        return slot.takeChanged(atMost: states.count).map {
            var row = $0
            row.isHeard = false
            return row
        }
    }
}
