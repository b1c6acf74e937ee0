import Detection
import Ports
import Telemetry

/// A further value for the time of a series' newest reading. A door has changed twice within one tick of its clock, or a
/// derived reading corrects another (docs/develop/decisions/0061).
///
/// It is judged as a late one, so the detector learns each time once. It then becomes the value that `/latest` shows
/// and that limits watch.
struct Replacement {
    private let reading: Reading
    private let verdict: Verdict

    init(_ reading: Reading, _ verdict: Verdict) { (self.reading, self.verdict) = (reading, verdict) }

    /// Of two values with one time, the one that was received later holds. History counts only as part of a live backlog.
    static func isDue(for arrival: SeriesState.Arrival, in state: borrowing SeriesState) -> Bool {
        guard state.time == arrival.time, state.value != arrival.value, !state.verdict.isLate else { return false }
        let pause = arrival.receivedAt.microseconds(since: state.lastHeard)
        return pause >= 0 && !arrival.isCorrection && (!arrival.isHistory || pause < SeriesState.backlogGrace)
    }

    /// A stored value beyond a limit, which an owner took for the newest time just before it died.
    init?(lostBy state: SeriesState, of series: Series, among points: [HistoryPoint], _ known: [AlarmLimit]) {
        guard state.isAwaited, state.vigil?.isTied != true, !state.verdict.isLate, !known.areBroken(by: state.value),
            let lost = points.last(where: { $0.time == state.time && known.areBroken(by: $0.value) })
        else { return nil }
        self.init(Reading(series: series, time: lost.time, value: lost.value), state.verdict)
    }

    /// - Returns: The reading's verdict.
    @discardableResult
    func apply(to open: inout SlotCore.Open, _ faults: inout FaultWatch, _ models: ModelRegistry) -> Verdict {
        let (series, time, value) = (reading.series, reading.time, reading.value)
        guard var state = open.series[series], state.time == time, state.value != value else { return verdict }
        let (known, isHistory) = (models.limits.limits(of: series), state.verdict.isLate)
        var shown = verdict
        shown.isLate = isHistory
        var watched = SeriesState.Watched()
        if let broken = state.limits.take(value, at: time, until: time, known, usual: state.usual) {
            shown = state.verdict(on: value, at: time, breaking: broken.limit, isLate: isHistory)
            if broken.isNew, !isHistory {
                watched.faults = [AnomalyEpisode(broken, in: series, value, at: time, shown)]
                watched.faults[0].isFurther = state.verdict.result == .anomaly
            }
        } else if shown.result == .learning, let model = state.modelToEnd(of: series, models.limits) {
            shown = Verdict(result: .normal, score: 0, model: model, isLate: isHistory)
        }
        if state.limits.waitingSince != nil { watched.due = state.heardAt }
        // The store has no order within one time, so the slot's rounds must end the former value's alarm.
        if state.verdict.result == .anomaly, !known.isEmpty { state.keepVigil { $0.isFound = true } }
        if let last = state.vigil?.rechecks.indices.last {
            state.keepVigil { $0.rechecks[last].ties.note(value, holdingAt: time) }
        }
        if known.areBroken(by: state.value) { state.keepVigil { $0.isTied = true } }
        if state.vigil?.struckAt != nil { state.keepVigil { $0.struckAt = nil } }
        state.value = value
        state.amend(shown)
        open.series[series] = state
        faults.take(watched)
        return shown
    }
}
