package import Detection
package import Ports
package import Telemetry

/// What an owner knows of one series: its newest reading, its rhythm, and its detector's state.
package struct SeriesState: Hashable, Sendable {
    /// Timestamp of the newest reading, or nil before the first.
    package internal(set) var time: Instant?
    package internal(set) var value = 0.0
    package private(set) var verdict = Verdict.learning
    /// The latest receive time, by the clock of the receiving node.
    package internal(set) var lastHeard = Instant.epoch
    package internal(set) var rhythm = Rhythm()
    @Indirect package internal(set) var detector = DetectorState()
    var limits = LimitWatch()
    /// Nil until the series has reported a word that has no opposite.
    @IndirectOptional var states: StateWatch?
    /// Nil until the series has had a limit with a bound.
    @IndirectOptional var trend: LimitForecast?
    @IndirectOptional var vigil: Vigil?
    @IndirectOptional private var past: SeriesPast?
    /// The device's panel, if this series is its carrier.
    @IndirectOptional package internal(set) var panel: DevicePanel?
    /// Nil unless this series carries a model of its device.
    @IndirectOptional var context: ContextModel?
    var unsaved = UnsavedChanges()
    /// Whether a reading arrived since the last write to the store. Loading or transferring the state does not count.
    package internal(set) var isHeard = false
    /// Whether this node reported the device as silent and has received no reading from it since.
    package internal(set) var isSilenceNoticed = false
    /// Whether the state came from another owner or the store and no reading has arrived since. The current pause may
    /// then be caused by the cluster rather than the device.
    var isAwaited = false
    /// When the last reading or the state arrived, on this node's monotonic clock. Wall clocks differ and can jump.
    var heardAt = Moment(microseconds: .min)

    /// Whether `heardAt` is the end of its device's silence, and no reading's arrival.
    var isResumed = false

    package init() {}

    /// Whether the state changed since it was last written to the store.
    package var isChanged: Bool { !unsaved.isEmpty }

    package init(_ row: LatestRow) {
        time = row.time
        value = row.value
        verdict = row.verdict
        lastHeard = row.lastHeard
        // A state in an unknown format is reset.
        take(SavedState.decoded(row.state), usualInterval: row.usualInterval)
    }

    /// Creates a state received from another owner.
    init(
        time: Instant?, value: Double, verdict: Verdict, lastHeard: Instant, learned: SavedState, usualInterval: Int64,
        isHeard: Bool
    ) {
        (self.time, self.value, self.verdict, self.lastHeard, self.isHeard) = (time, value, verdict, lastHeard, isHeard)
        take(learned, usualInterval: usualInterval)
    }

    private mutating func take(_ known: SavedState, usualInterval: Int64) {
        rhythm = known.rhythm ?? Rhythm(usualInterval: usualInterval)
        detector = known.detector ?? DetectorState()
        (limits, panel, states, trend, context) = (known.limits, known.panel, known.states, known.trend, known.context)
        VigilMark.restore(known, in: &self)
    }

    package typealias Arrival = ReadingArrival

    /// A verdict and the reading's place in its series.
    package struct Judged {
        package let verdict: Verdict
        /// Whether the reading is newer than all before it.
        let isNewest: Bool
        var isReplacement = false
        var isFirst = false
        /// Whether the series stays out of its device's panel.
        var isApart = false
        var watched = Watched()
    }

    /// Unlike comparisons with nil, these copy nothing.
    var hasVigil: Bool { _vigil.hasValue }
    var hasStates: Bool { _states.hasValue }
    var hasTrend: Bool { _trend.hasValue }

    /// The ordering key of the newest reading, or nil before the first.
    var age: ReadingAge? { time.map { ReadingAge(time: $0, heard: lastHeard) } }

    /// Scores a reading. Only a reading newer than the previous one updates the detector.
    package mutating func judge(_ reading: Arrival, of series: Series, _ models: inout ModelRegistry, now: Moment)
        -> Judged
    {
        // A duplicate of the newest reading, possibly sent through another node, gets the same verdict.
        if time == reading.time, value == reading.value {
            hear(reading, now)
            return Judged(verdict: verdict, isNewest: false)
        }
        let isFirst = time == nil
        var isLate = age.map { !ReadingAge(time: reading.time, heard: reading.receivedAt).isNewer(than: $0) } ?? false
        if isLate, followClock(back: reading, isWatched: !models.limits.limits(of: series).isEmpty, now) {
            isLate = false
        }
        var reading = reading
        var watched = Watched()
        if isLate {
            let verdict = judge(late: reading, of: series, &models, now)
            if passesOver(late: verdict) { return Judged(verdict: verdict, isNewest: false) }
            let replaces = Replacement.isDue(for: reading, in: self)
            let shown = replaces ? nil : check(late: reading, verdict, of: series, models.limits, &watched, now)
            return Judged(verdict: shown ?? verdict, isNewest: false, isReplacement: replaces, watched: watched)
        }
        if reading.isHistory || _past.hasValue { followImport(&reading) }
        let wasBreached = limits.isBreached
        let held = wasBreached ? heldValue : value
        let turn = self.verdict.result == .anomaly ? AlarmTurn(from: self, of: series, by: reading, models) : nil
        var (verdict, isApart) = learnedVerdict(on: reading, of: series, &models)
        var measured = reading
        if detector.hasError(), let value = detector.standIn(at: reading.time) { measured.value = value }
        if let broken = check(measured, after: held, of: series, models.limits, &watched, now) {
            verdict = self.verdict(
                on: measured.value, at: reading.time, breaking: broken.limit, isLate: reading.isHistory)
            if broken.isNew, !reading.isHistory {
                watched.faults.append(AnomalyEpisode(broken, in: series, measured.value, at: reading.time, verdict))
            }
        } else if turn?.unlearn(&detector, verdict, models) == true || verdict.result == .learning
            || (verdict.result == .anomaly && turn?.endsLimit(by: measured.value, despite: verdict, in: self) == true),
            let model = modelToEnd(of: series, models.limits)
        {
            // No model would return `normal`, so end the alarm here.
            verdict = Verdict(result: .normal, score: 0, model: model, isLate: verdict.isLate)
        }
        turn?.record(verdict, on: measured, in: &watched.faults)
        let isPlain = !isApart || (verdict.model == self.verdict.model && verdict.model != Detector.errorModel)
        let isRoutine =
            !isFirst && !wasBreached && !limits.isBreached && isPlain && verdict.result != .anomaly
            && verdict.result == self.verdict.result && isHeard(by: reading)
        if !isRoutine { unsaved.noteNews() }
        if !reading.isHistory, PeerSample.isDue(at: reading.time, after: time), models.peers.wants(series) {
            sample(Reading(series: series, time: reading.time, value: reading.value), isApart: isApart, &models)
        }
        hear(reading, now)
        time = reading.time
        value = reading.value
        self.verdict = verdict
        return Judged(verdict: verdict, isNewest: true, isFirst: isFirst, isApart: isApart, watched: watched)
    }

    private mutating func judge(late reading: Arrival, of series: Series, _ models: inout ModelRegistry, _ now: Moment)
        -> Verdict
    {
        if reading.isHistory, past == nil { past = SeriesPast() }
        if reading.isHistory, isMeasurement(reading.value, of: series, models),
            let verdict = past?.replay(reading, of: series, &models)
        {
            return verdict
        }
        defer { hear(reading, now) }
        return LateUpload.verdict(on: reading, of: series, in: &self, &models, now)
    }

    /// Decides whether an old reading that is newer than all others is history, and learns from an import.
    private mutating func followImport(_ reading: inout Arrival) {
        if reading.isHistory {
            guard !isLive(at: reading.receivedAt) else { return reading.isHistory = false }
            if past == nil { past = SeriesPast() }
            if let time { past?.rhythm.take(reading.time.microseconds(since: time), from: time) }
            reading.isHistory = past?.isOfSlowClock(reading) != true
            if reading.lag <= ReadingBatch.bufferedAgeMax, let past { rhythm.learn(from: past.rhythm) }
        } else if let over = past, over.isOver(at: reading.receivedAt) {
            rhythm.learn(from: over.rhythm)
            detector = over.successor(of: detector, for: reading) ?? detector
            past = over.remainder(at: reading.receivedAt)
        }
    }

    /// A series stays live for this many microseconds after a reading that was no history: a week.
    private static let liveFor: Int64 = 604_800_000_000

    func isLive(at now: Instant) -> Bool {
        time != nil && !verdict.isLate && now.microseconds(since: lastHeard) <= Self.liveFor
    }

    /// Replaces the newest reading's verdict with the result of multivariate detection, or of a limit's timer.
    mutating func amend(_ verdict: Verdict) {
        self.verdict = verdict
        unsaved.noteNews()
    }

    /// Whether the reading shows that the series is alive. A late reading with an old receive time does not: a log can
    /// replay one days later. Neither does late history.
    func isHeard(by reading: Arrival) -> Bool {
        time.map { $0 < reading.time } ?? true || (reading.receivedAt > lastHeard && !reading.isHistory)
            || isAfterClockStep(reading)
    }

    mutating func hear(_ reading: Arrival, _ now: Moment) {
        guard isHeard(by: reading) else { return }
        // The pauses before and after history are not the device's own.
        let wasAwaited = isAwaited || reading.isHistory || verdict.isLate || hasClockJumped(before: reading, now)
        unsaved.note(reading, after: time, isNews: isSilenceNoticed || isAwaited || StateReplay.needsVigil(self))
        (isSilenceNoticed, isAwaited, isResumed) = (false, false, false)
        isHeard = true
        heardAt = now
        rhythm.unheardFor = 0
        if wasHeardBeforeClockStep(reading) { lastHeard = reading.receivedAt }
        let pause = reading.receivedAt.microseconds(since: lastHeard)
        guard pause > 0 else { return }
        if let time, !wasAwaited, !Rhythm.isUpload(step: reading.time.microseconds(since: time), pause: pause) {
            rhythm.take(pause, from: lastHeard)
        }
        lastHeard = reading.receivedAt
    }

    /// Discards all learned state and keeps only the newest reading.
    mutating func beginAnew() {
        rhythm = Rhythm()
        detector = DetectorState()
        limits = LimitWatch()
        (states, trend, vigil, past, panel, context) = (nil, nil, nil, nil, nil, nil)
        unsaved.noteNews()
    }

    /// Restarts the silence timer for a state from another owner or the store. `isHeard` is kept, so this node writes
    /// any activity that the previous owner did not.
    mutating func arrive(_ now: Moment) {
        isSilenceNoticed = false
        isAwaited = true
        heardAt = now
    }

    /// Records activity that an owner saw but has not written to the store.
    mutating func markHeard() {
        isHeard = true
        unsaved.noteNews()
    }

    /// Whether the silence timeout has passed, or the owner has already detected the silence on its own clock.
    package func isSilent(at now: Instant) -> Bool {
        isSilenceNoticed || vigil?.silence != nil || rhythm.isOverdue(now.microseconds(since: lastHeard))
    }

    @inline(__always) mutating func prefetchDetector() { _detector.prefetch() }

    /// Whether a reading cannot end a silence, which this series alone can tell for nearly all readings. It changes
    /// nothing, but a call that is not `mutating` would copy the state.
    @inline(__always) mutating func isSurelyHeard(by reading: Arrival) -> Bool {
        let pause = reading.receivedAt.microseconds(since: lastHeard).magnitude
        return !isSilenceNoticed && pause <= (isAwaited ? Self.noticedMin : SilenceTimeout.shortest)
    }

    /// Chores ask this of every series. It is `mutating` only so that the state is not copied.
    @inline(__always) mutating func isAlarmingOrWatched() -> Bool { hasVigil || verdict.result == .anomaly }

    /// Whether another owner may have reported a silence by `now`. It may have learned a different rhythm, and
    /// the stored silences of 0.1 began after only ten seconds.
    func mayBeSilent(at now: Instant) -> Bool { now.microseconds(since: lastHeard) > Self.noticedMin }

    static let noticedMin: Int64 = 10_000_000

    /// The silence timeout in microseconds.
    package var silentAfter: Int64 { rhythm.silentAfter }
}
