import Detection
import Ports
import Telemetry

/// A derived reading that corrects another of the same time (docs/develop/decisions/0061).
///
/// It is judged as a late one, so the detector learns each time once. If the other was its series' newest, it then
/// becomes the value that `/latest` shows and that limits watch.
struct Replacement {
    private let reading: Reading
    private let verdict: Verdict

    init(_ reading: Reading, _ verdict: Verdict) { (self.reading, self.verdict) = (reading, verdict) }

    func apply(to open: inout SlotCore.Open, _ faults: inout FaultWatch, _ models: ModelRegistry) {
        let (series, time, value) = (reading.series, reading.time, reading.value)
        guard var state = open.series[series], state.time == time, state.value != value else { return }
        let (known, isHistory) = (models.limits.limits(of: series), state.verdict.isLate)
        var shown = Verdict(
            result: verdict.result, score: verdict.score, model: verdict.model, isLate: isHistory,
            reason: verdict.reason)
        var watched = SeriesState.Watched()
        if let broken = state.limits.take(value, at: time, until: time, known, usual: state.usual) {
            shown = state.verdict(on: value, at: time, breaking: broken.limit, isLate: isHistory)
            if broken.isNew, !isHistory {
                watched.faults = [AnomalyEpisode(broken, in: series, value, at: time, shown)]
            }
        } else if shown.result == .learning, let model = state.modelToEnd(of: series, models.limits) {
            shown = Verdict(result: .normal, score: 0, model: model, isLate: isHistory)
        }
        if state.limits.waitingSince != nil { watched.due = state.heardAt }
        // The live feed leaves late readings out, so the slot's next round must end the former value's alarm.
        if state.verdict.result == .anomaly, !known.isEmpty { state.keepVigil { $0.isFound = true } }
        state.value = value
        state.amend(shown)
        open.series[series] = state
        faults.take(watched)
    }
}
