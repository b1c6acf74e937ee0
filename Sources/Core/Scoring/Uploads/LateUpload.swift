import Detection
import Ports
import Telemetry

/// What an owner notes while late readings of a series arrive. It is neither stored nor handed over.
struct LateUpload: Hashable, Sendable {
    private struct State: Hashable, Sendable {
        let value: Double
        let time: Instant
        let stay: StateWatch.LateStay
    }

    private var records = UnpolledRecords()
    private var last: State?
    private var receivedAt = Instant.epoch

    func isOver(at time: Instant) -> Bool { time.microseconds(since: receivedAt).magnitude >= SeriesPast.keptFor }

    /// Judges a late reading by itself, besides its limits. An `UploadReview` later sees it among its neighbours.
    static func verdict(
        on reading: ReadingArrival, of series: Series, in state: inout SeriesState, _ models: inout ModelRegistry,
        _ now: Moment
    ) -> Verdict {
        func normal(_ model: ModelID) -> Verdict { Verdict(result: .normal, score: 0, model: model, isLate: true) }
        // An import raises no alarm, and a value of the newest reading's time is judged when it replaces that one.
        let isUploaded = !reading.isHistory && reading.time != state.time
        if state.isMeasurement(reading.value, of: series, models) {
            if isUploaded, reading.lag > ReadingBatch.historyAge { UploadReview.note(reading.time, in: &state, now) }
            let verdict = state.detector.verdict(on: reading, of: series, isLate: true, &models)
            return state.hasStates && verdict.result == .learning ? normal(StateWatch.model) : verdict
        }
        guard models.roles.role(of: series) == .watched else { return normal(SeriesRole.storedModel) }
        guard isUploaded, let time = state.time else { return normal(StateWatch.model) }
        var watch =
            state.states ?? StateWatch(since: state.detector.learnsSince ?? reading.time, last: (state.value, time))
        let verdict = follow(reading, in: &state) { $0.judge(state: reading, in: &watch) }
        state.states = watch
        if verdict.result == .anomaly { state.unsaved.noteNews() }
        return verdict
    }

    /// Call it with the final verdict on each reading that is late or old, and is no history.
    static func records(
        of reading: ReadingArrival, of series: Series, _ verdict: Verdict, in open: inout SlotCore.Open,
        _ models: inout ModelRegistry
    ) -> SeriesState.Watched {
        let isLearned = verdict.result == .anomaly && verdict.priority == nil
        guard isLearned || open.series[series]?.hasVigil == true, var state = open.series[series],
            isLearned
                ? reading.lag > ReadingBatch.historyAge || state.verdict.result == .learning
                : state.vigil?.upload != nil
        else { return SeriesState.Watched() }
        let isReviewed =
            verdict.model != StateWatch.model && state.detector.learnedInterval != nil
            && UploadPass.rules(for: series, &models) != nil
        // Only a far value is an anomaly by itself. Any other has the verdict of the series' present alarm.
        if isLearned, isReviewed, verdict.isLate, verdict.finding.map({ $0.sign != .far || $0.isRate }) == true {
            return SeriesState.Watched()
        }
        let step = state.rhythm.isRegular ? state.rhythm.interval / 2 * 3 : 0
        // A reading of a fault may look good without its neighbours.
        let isProof = !isReviewed && verdict.isLate && verdict.result == .normal && verdict.priority == nil
        let found = follow(reading, in: &state) {
            isLearned
                ? $0.records.take(
                    AnomalyEpisode(in: series, reading.value, at: reading.time, verdict), step: step)
                : $0.records.take(good: reading.time, isProof: isProof)
        }
        open.series[series]?.vigil = state.vigil
        return SeriesState.Watched(faults: found)
    }

    private static func follow<Result>(
        _ reading: ReadingArrival, in state: inout SeriesState, _ change: (inout LateUpload) -> Result
    ) -> Result {
        var upload = state.vigil?.upload ?? LateUpload()
        upload.receivedAt = reading.receivedAt
        defer { state.keepVigil { $0.upload = upload } }
        return change(&upload)
    }

    private mutating func judge(state reading: ReadingArrival, in watch: inout StateWatch) -> Verdict {
        let pause = last.map { reading.time.microseconds(since: $0.time).magnitude } ?? .max
        let neighbour = pause <= AnomalyEpisode.gapMax ? last : nil
        if let neighbour, neighbour.stay.isCounted { watch.spend(Int64(pause), in: neighbour.value) }
        let stay =
            neighbour.flatMap { $0.value == reading.value ? $0.stay : nil }
            ?? watch.enter(late: reading.value, at: reading.time)
        last = State(value: reading.value, time: reading.time, stay: stay)
        return StateWatch.verdict(on: reading.value, isRare: stay.isRare, isLate: true)
    }
}
