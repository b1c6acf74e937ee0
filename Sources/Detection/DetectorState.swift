package import Telemetry

/// The detector's state for one series.
///
/// It is independent of the model version, so it survives when the metric's model is replaced.
package struct DetectorState: Hashable, Sendable {
    /// The forecast that single readings are compared with, and the size of its common errors.
    var residual = EWMAResidual()
    var reach = SpikeReach()
    var picture = SeriesPicture()
    var counter = Counter()
    var setPoints = SetPoints()
    var resolution = Resolution.coarsest
    /// A setting like those below. Here it fills a gap in the layout.
    private(set) var rules = RuleSet.all
    var diary = Diary()

    @IndirectOptional var alarm: OpenAlarm?
    /// The last alarm that a person accepted as normal.
    @IndirectOptional var acceptance: Acceptance?
    var recurrence = Recurrence()
    var errors = SensorErrors()
    /// The time of the newest reading of any kind.
    var lastTime = Instant.epoch
    /// The newest reading that was no sensor's error.
    var lastMeasurement = 0.0

    /// The node's settings, which are set before each reading and not stored. Local time is `offset` microseconds ahead
    /// of UTC. An alarm that is not far is learned after `acceptAfter` microseconds; never if that is negative.
    private(set) var offset: Int64 = 0
    private var acceptAfter = acceptAfterUsual
    package static let acceptAfterUsual: Int64 = 7 * 86_400_000_000

    @inline(__always) var patience: Seconds? { acceptAfter < 0 ? nil : Double(acceptAfter) * 1e-6 }

    package init() {}

    /// Unlike a comparison with nil, this copies no alarm.
    var hasAlarm: Bool { _alarm.hasValue }

    /// Whether the diary's note stands.
    package var hasNote: Bool { diary.hasNote }

    /// Start of the active alarm, or nil if there is none.
    package var alarmSince: Instant? { alarm?.start }

    /// Time of the first reading that the state has learned from.
    package var learnsSince: Instant? { picture.readings > 0 ? picture.firstTime : nil }

    /// When the series will have learned enough for all rules, if it goes on reporting. Nil once it has.
    package var learnsUntil: Instant? {
        guard picture.isNew, picture.readings > 0 else { return nil }
        let forReadings = (Double(SeriesPicture.newReadings) - Double(picture.readings)) * picture.interval
        let left = min(max(.day - picture.memory.age, forReadings), SeriesPicture.newMax - picture.memory.age)
        return lastTime.advanced(byMicroseconds: left.microseconds)
    }

    /// The usual microseconds between two readings; nil while the series is new.
    package var learnedInterval: Int64? { !picture.isNew && picture.interval > 0 ? picture.interval.microseconds : nil }

    /// Makes an earlier reading the newest, and keeps what is usual.
    mutating func rewind(to value: Double, at time: Instant) {
        (alarm, errors, residual, diary, lastTime) = (nil, SensorErrors(), EWMAResidual(), Diary(), time)
        // The first reading is not judged, and may be a sensor's error.
        picture.rewind(to: counter.isKnown || picture.isOutside(value) ? picture.mean : value, at: time)
        counter.resume(at: value, time)
    }

    /// Time of the newest reading; nil before the first.
    @inline(__always) var last: Instant? {
        picture.readings > 0 || counter.isKnown || !errors.values.isEmpty ? lastTime : nil
    }

    /// Whether a reading at this time is not newer than the last. A call that is not `mutating` would copy the state.
    @inline(never) mutating func hasSeen(_ time: Instant) -> Bool { time <= lastTime && last != nil }

    package mutating func use(_ offset: Int64, acceptAfter: Int64? = acceptAfterUsual, rules: RuleSet = .all) {
        (self.offset, self.acceptAfter, self.rules) = (offset, acceptAfter ?? -1, rules)
    }

    /// Brings the picture up to date with a measurement: its value, or its rate if the series is a counter.
    /// - Returns: nil if no new rate is available yet.
    @inline(__always) mutating func follow(_ reading: Double, at time: Instant) -> SeriesPicture.Observation? {
        resolution.refine(with: reading)
        lastMeasurement = reading
        var value = reading
        // A value holds until the next, but a counter's rate tells of the time before it.
        var held = (value: picture.value, pause: picture.readings > 0 ? time.seconds(since: picture.time) : 0)
        let mayBegin = !hasAlarm || alarm?.cause == .early
        switch counter.take(
            reading, at: time, interval: picture.interval * 1e6, age: picture.memory.age, mayBegin: mayBegin,
            quantum: resolution.step)
        {
        case .plain: picture.quantum = resolution.step
        case .bridge(let rate, let span):
            keepDiary(rate, for: span, until: time)
            return nil
        case .rate(let rate, let span):
            (value, held) = (rate, (rate, span))
            picture.quantum = resolution.step * .hour / max(1, min(picture.interval, time.seconds(since: picture.time)))
        case .wait: return nil
        case .changed:
            (residual, reach, picture, setPoints) = (EWMAResidual(), SpikeReach(), SeriesPicture(), SetPoints())
            (alarm, acceptance, recurrence, diary) = (nil, nil, Recurrence(), Diary())
            return nil
        }
        var seen = picture.follow(value, at: time, offset: offset)
        keepDiary(held.value, for: held.pause, until: time)
        (seen.isHoliday, seen.shift, seen.spike) = (diary.isHoliday, diary.shift, diary.take(step: seen.step))
        if seen.isRare, counter.isMeter { seen.isRare = false }
        if seen.drift != nil { seen.baseDistance = diary.pages?.base.distance }
        return seen
    }

    @inline(__always) private mutating func keepDiary(_ value: Double, for pause: Seconds, until time: Instant) {
        let entry = Diary.Entry(
            value: EWMAResidual.bounded(value), pause: pause, isMean: counter.isKnown,
            local: time.advanced(byMicroseconds: offset), isAlarmed: hasAlarm)
        guard let length = diary.take(entry, interval: picture.interval, mean: picture.mean) else { return }
        turnDiary(entry, length: length)
    }

    @inline(never) private mutating func turnDiary(_ entry: Diary.Entry, length: Seconds) {
        let mayBeLeak = hasAlarm && rules.has(.baseLoad) && alarm.map(mayLeak) == true
        let terms = Diary.Terms(
            patience: patience, rules: rules, leastRise: counter.isKnown ? resolution.step : nil, mayBeLeak: mayBeLeak,
            keepsLeak: mayBeLeak || (counter.isKnown && diary.hasNote && mostlyRests))
        diary.turn(entry, length: length, picture, terms)
    }

    /// Asks once a day whether the series' place is closed. Such a day is no fault, and teaches no timetable.
    /// - Parameter isHoliday: Gets the local time.
    @inline(__always) package mutating func askCalendar(_ isHoliday: (Instant) -> Bool) {
        if diary.asksCalendar { diary.mark(holiday: isHoliday(lastTime.advanced(byMicroseconds: offset))) }
    }

    /// The figure behind a finding of the diary on each of the last days, the oldest first. Empty for other findings.
    package func days(behind finding: Finding) -> [(date: String, value: Double)] {
        diary.pages?.figures(behind: finding.kind) ?? []
    }

    /// Learns from a reading that no detector judges, so that the series is warm when one does.
    /// - Returns: The assessment if the reading is a sensor's error, which needs no model.
    @discardableResult
    package mutating func learn(_ value: Double, at time: Instant, isInvalid: Bool = false) -> Detector.Assessment? {
        guard value.isFinite, !hasSeen(time) else { return nil }
        if let error = takeError(value, at: time, isInvalid: isInvalid) { return error }
        if let seen = follow(EWMAResidual.bounded(value), at: time) { learn(seen, at: time) }
        return nil
    }

    private mutating func learn(_ seen: SeriesPicture.Observation, at time: Instant) {
        let isWarm = residual.isWarm
        let found = residual.take(picture.value, at: time, typical: 0)
        if isWarm { reach.learn(found.quick, line: EWMAResidual.outlyingFrom) }
        // No verdict tells of these alarms. They keep the leaps of a new series out of its range.
        if alarm?.cause == .early { return continueAlarm(seen) }
        guard alarm == nil, picture.isNew, let leap = NewSeriesLeap.check(seen, picture) else {
            return picture.learn(seen)
        }
        alarm = OpenAlarm(leap, seen, picture)
        alarm?.holdBack()
    }

    /// Judges a new reading of a metric that has no model. It is `learning` unless it is part of an alarm or ends one.
    /// - Returns: Also the value for the first model. A sensor's error must neither spoil nor delay that.
    package mutating func judgeUntrained(_ value: Double, at time: Instant, isInvalid: Bool, isHistory: Bool) -> (
        verdict: Verdict, sample: Double?
    ) {
        let learning = Verdict(result: .learning, score: 0, model: .none, isLate: isHistory)
        guard value.isFinite, !hasSeen(time) else { return (learning, value) }
        let wasTold = diary.hasNote || (hasAlarm && alarm?.isTold == true)
        let found = Detector.untrained.assess(value, at: time, isInvalid: isInvalid, state: &self)
        let sample = found.isError ? (found.reason == nil ? measurement : nil) : value
        guard found.reason != nil || wasTold else { return (learning, sample) }
        return (Model.detector(.untrained).verdict(found, isLate: isHistory), sample)
    }

    /// Judges a late reading of a metric that has no model. It is `learning` unless a rule finds a fault.
    package func judgeUntrained(late value: Double, at time: Instant) -> Verdict {
        let found = Detector.untrained.assess(value, at: time, frozen: self)
        guard value.isFinite, found.reason != nil else {
            return Verdict(result: .learning, score: 0, model: .none, isLate: true)
        }
        return Model.detector(.untrained).verdict(found, isLate: true)
    }

    package var isOnFirstDay: Bool { picture.memory.age < .day }

    /// Whether this state has finished learning while the other has not.
    package func knowsMore(than other: DetectorState) -> Bool { !picture.isNew && other.picture.isNew }

    /// Updates only the single-reading forecast, which is all that training needs.
    mutating func update(with value: Double, at time: Instant, world: MetricBaseline) {
        residual.update(
            with: value, at: time, typical: world.typicalDeviation,
            isForeign: world.isForeign(value, to: residual))
    }

    /// The ranges of the series' values; empty while they are unknown, and for a counter.
    package var usualValues: [ClosedRange<Double>] { counter.isKnown || picture.isNew ? [] : usual }

    /// Whether the series has only risen so far, apart from resets.
    package var isCounter: Bool { counter.isKnown || counter.isLikely }

    /// A new series that has only risen may be a meter in its first busy hour. That is no sure leap.
    @inline(never) mutating func mayBeMeter(despite leap: Evidence) -> Bool {
        leap.cause == .early && leap.direction > 0 && !counter.isKnown && counter.isLikely
            && NewSeriesLeap.isSmooth(picture)
    }

    /// Whether the series is judged by its rate. A call that is not `mutating` would copy the state.
    @inline(never) package mutating func isKnownCounter() -> Bool { counter.isKnown }

    package var usualMean: Double { picture.mean }

    /// How wide the range is in which the series' values usually are; 0 for a counter, which has none.
    package var usualWidth: Double { counter.isKnown ? 0 : picture.usual.width }

    /// Whether this state, learned from a series' history, should replace `today`, learned from its live readings. It
    /// does if only `today` is still new, neither has an alarm, and history explains the values seen today.
    package func supersedes(_ today: DetectorState) -> Bool {
        guard alarm == nil, today.alarm == nil, today.acceptance == nil, knowsMore(than: today)
        else { return false }
        // A counter's range is that of its rate, which a new series does not know yet.
        if counter.isKnown || today.counter.isKnown { return counter.isKnown }
        let seen = today.picture.usual.isEmpty ? today.picture.memory.all.peaks : today.picture.usual
        return [seen.low, seen.high].allSatisfy { OutsideRange.check($0, lasts: false, picture) == nil }
    }
}
