import Detection
import Ports
import Telemetry

/// Judges late readings besides their limits: each alone, and with its neighbours in the upload. It is neither stored nor
/// handed over.
struct LateVerdicts: Hashable, Sendable {
    private struct State: Hashable, Sendable {
        let value: Double
        let time: Instant
        let stay: StateWatch.LateStay
    }

    private var replay: DetectorReplay?
    private var last: State?
    private var receivedAt = Instant.epoch

    func isOver(at time: Instant) -> Bool { time.microseconds(since: receivedAt).magnitude >= SeriesPast.keptFor }

    static func verdict(
        on reading: ReadingArrival, of series: Series, in state: inout SeriesState, _ models: inout ModelRegistry
    ) -> Verdict {
        func normal(_ model: ModelID) -> Verdict { Verdict(result: .normal, score: 0, model: model, isLate: true) }
        guard models.roles.role(of: series) == .watched else { return normal(SeriesRole.storedModel) }
        guard state.states?.isState(reading.value) ?? StateWord.isCode(reading.value) else {
            let verdict = verdict(onMeasurement: reading, of: series, in: &state, &models)
            return state.hasStates && verdict.result == .learning ? normal(StateWatch.model) : verdict
        }
        // An import raises no alarm, and a value of the newest reading's time is judged when it replaces that one.
        guard !reading.isHistory, let time = state.time, reading.time != time else { return normal(StateWatch.model) }
        var watch =
            state.states ?? StateWatch(since: state.detector.learnsSince ?? reading.time, last: (state.value, time))
        var verdicts = state.vigil?.lateVerdicts ?? LateVerdicts()
        let verdict = verdicts.judge(state: reading, in: &watch)
        state.states = watch
        state.keepVigil { $0.lateVerdicts = verdicts }
        if verdict.result == .anomaly { state.unsaved.noteNews() }
        return verdict
    }

    private static func verdict(
        onMeasurement reading: ReadingArrival, of series: Series, in state: inout SeriesState,
        _ models: inout ModelRegistry
    ) -> Verdict {
        let alone = state.detector.verdict(on: reading, of: series, isLate: true, &models)
        guard !reading.isHistory, reading.lag > ReadingBatch.historyAge, alone.model != Detector.errorModel,
            reading.time != state.time, state.detector.learnsUntil == nil,
            case .detector(let rules) = models.rememberedModel(for: series.metric) ?? .detector(.untrained)
        else { return alone }
        var verdicts = state.vigil?.lateVerdicts ?? LateVerdicts()
        let found = verdicts.judge(reading, by: rules, beside: state.detector)
        state.keepVigil { $0.lateVerdicts = verdicts }
        return alone.result == .anomaly ? alone : found ?? alone
    }

    /// - Returns: nil unless a rule finds a fault.
    private mutating func judge(_ reading: ReadingArrival, by detector: Detector, beside live: DetectorState)
        -> Verdict?
    {
        receivedAt = reading.receivedAt
        replay = replay ?? DetectorReplay(of: live, from: reading.value, at: reading.time)
        guard let found = replay?.assess(reading.value, at: reading.time, by: detector, beside: live), !found.isError,
            found.reason != nil
        else { return nil }
        return Model.detector(detector).verdict(found, isLate: true)
    }

    private mutating func judge(state reading: ReadingArrival, in watch: inout StateWatch) -> Verdict {
        let pause = last.map { reading.time.microseconds(since: $0.time).magnitude } ?? .max
        let neighbour = pause <= AnomalyEpisode.gapMax ? last : nil
        if let neighbour, neighbour.stay.isCounted { watch.spend(Int64(pause), in: neighbour.value) }
        let stay =
            neighbour.flatMap { $0.value == reading.value ? $0.stay : nil }
            ?? watch.enter(late: reading.value, at: reading.time)
        (last, receivedAt) = (State(value: reading.value, time: reading.time, stay: stay), reading.receivedAt)
        return StateWatch.verdict(on: reading.value, isRare: stay.isRare, isLate: true)
    }
}
