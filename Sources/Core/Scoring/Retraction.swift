package import Detection
package import Ports
package import Telemetry

/// Takes back the newest readings of a series: those of an import that is undone, or results in whose place a late operand
/// leaves none (docs/develop/decisions/0061).
package struct Retraction: Hashable, Sendable {
    package let series: Series
    /// The time of the newest of them.
    package let through: Instant
    /// The newest reading that stays.
    package let remaining: ReadingChoice.Key?

    package init(of series: Series, through: Instant, remaining: ReadingChoice.Key?) {
        (self.series, self.through, self.remaining) = (series, through, remaining)
    }

    /// Changes nothing if the series has a newer reading by now.
    /// - Returns: false if the slot does not have its states.
    package func apply(to slot: inout SlotCore, _ models: inout ModelRegistry) -> Bool {
        guard !slot.awaitsRows, var open = slot.takeOpen() else { return false }
        defer { slot.state = .open(open) }
        guard var state = open.series[series], let time = state.time, time <= through else { return true }
        let former = state
        defer { slot.faults.take(end(of: former, at: time, leaving: open.series[series])) }
        guard let remaining else {
            open.series = SeriesStates(open.series.filter { $0.key != series })
            open.indexPanels()
            return true
        }
        guard remaining.time <= time else { return true }
        // As after a clock that went back, the state must replace a stored one with a later time.
        state.keepVigil {
            ($0.timeBeforeStep, $0.hasStepped) = (max(through, $0.timeBeforeStep ?? time), true)
            $0.heldFor += min(time.microseconds(since: remaining.time), AlarmLimit.patienceMax)
        }
        state.time = remaining.time
        state.unsaved.noteNews()
        open.series[series] = state
        let arrival = SeriesState.Arrival(time: remaining.time, value: remaining.value, receivedAt: state.lastHeard)
        let verdict = LateUpload.verdict(on: arrival, of: series, in: &state, &models, state.heardAt)
        let present = Reading(series: series, time: remaining.time, value: remaining.value)
        Replacement(present, verdict).apply(to: &open, &slot.faults, models)
        return true
    }

    /// Records the end of the former result's alarm, unless the one that stays has the same fault. An older result shows
    /// no recovery.
    private func end(of former: SeriesState, at time: Instant, leaving state: SeriesState?) -> SeriesState.Watched {
        guard former.verdict.result == .anomaly, !former.verdict.isLate else { return .init() }
        var end = AnomalyEpisode(in: series, former.value, at: time, former.verdict)
        if let state, state.verdict.result == .anomaly, state.verdict.priority != nil || former.verdict.priority == nil,
            !end.isOnOtherSide(of: AnomalyEpisode(in: series, state.value, at: time, state.verdict))
        {
            return .init()
        }
        end = end.with(id: end.id.with("end"), end: nil)
        end.ending = .deleted
        return .init(faults: [end])
    }
}
