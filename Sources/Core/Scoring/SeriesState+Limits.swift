import Detection
import Ports
import Telemetry

/// Checks readings against the limits of their series, and runs each limit's `for` (docs/develop/decisions/0042).
extension SeriesState {
    struct Watched {
        var faults: [AnomalyEpisode] = []
        /// When a `for` runs out unless another reading comes.
        var due: Moment?
    }

    /// The time for which the rest of a backlog is awaited before its last value counts as held, in microseconds.
    static let backlogGrace: Int64 = 5_000_000

    /// The least time for which limits pass over a sensor's error that no reading follows, in microseconds.
    private static let errorPatienceMin: Int64 = 120_000_000

    mutating func keepVigil(_ change: (inout Vigil) -> Void) {
        var next = vigil ?? Vigil()
        change(&next)
        vigil = next == Vigil() ? nil : next
    }

    /// Whether the newest reading came after a clock went back, so that older ones seem to follow it.
    var isBehindStep: Bool { time.map { $0 < vigil?.timeBeforeStep ?? $0 } == true }

    /// The time for `NameCatalogue.hasEnded`. A clock that went back cannot show that a reading came before a removal.
    var heardForEnd: Instant {
        hasVigil && (isBehindStep || vigil?.hasOutlivedEnd == true) ? .distantFuture : lastHeard
    }

    var usual: (mean: Double, width: Double) { (detector.usualMean, detector.usualWidth) }

    func verdict(on value: Double, at time: Instant, breaking limit: AlarmLimit, isLate: Bool) -> Verdict {
        var finding = limit.finding(value)
        if limit.states.isEmpty { finding.add(usual: detector.usualValues) }
        return Verdict(result: .anomaly, score: limit.score(value), model: limit.model, isLate: isLate).with(finding)
    }

    /// The value that limits take as the present one. A passing error of the sensor neither breaks nor mends a limit.
    var heldValue: Double { time.flatMap(detector.standIn) ?? value }

    /// A device that reports only changes may really be at a code, so an error counts once the next reading is overdue.
    private func heldValue(after waited: Int64) -> Double {
        let patience = max(Self.errorPatienceMin, rhythm.isRegular ? 2 * rhythm.interval : 0)
        return waited < patience || detector.isErrorAccepted ? heldValue : value
    }

    /// Whether limits leave out a late reading, because it is the first of a sensor's errors.
    mutating func passesOver(late verdict: Verdict) -> Bool {
        let isError = verdict.model == Detector.errorModel && detector.knowsErrors
        guard isError != (vigil?.wasLateError == true) else { return false }
        keepVigil { $0.wasLateError = isError }
        return isError
    }

    /// The model that ends an alarm which may be active. An owner that crashed may have raised one that its state lacks.
    func modelToEnd(of series: Series, _ index: LimitIndex) -> ModelID? {
        if verdict.model == Detector.errorModel { return ModelID.none }
        if verdict.priority != nil { return verdict.model }
        if verdict.result == .anomaly, verdict.model == Detector.untrained.id { return verdict.model }
        return isAwaited ? index.limits(of: series).first?.model : nil
    }

