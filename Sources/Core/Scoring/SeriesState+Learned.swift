package import Detection
package import Telemetry

/// Chooses what judges a reading besides its limits: the detector, the watch of states, or nothing.
extension SeriesState {
    /// Call it before the state takes the reading.
    /// - Returns: Also whether the series stays out of its device's panel.
    mutating func learnedVerdict(
        on reading: Arrival, of series: Series, isLate: Bool, _ models: inout ModelRegistry
    ) -> (verdict: Verdict, isApart: Bool) {
        func normal(_ model: ModelID) -> (Verdict, Bool) {
            (Verdict(result: .normal, score: 0, model: model, isLate: isLate || reading.isHistory), true)
        }
        guard models.roles.role(of: series) == .watched else { return normal(SeriesRole.storedModel) }
        guard hasStates || StateWord.isCode(reading.value) else {
            var verdict = detector.verdict(on: reading, of: series, isLate: isLate, &models)
            if isLate { verdict = replayed(reading, of: series, alone: verdict, &models) }
            return (verdict, verdict.model == Detector.errorModel)
        }
        // An import raises no alarm, and a value of the newest reading's time is judged when it replaces that one.
        if isLate, reading.isHistory || reading.time == time, states?.isState(reading.value) ?? true {
            return normal(StateWatch.model)
        }
        let last = time.map { (value: value, time: $0) }
        if states == nil { states = StateWatch(since: detector.learnsSince ?? reading.time, last: last) }
        if isLate {
            if let verdict = verdict(onLateState: reading) { return (verdict, true) }
        } else if let verdict = states?.take(reading.value, at: reading.time, after: last, isLate: reading.isHistory) {
            return (verdict, true)
        }
        var measured = detector.verdict(on: reading, of: series, isLate: isLate, &models)
        if isLate { measured = replayed(reading, of: series, alone: measured, &models) }
        // Only a normal reading ends the alarm of a rare state.
        return measured.result == .learning ? normal(StateWatch.model) : (measured, true)
    }

    /// - Parameter alone: The verdict on the late reading's distance from the usual range.
    private mutating func replayed(_ reading: Arrival, of series: Series, alone: Verdict, _ models: inout ModelRegistry)
        -> Verdict
    {
        guard !reading.isHistory, reading.lag > ReadingBatch.historyAge, alone.model != Detector.errorModel,
            detector.learnsUntil == nil,
            case .detector(let rules) = models.rememberedModel(for: series.metric) ?? .detector(.untrained)
        else { return alone }
        var verdicts = vigil?.lateVerdicts ?? LateVerdicts()
        let found = verdicts.judge(reading, by: rules, beside: detector)
        keepVigil { $0.lateVerdicts = verdicts }
        return alone.result == .anomaly ? alone : found ?? alone
    }

    /// - Returns: nil for a measurement.
    private mutating func verdict(onLateState reading: Arrival) -> Verdict? {
        guard var watch = states, watch.isState(reading.value) else { return nil }
        var verdicts = vigil?.lateVerdicts ?? LateVerdicts()
        let verdict = verdicts.judge(state: reading, in: &watch)
        states = watch
        keepVigil { $0.lateVerdicts = verdicts }
        if verdict.result == .anomaly { unsaved.noteNews() }
        return verdict
    }

    /// Passes a reading on to the comparison with its peers, unless it is a sensor's error.
    mutating func sample(_ reading: Reading, isApart: Bool, _ models: inout ModelRegistry) {
        let isExcluded = isApart && (hasStates || models.roles.role(of: reading.series) != .watched)
        if isExcluded || !isApart { models.peers.add(detector.sample(of: reading, isApart: isExcluded)) }
    }

    /// When the detector will have learned what is usual. Nil once it has, and if it does not judge the series.
    package func learnsUntil(as series: Series, _ models: ModelRegistry) -> Instant? {
        guard let until = detector.learnsUntil, !hasStates else { return nil }
        return models.roles.role(of: series) == .watched ? until : nil
    }

    /// Whether the detector may learn from a reading of the past.
    func isMeasurement(_ reading: Arrival, of series: Series, _ models: ModelRegistry) -> Bool {
        !(states?.isState(reading.value) ?? StateWord.isCode(reading.value))
            && models.roles.role(of: series) == .watched
    }
}
