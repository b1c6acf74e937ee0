package import Telemetry

/// One version of a metric's model. Scores how anomalous a reading is, given the history of its series.
///
/// The raw value means little, because devices sit in different places and the daily swing exceeds most faults. Each
/// series is therefore compared with its own forecast (`EWMAResidual`). An isolation forest over (residual, step,
/// position in the metric's range) then down-weights residuals that were common in training, such as hourly load
/// spikes. Runs, levels and daily or weekly patterns come from `SeriesWatch`.
///
/// `assess` makes the verdict. An anomaly opens an alarm (`announce`), unless it is a habit or the series is new.
package struct Detector: Hashable, Sendable {
    package let id: ModelID
    package let world: MetricBaseline
    /// nil if the training readings were too few per series to learn residuals from.
    package let familiarity: ResidualFamiliarity?
    /// Number of training readings.
    package let readingsCount: Int

    /// - Precondition: `readingsCount` is not negative.
    package init(id: ModelID, world: MetricBaseline, familiarity: ResidualFamiliarity?, readingsCount: Int) {
        precondition(readingsCount >= 0, "\(readingsCount) readings")
        self.id = id
        self.world = world
        self.familiarity = familiarity
        self.readingsCount = readingsCount
    }

    /// A score and, above the alarm threshold, its reason.
    package struct Assessment: Hashable, Sendable {
        /// From 0 to 1, with the alarm threshold at 0.5. Higher is more anomalous.
        package let score: Double
        /// nil for normal readings.
        package let reason: AnomalyReason?
        /// The ranges that were usual before the alarm; empty for normal readings, and while the series is new.
        package internal(set) var usual: [ClosedRange<Double>] = []
        /// The series is a counter: the reason and the ranges are about its rise per hour.
        package internal(set) var isOfRate = false
        /// Whether an alarm is active and this reading is still far out of range.
        var isStillFar = false

        /// The reason as a verdict carries it.
        package var text: String? {
            guard let reason else { return nil }
            let prefix = (isOfRate ? ReasonText.ratePrefix : "") + (isStillFar ? ReasonText.stillFarPrefix : "")
            return ReasonText.adding(usual, to: prefix + reason.description, number: AnomalyReason.short)
        }

        package init(score: Double, reason: AnomalyReason?) {
            self.score = score
            self.reason = reason
        }
    }

    // MARK: The verdict

    /// Scores a reading and updates the state, unless the reading is not newer than the last one.
    ///
    /// - Returns: The assessment. A non-finite value is an anomaly and leaves the state unchanged.
    package func assess(_ value: Double, at time: Instant, state: inout DetectorState) -> Assessment {
        guard value.isFinite else { return Self.notFinite }
        var found = judge(EWMAResidual.bounded(value), at: time, &state)
        guard found.reason != nil else { return found }
        found.isOfRate = state.counter.isKnown
        if state.alarm.map({ $0.cause != .early }) ?? !state.watch.isNew(at: time) { found.usual = state.usual }
        if case .rare = found.reason, let usual = state.routine.contact.usual { found.usual = [usual...usual] }
        return found
    }

    private func judge(_ reading: Double, at time: Instant, _ state: inout DetectorState) -> Assessment {
        if let last = state.last, time <= last {
            return state.counter.isKnown ? Self.usual : late(reading, at: time, state)
        }
        guard let value = state.measure(reading, at: time) else {
            return state.alarm.flatMap { $0.wasOut ? lasting($0, at: time, state) : nil } ?? Self.usual
        }
        if state.changeSetPoint(for: value, at: time) { return Self.habit }
        if let isOut = state.goOn(value, at: time), let alarm = state.alarm {
            if let peak = peak(value, at: time, &state) { return peak }
            var found = isOut ? lasting(alarm, at: time, state) : Self.usual
            found.isStillFar = alarm.cause == .far && isFar(value, state.routine.before(state.watch, at: time), state)
            return found
        }
        let before = state.routine.before(state.watch, at: time)
        let earlier = state.routine.crept(to: value, at: time, before)
        let news = state.routine.take(value, at: time, before)
        let found = evidence(of: value, at: time, before, &state)
        if before.isNew, !state.counter.isKnown, state.routine.stutter.take(value, at: time, before, state.watch) {
            let edge = state.routine.stutter.edge
            let alarm = OpenAlarm(.early, at: time, value: value, offset: value - before.mean, anchor: before.mean)
            return open(alarm, .unseen(value: value, edge: edge), score: Self.routineScore, before, &state)
        }
        if let earlier, news != .rare {
            let crept = Assessment(score: max(found.score, Self.routineScore), reason: outside(value, earlier, state))
            return announce(crept, value, at: time, earlier, &state)
        }
        let isNews = Self.result(score: found.score) == .anomaly
        if let news, news == .rare || !isNews { return announce(news, found, value, at: time, before, &state) }
        return isNews ? announce(found, value, at: time, before, &state) : found
    }

    /// Scores a reading like `assess(_:at:state:)` without changing the state. Used for late readings.
    package func assess(_ value: Double, at time: Instant, frozen state: DetectorState) -> Assessment {
        var copy = state
        return assess(value, at: time, state: &copy)
    }

    /// Scores a reading without applying the alarm rules. Training uses this score.
    func unusualness(of value: Double, at time: Instant, state: inout DetectorState) -> Assessment {
        guard value.isFinite else { return Self.notFinite }
        let (isWarm, reach) = (state.residual.isWarm, state.reach)
        let found = state.take(value, at: time, world: world, isForeign: world.isForeign(value, to: state.residual))
        guard isWarm else { return assessment(.nothing, found.watched, at: state.watch.local(time)) }
        let quick = weighted(found.alone, of: value)
        state.learn(reached: quick)
        return assessment(alone(found.alone, quick: quick, reach), found.watched, at: state.watch.local(time))
    }

    private func evidence(
        of value: Double, at time: Instant, _ before: Routine.Before, _ state: inout DetectorState
    ) -> Assessment {
        let (isWarm, reach) = (state.residual.isWarm, state.reach)
        let found = state.take(value, at: time, world: world, isForeign: world.isForeign(value, to: state.residual))
        guard isWarm else { return assessment(.nothing, found.watched, at: state.watch.local(time)) }
        let quick = weighted(found.alone, of: value)
        state.learn(reached: quick)
        var alone = alone(found.alone, quick: quick, reach)
        if alone.raw > Self.quietMax, !before.isBeyond(value, by: SeriesWatch.newsPart),
            !isJump(value, at: time, before, state)
        {
            alone.raw = Self.quietMax
        }
        let isFound = found.watched.raw > 1 || found.watched.lasting != nil
        let watched = isFound && isSlight(found.watched, at: time, state) ? .none : found.watched
        return assessment(alone, watched, at: state.watch.local(time))
    }

    /// Whether a finding is improbable but harmless: noise has such runs weekly, and a standstill may recur nightly.
    private func isSlight(_ found: SeriesWatch.Finding, at time: Instant, _ state: DetectorState) -> Bool {
        switch found.raw > 1 ? found.reason : found.lasting {
        case .level(let deviations): abs(deviations) < Self.slightDeviations
        case .run(let errors, _): abs(errors) < Self.slightDeviations * SeriesWatch.deviationPerError
        case .stuck: !state.routine.standsStill(at: time)
        default: false
        }
    }

    private static let slightDeviations = 0.9

    /// Whether a reading is far from both the previous and the expected value. An in-range spike alarms only then.
    private func isJump(
        _ value: Double, at time: Instant, _ before: Routine.Before, _ state: DetectorState
    ) -> Bool {
        guard let last = before.last else { return false }
        let range = before.youth * before.width
        return abs(value - last) > max(Self.jumpPart * range, Self.stepsMin * state.watch.resolution.step)
            && abs(value - state.watch.usual(at: time)) > Self.unusualPart * range
    }

    /// Cap on the raw score of a reading that must not alarm.
    private static let quietMax = 0.9
    private static let jumpPart = 0.25
    /// Minimum jump in units of the sensor's resolution, so that one quantization step never alarms.
    private static let stepsMin = 1.5
    private static let unusualPart = 0.3

    // MARK: Scores

    /// The range in which the next reading, arriving at the usual interval, would not alarm on its own.
    ///
    /// A value slightly outside may not alarm either, because `familiarity` down-weights residuals common for the
    /// metric. A value inside may still be part of a longer anomaly, such as a run or a standstill.
    ///
    /// - Returns: nil for a counter, a series too young to forecast, or one too noisy for a single reading to alarm.
    package func expected(after state: DetectorState) -> ClosedRange<Double>? {
        guard !state.counter.isKnown else { return nil }
        return state.residual.expected(
            within: state.reach.line(atLeast: EWMAResidual.outlyingFrom), typical: world.typicalDeviation)
    }

    /// The score of `assess(_:at:state:)` alone.
    package func score(_ value: Double, at time: Instant, state: inout DetectorState) -> Double {
        assess(value, at: time, state: &state).score
    }

    /// The score of `assess(_:at:frozen:)` alone.
    package func score(_ value: Double, at time: Instant, frozen state: DetectorState) -> Double {
        assess(value, at: time, frozen: state).score
    }

    /// Maps a raw score into 0..<1. The raw alarm threshold of 1 becomes 0.5.
    package static func score(raw: Double) -> Double { raw / (1 + raw) }

    /// Maximum score of a model's verdict. Higher scores are reserved for operator-defined limits.
    package static let scoreMax = 0.995

    /// `.anomaly` exactly if the score is above 0.5, `.normal` otherwise.
    package static func result(score: Double) -> ScoreResult {
        score > 0.5 ? .anomaly : .normal
    }

    /// The raw score of a reading taken on its own: finite, non-negative, and 1 at the alarm threshold.
    struct PointScore {
        var raw: Double
        var reason: AnomalyReason?

        static let nothing = PointScore(raw: 0, reason: nil)
    }

    func assessment(_ alone: PointScore, _ found: SeriesWatch.Finding, at time: Instant) -> Assessment {
        var raw = max(alone.raw, found.raw > 1 ? found.raw + Self.aloneMax : found.raw)
        if found.lasting != nil { raw = max(raw, Self.lastingRaw) }
        let score = Self.score(raw: raw)
        guard Self.result(score: score) == .anomaly else { return Assessment(score: score, reason: nil) }
        guard found.raw <= 1 else { return Assessment(score: score, reason: found.reason) }
        if let lasting = found.lasting { return Assessment(score: score, reason: lasting) }
        // Describe a spike relative to its hour's usual value if it deviates from that in the same direction.
        if case .spike(let deviations, nil) = alone.reason, let fromHour = found.fromHour, fromHour * deviations > 0 {
            let hour = SeriesWatch.hour(of: time)
            return Assessment(score: score, reason: .spike(deviations: fromHour, hour: hour))
        }
        return Assessment(score: score, reason: alone.reason)
    }

    static let notFinite: Assessment = {
        let raw = EWMAResidual.deviationsMax
        return Assessment(score: score(raw: raw), reason: .notFinite)
    }()

    func alone(_ found: EWMAResidual.Residual, quick: Double, _ reach: SpikeReach) -> PointScore {
        let raw = reach.raw(quick, line: EWMAResidual.outlyingFrom)
        return PointScore(raw: Self.tempered(raw), reason: .spike(deviations: found.deviations, hour: nil))
    }

    /// The short-term residual, down-weighted if it is common for the metric.
    func weighted(_ found: EWMAResidual.Residual, of value: Double) -> Double {
        let quick = found.quick
        let share = quick / EWMAResidual.outlyingFrom
        guard share >= Self.askFrom, let familiarity else { return quick }
        let weight = familiarity.weight(of: found, position: world.position(of: value))
        // Blend the forest's weight in from `askFrom` up to the threshold, so that the score stays continuous.
        let say = min(1, (share - Self.askFrom) / (1 - Self.askFrom))
        return quick * (1 - say * (1 - weight))
    }

    /// Compresses the score of a single in-range spike so that it always ranks below the findings of `SeriesWatch`,
    /// which also handles out-of-range readings.
    private static func tempered(_ raw: Double) -> Double {
        raw <= 1 ? raw : 1 + aloneMax * (1 - 1 / raw)
    }

    private static let aloneMax = 0.5
    /// Scores from here up are `SeriesWatch` findings: readings that start or worsen an anomaly. Lower anomaly scores
    /// are single in-range spikes and continuations of a reported anomaly.
    package static let newsLine = (1 + aloneMax) / (2 + aloneMax)
    /// Raw score for the continuation of a reported anomaly, just above the threshold.
    static let lastingRaw = 1.05
    /// Minimum raw score for evaluating the forest. 98 % of normal readings skip it, which keeps scoring cheap.
    private static let askFrom = 0.6
}