    /// Checks the reading that becomes the newest. Call it before the state takes that reading.
    /// - Parameter held: The value that has held until this reading.
    mutating func check(
        _ reading: Arrival, after held: Double, of series: Series, _ index: LimitIndex, _ watched: inout Watched,
        _ now: Moment
    ) -> LimitWatch.Broken? {
        if hasVigil || reading.time < time ?? reading.time {
            keepVigil { [time] in $0.take(reading, after: time, now) }
        }
        if verdict.isLate, !reading.isHistory, let time,
            (0...ReadingBatch.bufferedAgeMax).contains(reading.time.microseconds(since: time))
        {
            keepVigil { $0.afterImport = time...reading.time }
        }
        let known = index.limits(of: series)
        if !known.isEmpty {
            followTrend(reading, known)
            ClockLead.follow(reading, in: &self, now)
            if !reading.isHistory { suspectGap(before: reading) }
        }
        guard !known.isEmpty || limits.isBeyond else { return nil }
        limits.passOn(verdict, of: held, to: known)
        let before = limits
        var broken = limits.take(reading.value, at: reading.time, until: reading.time, known, usual: usual)
        // History raises no alarm, so what it broke is news with the first live reading.
        if verdict.isLate { broken?.isNew = true }
        guard !reading.isHistory else { return broken }
        if let time, !verdict.isLate, before.isBeyond, !before.rests(after: verdict),
            let fault = fault(holding: held, from: time, until: reading.time, in: series, before, known),
            broken.map({ !limits.continues(before) || $0.limit.priority < fault.finding.priority ?? .low }) ?? true
        {
            watched.faults.append(fault)
        }
        guard let due = limits.nextDue(known) else { return broken }
        let heldFor = ClockLead.age(of: reading, after: self)
        if heldFor > 0 { keepVigil { $0.heldFor = heldFor } }
        watched.due = now.advanced(byMicroseconds: Vigil.wait(due.microseconds(since: reading.time), heldFor: heldFor))
        return broken
    }

    private mutating func followTrend(_ reading: Arrival, _ known: [AlarmLimit]) {
        if !hasTrend, known.contains(where: \.states.isEmpty) { trend = LimitForecast() }
        if trend?.take(reading.value, at: reading.time, limits: known) == true { unsaved.noteNews() }
    }

    /// The fault of a value whose `for` ran out before the next reading, where no timer saw it, as in a backlog.
    func fault(
        holding value: Double, from time: Instant, until next: Instant, in series: Series, _ watch: LimitWatch,
        _ known: [AlarmLimit]
    ) -> AnomalyEpisode? {
        var watch = watch
        return watch.hold(value, from: time, until: next, known, usual: usual).map {
            record(of: Reading(series: series, time: time, value: value), $0)
        }
    }

    func record(of reading: Reading, _ broken: LimitWatch.Broken) -> AnomalyEpisode {
        let verdict = verdict(on: reading.value, at: reading.time, breaking: broken.limit, isLate: false)
        return AnomalyEpisode(broken, in: reading.series, reading.value, at: reading.time, verdict)
    }

    /// Checks a reading that is older than the newest. History counts only if it fills a recent gap of a live series.
    /// - Returns: What replaces the learned verdict. It names a limit if the reading needs a `LimitReplay`, so that
    ///   its commit notes it.
    mutating func check(
        late reading: Arrival, _ learned: Verdict, of series: Series, _ index: LimitIndex, _ watched: inout Watched,
        _ now: Moment
    ) -> Verdict? {
        // What the newest reading lagged by too is the error of a clock.
        let age = reading.lag - min(max(0, reading.lag), max(0, lastHeard.microseconds(since: time ?? lastHeard)))
        guard !reading.isHistory || (age <= ReadingBatch.bufferedAgeMax && isLive(at: reading.receivedAt)),
            case let known = index.limits(of: series), !known.isEmpty
        else { return nil }
        let changedFrom = vigil?.lateFaults.start(changedAt: reading.time)
        var run =
            vigil?.late.flatMap { $0.isOver(at: now) ? nil : $0 } ?? LateRun(at: now, isInFault: changedFrom != nil)
        let late = Reading(series: series, time: reading.time, value: reading.value)
        let verdict = run.take(late, in: self, known, &watched.faults, now)
        keepVigil { [watched] in
            $0.late = run
            $0.lateFaults.note(watched.faults)
            $0.hasUnsavedSpan = $0.hasUnsavedSpan || !watched.faults.isEmpty
            // A recent verdict raises an alarm even without a record.
            if verdict?.result == .anomaly, reading.lag <= ReadingBatch.historyAge {
                $0.lateFaults.note(from: late.time, through: late.time)
            }
        }
        if !watched.faults.isEmpty { unsaved.noteNews() }
        let isSuspect = run.isBreached || changedFrom != nil
        if isSuspect { suspect(lateAt: changedFrom ?? reading.time, known) }
        if let verdict, verdict.result == .anomaly || learned.result == .learning { return verdict }
        guard isSuspect, learned.result != .anomaly, learned.model != Detector.errorModel else { return nil }
        return Verdict(result: learned.result, score: learned.score, model: known[0].model, isLate: true)
    }

