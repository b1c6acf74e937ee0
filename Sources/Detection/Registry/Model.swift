package import Telemetry

/// One version of a model that scores a metric.
package enum Model: Hashable, Sendable {
    /// A streaming model that scores a reading against its series' history. Starling trains these itself.
    case detector(Detector)
    /// A stateless, imported model that scores each value on its own.
    indirect case forest(ForestModel)

    package var id: ModelID {
        switch self {
        case .detector(let detector): detector.id
        case .forest(let forest): forest.id
        }
    }

    /// Number of training readings.
    package var readingsCount: Int {
        switch self {
        case .detector(let detector): detector.readingsCount
        case .forest(let forest): forest.readingsCount
        }
    }

    /// The same parameters under another name and version.
    package func renamed(_ id: ModelID) -> Model {
        switch self {
        case .detector(let detector):
            .detector(
                Detector(
                    id: id, world: detector.world, familiarity: detector.familiarity, cycles: detector.cycles,
                    readingsCount: detector.readingsCount))
        case .forest(let forest):
            .forest(ForestModel(id: id, forest: forest.forest, readingsCount: forest.readingsCount) ?? forest)
        }
    }

    /// Scores a reading and updates the state. Every kind of model updates it, so that it is warm if a streaming model
    /// is activated later.
    ///
    /// - Parameter time: Must be later than the series' last reading. Use `assess(_:at:frozen:)` for late ones.
    package func assess(_ value: Double, at time: Instant, isInvalid: Bool = false, state: inout DetectorState)
        -> Detector.Assessment
    {
        switch self {
        case .detector(let detector):
            return detector.assess(value, at: time, isInvalid: isInvalid, state: &state)
        case .forest(let forest):
            return state.learn(value, at: time, isInvalid: isInvalid) ?? forest.assess(value)
        }
    }

    /// Scores a reading without applying the alarm rules.
    func unusualness(of value: Double, at time: Instant, state: inout DetectorState) -> Detector.Assessment {
        switch self {
        case .detector(let detector): detector.unusualness(of: value, at: time, state: &state)
        case .forest: assess(value, at: time, state: &state)
        }
    }

    /// Scores a late reading without changing the state.
    package func assess(_ value: Double, at time: Instant, frozen state: DetectorState) -> Detector.Assessment {
        switch self {
        case .detector(let detector): detector.assess(value, at: time, frozen: state)
        case .forest(let forest): forest.assess(value)
        }
    }

    /// See `Detector.expected`. Nil for a forest, whose normal values need not form one range.
    package func expected(after state: DetectorState) -> ClosedRange<Double>? {
        switch self {
        case .detector(let detector): detector.expected(after: state)
        case .forest: nil
        }
    }

    /// Converts an assessment to a verdict. Only a score strictly above the threshold is an anomaly.
    package func verdict(_ found: Detector.Assessment, isLate: Bool) -> Verdict {
        var verdict = Verdict(
            result: Detector.result(score: found.score), score: min(found.score, Detector.scoreMax),
            model: found.isError ? Detector.errorModel : id, isLate: isLate)
        if found.reason != nil { verdict = verdict.with(found.finding) }
        return verdict
    }
}
