package import Telemetry

/// One version of a metric's model. Scores how anomalous a reading is, given the history of its series.
///
/// The raw value means little, because devices sit in different places and the daily swing exceeds most faults. Each
/// series is therefore compared with its own past: `SeriesPicture` holds that, and `Rules` lists what is looked for.
///
/// `Diary` adds what shows only from day to day.
///
/// The model has a forest for the diary's cycles (`CycleForest`). It also tempers the error of the forecast (`EWMAResidual`): an isolation forest over (residual, step,
/// position in the metric's range) down-weights residuals that were common in training, such as hourly load spikes.
///
/// It never changes. It is a class because each reading would copy a struct out of its `Model`.
package final class Detector: Hashable, Sendable {
    package let id: ModelID
    package let world: MetricBaseline
    /// nil if the training readings were too few per series to learn residuals from.
    package let familiarity: ResidualFamiliarity?
    /// nil unless enough series of the metric have had days with cycles.
    package let cycles: CycleForest?
    /// Number of training readings.
    package let readingsCount: Int

    /// - Precondition: `readingsCount` is not negative.
    package init(
        id: ModelID, world: MetricBaseline, familiarity: ResidualFamiliarity?, cycles: CycleForest? = nil,
        readingsCount: Int
    ) {
        precondition(readingsCount >= 0, "\(readingsCount) readings")
        self.id = id
        self.world = world
        self.familiarity = familiarity
        self.cycles = cycles
        self.readingsCount = readingsCount
    }

    package func with(_ cycles: CycleForest?) -> Detector {
        Detector(id: id, world: world, familiarity: familiarity, cycles: cycles, readingsCount: readingsCount)
    }

    package static func == (lhs: Detector, rhs: Detector) -> Bool {
        (lhs.id, lhs.world, lhs.familiarity, lhs.cycles, lhs.readingsCount)
            == (rhs.id, rhs.world, rhs.familiarity, rhs.cycles, rhs.readingsCount)
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(id) }

    /// Applies the rules to a metric that has no model.
    package static let untrained = Detector(
        id: ModelID(name: "untrained", version: 1), world: MetricBaseline(values: [], steps: []), familiarity: nil,
        readingsCount: 0)

    // MARK: The verdict

    /// Scores a reading and updates the state, unless the reading is not newer than the last one.
    ///
    /// - Parameter isInvalid: The value is outside what a person has given as the sensor's valid range.
    /// - Returns: The assessment. A non-finite value is an anomaly and leaves the state unchanged.
    package func assess(_ value: Double, at time: Instant, isInvalid: Bool = false, state: inout DetectorState)
        -> Assessment
    {
        guard value.isFinite else { return Self.notFinite }
        if state.hasSeen(time) {
            return completed(late(EWMAResidual.bounded(value), at: time, &state), at: time, &state)
        }
        if let error = state.takeError(value, at: time, isInvalid: isInvalid) {
            return completed(error.reason == nil ? keepingAlarm(at: time, &state) : error, at: time, &state)
        }
        return judge(EWMAResidual.bounded(value), at: time, &state)
    }

    /// Adds what the diary has to tell, and what is usual.
    @inline(never) private func completed(_ assessment: Assessment, at time: Instant, _ state: inout DetectorState)
        -> Assessment
    {
        var found = assessment
        if state.diary.asksForest { state.diary.consult(cycles) }
        let (local, isNewest) = (time.advanced(byMicroseconds: state.offset), time >= state.lastTime)
        if found.reason == nil, let (note, raw) = state.diary.tell(at: local, isNewest: isNewest) {
            (found.score, found.reason) = (Self.score(raw: raw), .noted(note))
        }
        guard found.reason != nil else { return found }
        found.isOfRate = state.counter.isKnown && !found.isError
        if !state.picture.isNew { found.usual = state.usual }
        if case .rare = found.reason, let usual = state.picture.contact.usual { found.usual = [usual...usual] }
        return found
    }

    /// Scores a reading like `assess(_:at:state:)` without changing the state. Used for late readings.
    package func assess(_ value: Double, at time: Instant, frozen state: DetectorState) -> Assessment {
        var copy = state
        return assess(value, at: time, state: &copy)
    }

    private func judge(_ reading: Double, at time: Instant, _ state: inout DetectorState) -> Assessment {
        guard var seen = state.follow(reading, at: time) else {
            return completed(lasting(at: time, &state), at: time, &state)
        }
        if state.changeSetPoint() { return completed(Self.usual, at: time, &state) }
        if state.hasAlarm { return completed(goOn(seen, &state), at: time, &state) }
        (seen.deviations, seen.surprise) = forecastError(of: state.picture.value, at: time, &state)
        if let evidence = Rules.check(seen, state.picture, state.rules), !state.mayBeMeter(despite: evidence) {
            return completed(begin(evidence, seen, &state), at: time, &state)
        }
        state.picture.learn(seen)
        let score = Self.score(raw: min(seen.surprise, Self.quietMax))
        // Nearly all readings return here, which saves two copies of the assessment.
        guard state.diary.hasNote || state.diary.asksForest else { return Assessment(score: score, reason: nil) }
        return completed(Assessment(score: score, reason: nil), at: time, &state)
    }

    /// Opens an alarm.
    @inline(never) private func begin(
        _ evidence: Evidence, _ seen: SeriesPicture.Observation, _ state: inout DetectorState
    )
        -> Assessment
    {
        let time = state.picture.time
        if evidence.hasCrept { state.picture.memory.dropCreep() }
        var alarm = OpenAlarm(evidence, seen, state.picture)
        if evidence.cause == .early, evidence.ratio < NewSeriesLeap.sureFrom, !state.recurrence.includes(time) {
            alarm.holdBack()
        }
        // Only the next reading tells a dawn from a fault.
        if evidence.cause == .early, state.picture.usual.high <= 0, state.picture.value > 0 { alarm.holdBack() }
        if doubts(evidence, lasted: nil, state.picture) { alarm.holdBack() }
        state.alarm = alarm
        guard alarm.isTold else { return Self.usual }
        return Assessment(score: alarm.score, reason: state.counter.stands ? .standing : evidence.reason)
    }

    /// Whether too little is known of both the series and its metric to tell this leap.
    private func doubts(_ evidence: Evidence, lasted: Seconds?, _ picture: borrowing SeriesPicture) -> Bool {
        guard evidence.cause == .early, id == Self.untrained.id, picture.readings <= DetectorTrainer.readingsCount
        else { return false }
        return !NewSeriesLeap.isBeyondDoubt(evidence, lasted: lasted, picture)
    }

    /// Scores a reading during an alarm. The rules go on looking, and a graver fault takes the alarm over.
    @inline(never) private func goOn(_ seen: SeriesPicture.Observation, _ state: inout DetectorState) -> Assessment {
        let time = state.picture.time
        let wasNoted = state.diary.hasNote && state.alarm?.wasOut == false
        state.continueAlarm(seen)
        if state.picture.isNew || state.alarm == nil { _ = forecastError(of: state.picture.value, at: time, &state) }
        guard var alarm = state.alarm else { return Self.usual }
        let evidence = state.counter.stands ? nil : Rules.check(seen, state.picture, state.rules)
        if let evidence, alarm.yields(to: evidence, state.picture),
            !doubts(evidence, lasted: time.seconds(since: alarm.start), state.picture)
        {
            alarm.turn(to: evidence, state.picture)
            state.alarm = alarm
            return Assessment(score: alarm.score, reason: evidence.reason)
        }
        // A fault that returns within its off-delay must rank above the note that was told meanwhile.
        if let evidence, wasNoted, alarm.wasOut, alarm.isTold {
            return Assessment(score: alarm.score, reason: evidence.reason)
        }
        // The diary's words tell the owner what to look for.
        if alarm.mayBeLeak, let note = state.diary.tellLeak() {
            alarm.raise()
            state.alarm = alarm
            return Assessment(score: alarm.score, reason: .noted(note))
        }
        var found = lasting(at: time, &state)
        found.isStillFar = alarm.cause.isGrave && evidence?.cause.isGrave == true
        return found
    }

    /// The verdict that continues the active alarm, if the series is still out.
    /// - Parameter state: Unchanged. Passing it by value would copy it for every reading.
    private func lasting(at time: Instant, _ state: inout DetectorState) -> Assessment {
        guard let alarm = state.alarm, alarm.wasOut, alarm.isTold else { return Self.usual }
        let reason: AnomalyReason =
            alarm.cause == .stuck
            ? .stuck(value: state.picture.value, microseconds: state.picture.still.length.microseconds)
            : .stillOutside(microseconds: time.microseconds(since: alarm.start))
        return Assessment(score: Self.score(raw: Self.lastingRaw), reason: reason)
    }

    /// The verdict on a reading that adds nothing to the one before.
    func continuing(_ before: Assessment, _ state: inout DetectorState) -> Assessment {
        var found = before.reason == nil ? before : lasting(at: state.lastTime, &state)
        (found.isOfRate, found.usual) = (before.isOfRate, before.usual)
        return found
    }

    /// A sensor's error ends no alarm.
    private func keepingAlarm(at time: Instant, _ state: inout DetectorState) -> Assessment {
        let found = lasting(at: time, &state)
        return .error(score: found.score, reason: found.reason)
    }

    /// Scores a late reading. It is an anomaly only if it belongs to the active alarm or is outside all known ranges.
    private func late(_ value: Double, at time: Instant, _ state: inout DetectorState) -> Assessment {
        guard !state.counter.isKnown else { return Self.usual }
        guard !SensorErrors.isCode(value, state.picture) else { return .error() }
        if let alarm = state.alarm, time >= alarm.start, alarm.isOut(value, state.picture) {
            let found = lasting(at: time, &state)
            // The series may be back by now, which says nothing about this reading.
            if found.reason != nil { return found }
        }
        let picture = state.picture
        let evidence =
            picture.isNew ? NewSeriesLeap.check(value, picture) : OutsideRange.check(value, lasts: false, picture)
        guard let evidence, !state.setPoints.ranges.contains(where: { $0.contains(value) }) else { return Self.usual }
        // The neighbours of a late reading are unknown, so its distance alone decides.
        guard !doubts(evidence, lasted: 0, picture) else { return Self.usual }
        return Assessment(score: Self.newsLine, reason: evidence.reason)
    }

    /// Scores a reading by the forecast alone, which is the part that a model changes. Training uses this score.
    func unusualness(of value: Double, at time: Instant, state: inout DetectorState) -> Assessment {
        guard value.isFinite else { return Self.notFinite }
        let (deviations, surprise) = forecastError(of: EWMAResidual.bounded(value), at: time, &state)
        return Assessment(
            score: Self.score(raw: surprise), reason: surprise > 1 ? .spike(deviations: deviations, hour: nil) : nil)
    }

    /// Updates the forecast.
    /// - Returns: Its error in deviations, and as a multiple of what is common for the series and its metric.
    private func forecastError(of value: Double, at time: Instant, _ state: inout DetectorState) -> (Double, Double) {
        // The metric's baseline describes raw values and does not apply to a counter's rate.
        let (isRaw, isWarm) = (!state.counter.isKnown, state.residual.isWarm)
        let isForeign = isRaw && world.isForeign(value, to: state.residual)
        let found = state.residual.take(
            value, at: time, typical: isRaw ? world.typicalDeviation : 0, isForeign: isForeign)
        guard isWarm else { return (0, 0) }
        let quick = weighted(found, of: value)
        defer { state.reach.learn(quick, line: EWMAResidual.outlyingFrom) }
        return (found.deviations, state.reach.raw(quick, line: EWMAResidual.outlyingFrom))
    }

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

    /// The model in the verdict on a sensor's error, which marks the reading.
    package static let errorModel = ModelID(name: "sensor-error", version: 1)

    /// The share of clean readings that a trained model may flag by default.
    package static let falseAlarmBudget = 1e-4

    /// Maximum score of a model's verdict. Higher scores are reserved for operator-defined limits.
    package static let scoreMax = 0.995

    /// `.anomaly` exactly if the score is above 0.5, `.normal` otherwise.
    package static func result(score: Double) -> ScoreResult {
        score > 0.5 ? .anomaly : .normal
    }

    static let usual = Assessment(score: 0, reason: nil)
    private static let notFinite = Assessment(score: score(raw: EWMAResidual.deviationsMax), reason: .notFinite)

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

    /// The highest raw score of a reading that no rule finds fault with.
    private static let quietMax = 0.9
    /// The raw score of a reading that continues an alarm, just above the threshold.
    static let lastingRaw = 1.05
    /// A reading that starts an alarm gets this much on top of its rule's ratio, and so ranks above those.
    static let newsRaw = 0.5
    /// Scores from here up start or worsen an alarm.
    package static let newsLine = score(raw: 1 + newsRaw)
    /// Minimum raw score for evaluating the forest. 98 % of normal readings skip it, which keeps scoring cheap.
    private static let askFrom = 0.6
}
