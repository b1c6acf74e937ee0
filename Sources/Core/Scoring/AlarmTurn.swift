import Detection
import Ports
import Telemetry

/// What only an owner can tell of the reading that follows an anomaly: that it ends the alarm without a recovery, or
/// shows a further fault (docs/develop/decisions/0067).
///
/// It is a class because nearly all readings have none, and a large nil is costly to pass around.
final class AlarmTurn {
    /// In microseconds.
    private static let nextReadingAwaitedFor: Int64 = 600_000_000

    private let series: Series
    private let value: Double
    private let last: (time: Instant, value: Double, verdict: Verdict)
    /// Why the alarm would end. The state can tell that only before it takes the reading.
    private let supposed: Ending
    /// For how many microseconds a limit has been broken when the reading comes.
    private let breachedFor: Int64

    /// - Returns: nil for history, which raises no alarm.
    init?(from state: SeriesState, of series: Series, by reading: SeriesState.Arrival, _ models: ModelRegistry) {
        guard let time = state.time, !state.verdict.isLate, !reading.isHistory else { return nil }
        (self.series, value, last) = (series, reading.value, (time, state.heldValue, state.verdict))
        breachedFor = reading.time.microseconds(since: state.limits.since ?? time)
        supposed =
            if state.verdict.priority != nil {
                Self.breaks(state, models.limits.limits(of: series), at: time, until: reading) ? .recovered : .unwatched
            } else if models.roles.role(of: series) != .watched {
                .unwatched
            } else if state.verdict.model == StateWatch.model {
                reading.value != state.value ? .recovered : state.hasStates ? .accepted : .learned
            } else {
                state.detector.ending(by: reading.value, at: reading.time)
            }
    }

    /// - Parameter faults: Those that the reading has shown so far.
    func record(_ verdict: Verdict, on reading: SeriesState.Arrival, in faults: inout [AnomalyEpisode]) {
        guard verdict.result == .anomaly else {
            let end = fault(last.value, at: last.time, last.verdict).turn(ending(by: reading.value))
            // `SlotCore.Open.settled` decides on the alarm of a whole device.
            if end.ending != .recovered || end.model.name == DevicePanel.model.name { faults.append(end) }
            return
        }
        if faults.last?.start != reading.time {
            guard (reading.value != last.value && verdict.namesState) || isNewFault(verdict) else { return }
            var new = fault(reading.value, at: reading.time, verdict)
            new.limitSince = new.isWatchedFault ? reading.time : nil
            faults.append(new)
        }
        faults[faults.count - 1].isFurther = true
    }

    /// A note of the diary stands for days, and must hide neither what a rule finds meanwhile, nor that it gets worse.
    private func isNewFault(_ verdict: Verdict) -> Bool {
        guard verdict.score > last.verdict.score, last.verdict.score < Detector.newsLine else { return false }
        return last.verdict.finding.map(DiaryNote.isNote) == true
    }

    /// The former bound decides. A state from the store has no finding, and so no bound.
    private func ending(by value: Double) -> Ending {
        last.verdict.finding?.isBroken(by: value).map { $0 ? .unwatched : .recovered } ?? supposed
    }

    /// Whether a value that breaks no limit ends the alarm of one although the detector objects: the limit is gone, or the
    /// value is usual and its sensor may not send another soon.
    /// - Parameter learned: The detector's verdict on the reading.
    func endsLimit(by value: Double, despite learned: Verdict, in state: SeriesState) -> Bool {
        guard last.verdict.priority != nil, !state.limits.isBreached else { return false }
        let isSoonBack = state.rhythm.isRegular && state.rhythm.interval < Self.nextReadingAwaitedFor
        return ending(by: value) == .unwatched
            || (!isSoonBack && !state.detector.hasNote && !isOlderFault(learned)
                && state.detector.usualValues.contains { $0.contains(value) })
    }

    /// Whether the detector tells of an alarm from well before the breach, which the limit has only covered. A usual value
    /// ends neither that nor a note of the diary.
    private func isOlderFault(_ learned: Verdict) -> Bool {
        guard let finding = learned.finding else { return false }
        let lead = (finding.seconds ?? 0) * 1e6 - Double(breachedFor)
        return finding.kind == .lasting && lead > Double(AnomalyEpisode.sameWithin)
    }

    /// Resets a detector that has learned a broken limit as usual. It would take the repair for a fault, and keep the
    /// alarm open. Call it when no limit is broken any more.
    /// - Parameter learned: The detector's verdict on the reading.
    func unlearn(_ detector: inout DetectorState, _ learned: Verdict, _ models: ModelRegistry) -> Bool {
        guard last.verdict.priority != nil, learned.model != Detector.errorModel, !detector.isCounter else {
            return false
        }
        var usual = detector.usualValues.flatMap { [$0.lowerBound, $0.upperBound] }
        if usual.isEmpty, learned.result == .anomaly { usual = [detector.usualMean] }
        let isFault = models.limits.limits(of: series).contains { limit in
            limit.states.isEmpty && limit.holds(value) && !usual.isEmpty
                && usual.allSatisfy { !limit.holds($0) && limit.isAbove($0) == limit.isAbove(usual[0]) }
        }
        if isFault { detector = DetectorState() }
        return isFault
    }

    /// Whether the present limits still find fault with the newest value, and would with the next if it were no better.
    private static func breaks(
        _ state: SeriesState, _ known: [AlarmLimit], at time: Instant, until next: SeriesState.Arrival
    ) -> Bool {
        var watch = state.limits
        return watch.take(state.heldValue, at: time, until: time, known, usual: state.usual) != nil
            && !known.excuse(next.value, at: next.time)
    }

    private func fault(_ value: Double, at time: Instant, _ verdict: Verdict) -> AnomalyEpisode {
        AnomalyEpisode(in: series, value, at: time, verdict)
    }
}

extension SlotCore.Open {
    /// Completes the record of an end with what the device's other metrics say, and drops that of a recovery.
    func settled(_ found: SeriesState.Watched, after verdict: Verdict, _ row: ContextRow) -> SeriesState.Watched {
        guard var end = found.faults.last, end.ending != nil else { return found }
        var watched = found
        watched.faults.removeLast()
        if end.ending == .recovered {
            let panel = panels[end.series.device].flatMap { series[$0]?.panel }
            guard end.model == DevicePanel.model ? panel?.hasLearnedAlarm != false : row.found.hasLearnedAlarm else {
                return watched
            }
            end.ending = .learned
        }
        if verdict.result != .anomaly { watched.faults.append(end) }
        return watched
    }
}
