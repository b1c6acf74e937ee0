package import Detection
package import Telemetry

/// Chooses what judges a reading besides its limits: the detector, the watch of states, or nothing.
extension SeriesState {
    /// Call it before the state takes the reading as its newest. `LateUpload` judges the others.
    /// - Returns: Also whether the series stays out of its device's panel.
    mutating func learnedVerdict(on reading: Arrival, of series: Series, _ models: inout ModelRegistry) -> (
        verdict: Verdict, isApart: Bool
    ) {
        func normal(_ model: ModelID) -> (Verdict, Bool) {
            (Verdict(result: .normal, score: 0, model: model, isLate: reading.isHistory), true)
        }
        guard models.roles.role(of: series) == .watched else { return normal(SeriesRole.storedModel) }
        guard hasStates || StateWord.isCode(reading.value) else {
            let verdict = detector.verdict(on: reading, of: series, isLate: false, &models)
            return (verdict, verdict.model == Detector.errorModel)
        }
        let last = time.map { (value: value, time: $0) }
        if states == nil { states = StateWatch(since: detector.learnsSince ?? reading.time, last: last) }
        if let verdict = states?.take(reading.value, at: reading.time, after: last, isLate: reading.isHistory) {
            return (verdict, true)
        }
        let measured = detector.verdict(on: reading, of: series, isLate: false, &models)
        // Only a normal reading ends the alarm of a rare state.
        return measured.result == .learning ? normal(StateWatch.model) : (measured, true)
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
    func isMeasurement(_ value: Double, of series: Series, _ models: ModelRegistry) -> Bool {
        !(states?.isState(value) ?? StateWord.isCode(value)) && models.roles.role(of: series) == .watched
    }
}