    /// Checks the newest value while no reading comes. A broken limit then replaces that reading's verdict.
    /// - Parameter wall: The wall clock, which tells how long a state from another owner has been waiting.
    mutating func hold(_ known: [AlarmLimit], in series: Series, _ now: Moment, at wall: Instant) -> Watched {
        guard let time, !verdict.isLate, !known.isEmpty else { return Watched() }
        let waited = max(0, now.microseconds(since: heardAt))
        let heldFor = isAwaited ? max(0, heldElsewhere(at: wall) - waited) : vigil?.heldFor ?? 0
        watchClock(at: wall, now)
        let until = time.advanced(byMicroseconds: waited).advanced(
            byMicroseconds: waited < Self.backlogGrace ? 0 : heldFor)
        let (before, value) = (limits, heldValue(after: waited))
        var watched = Watched()
        limits.passOn(verdict, of: value, to: known)
        let broken = limits.take(value, at: time, until: until, known, usual: usual, isTimer: true)
        // A saved verdict has no finding.
        if isAwaited, let broken, verdict.result == .anomaly, verdict.model == broken.limit.model,
            verdict.finding == nil
        {
            amend(verdict(on: value, at: time, breaking: broken.limit, isLate: false))
        }
        if let broken, broken.isNew {
            let wasAnomaly = verdict.result == .anomaly
            amend(verdict(on: value, at: time, breaking: broken.limit, isLate: false))
            let start = isAwaited ? nil : vigil?.corrected(time, heard: wall.advanced(byMicroseconds: -waited))
            watched.faults = [AnomalyEpisode(broken, in: series, value, at: start ?? time, verdict)]
            watched.faults[0].isFurther = wasAnomaly
        }
        if limits != before { unsaved.noteNews() }
        watched.due = limits.nextDue(known).map {
            heardAt.advanced(byMicroseconds: Vigil.wait($0.microseconds(since: time), heldFor: heldFor))
        }
        return watched
    }

    /// How long ago another owner got the newest value. If the clock has since gone back, any `for` may have run out.
    private func heldElsewhere(at wall: Instant) -> Int64 {
        let age = wall.microseconds(since: lastHeard)
        return age < -ReadingAge.lateMin ? 2 * AlarmLimit.patienceMax : max(0, age)
    }
}

extension AnomalyEpisode {
    /// The fault of a broken limit. It starts with the reading during which the `for` ran out.
    init(_ broken: LimitWatch.Broken, in series: Series, _ value: Double, at time: Instant, _ verdict: Verdict) {
        self.init(in: series, value, at: time, verdict)
        (limitSince, otherSince) = (broken.since, broken.otherSince)
    }

    /// The turn that says why the alarm of this reading ends.
    func turn(_ why: Ending) -> AnomalyEpisode {
        var turn = AnomalyEpisode(
            id: AlertID.anomaly(of: series, from: start).with("end"), kind: .anomaly, series: series, start: start,
            peak: start,
            end: nil, score: score, value: value, finding: finding, model: model)
        turn.ending = why
        return turn
    }

    init(in series: Series, _ value: Double, at time: Instant, _ verdict: Verdict) {
        self.init(
            id: .anomaly(of: series, from: time), kind: .anomaly, series: series, start: time, peak: time, end: nil,
            score: verdict.score, value: value, finding: verdict.finding ?? .unknown(by: verdict.model),
            model: verdict.model)
    }

    /// The fault of a series that is silent while its device goes on.
    init(silenceOf series: Series, value: Double, from start: Instant, noticed: Instant, finding: Finding) {
        self.init(
            id: AlertID.silence(of: series, from: start).with("series"), kind: .silence, series: series, start: start,
            peak: max(start, noticed), end: nil, score: 0.5, value: value, finding: finding, model: .none)
    }
}

extension SeriesState.Watched {
    var isEmpty: Bool { due == nil && faults.isEmpty }
}
