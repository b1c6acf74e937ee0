import Detection
import Ports
import Telemetry

/// Keeps a series live when a node's clock goes back. A reading without a timestamp has the time of its receipt, and is
/// then older than the newest one.
extension SeriesState {
    /// A reading is fresh if its receipt is within this many microseconds of the owner's clock.
    private static let freshFor: Int64 = 10_000_000
    /// How long readings must keep the pace of the owner's clock to show that they are no replay, and how closely.
    private static let pacedFor: Int64 = 3_000_000
    private static let paceJitter: Int64 = 1_000_000

    /// Whether the owner's own clock shows the reading to be of the present, and the newest one to be of the future.
    func isAfterClockStep(_ reading: Arrival) -> Bool {
        guard let now = reading.arrivedAt, let time, reading.isOfItsReceipt else { return false }
        return now.microseconds(since: reading.receivedAt).magnitude <= Self.freshFor
            && time.microseconds(since: now) > ReadingAge.aheadMin
    }

    /// Moves the state's times before a late reading if a clock went back: the owner's, or that of the node which
    /// received the reading.
    /// - Returns: Whether the reading is now the newest.
    mutating func followClock(back reading: Arrival, isWatched: Bool, _ now: Moment) -> Bool {
        guard let old = time, isAfterClockStep(reading) || keepsPace(reading, behind: old, now) else { return false }
        let new = reading.time.advanced(byMicroseconds: -max(1, now.microseconds(since: heardAt)))
        let open = vigil?.rechecks.last.flatMap { $0.isBeforeStep ? nil : $0 }
        keepVigil { $0.rechecks.removeAll { !$0.isBeforeStep } }
        // An earlier step has left older readings after this state's.
        if isWatched, isAwaited || open?.missedThrough != nil, vigil?.timeBeforeStep ?? old <= old {
            suspect(beforeStepFrom: open?.from ?? old, open?.limits ?? limits, firstSeen: reading.time)
        }
        if isWatched, isAwaited {
            let from = reading.time.advanced(byMicroseconds: -Self.firstLookBack)
            suspect(from: from, LimitWatch(), through: reading.time, isMissed: true)
        }
        limits.shift(by: new.microseconds(since: old))
        (time, lastHeard, isAwaited) = (new, new, true)
        let before = max(old, vigil?.timeBeforeStep ?? old)
        keepVigil { ($0.timeBeforeStep, $0.hasStepped, $0.behind) = (before, true, nil) }
        return true
    }

    /// Whether the reading was received just now, and the last one in what has since become the future.
    @inline(__always) func wasHeardBeforeClockStep(_ reading: Arrival) -> Bool {
        guard let now = reading.arrivedAt else { return false }
        return now.microseconds(since: reading.receivedAt).magnitude <= Self.freshFor
            && lastHeard.microseconds(since: now) > ReadingAge.lateMin
    }

    /// Whether the clock has gone back behind readings that this state has seen.
    func isBeforeStep(at wall: Instant) -> Bool {
        max(min(time ?? wall, lastHeard), vigil?.timeBeforeStep ?? wall).microseconds(since: wall) > ReadingAge.lateMin
    }

    /// Notes what the owner's clock shows of a step while no reading comes.
    mutating func watchClock(at wall: Instant, _ now: Moment) {
        ClockLead.look(at: wall, for: &self, now)
        if vigil?.missedBehind?.microseconds(since: wall) ?? 0 > ReadingAge.lateMin {
            keepVigil { $0.missedBehind = nil }
        }
        guard vigil?.timeBeforeStep != nil, vigil?.hasStepped == false, isBeforeStep(at: wall) else { return }
        keepVigil { $0.hasStepped = true }
        unsaved.noteNews()
    }

    /// Takes what a stored state knows and this one lacks, because it began without the store. A replay may give both one time.
    mutating func complete(from stored: SeriesState) {
        if !rhythm.isKnown, stored.rhythm.isKnown {
            let unheardFor = rhythm.unheardFor
            rhythm = stored.rhythm
            unsaved.noteNews()
            rhythm.unheardFor = unheardFor
        }
        guard let time, let other = stored.time else { return }
        if other <= time, stored.detector.knowsMore(than: detector) {
            detector = stored.detector
            unsaved.noteNews()
        }
        // Old readings that are newer than a live series' latest are no history.
        let isLive = verdict.isLate && other <= time && stored.isLive(at: lastHeard)
        if isLive {
            var live = verdict
            live.isLate = false
            amend(live)
            limits.markUntold()
        }
        let later = max(other, stored.vigil?.timeBeforeStep ?? other)
        if later > time { keepVigil { $0.timeBeforeStep = later } }
        // The next round drops the span of a series that has no limit.
        guard let first = vigil?.rechecks.last?.firstSeen ?? (isLive ? time : nil), !stored.verdict.isLate
        else { return }
        for span in stored.vigil?.rechecks ?? [] where span.isBeforeStep {
            suspect(beforeStepFrom: span.from, span.limits, firstSeen: span.firstSeen)
        }
        let open = stored.vigil?.rechecks.last { !$0.isBeforeStep }
        if other > time {
            if later == other {
                suspect(beforeStepFrom: open?.from ?? other, open?.limits ?? stored.limits, firstSeen: first)
            }
        } else {
            suspect(from: open?.from ?? other, open?.limits ?? stored.limits, through: time, isMissed: true)
        }
    }

    /// Whether the clock jumped ahead in the pause before a reading, which would mislead the rhythm.
    @inline(__always) func hasClockJumped(before reading: Arrival, _ now: Moment) -> Bool {
        guard !rhythm.isKnown || !isResumed, time != nil, let wall = reading.arrivedAt else { return false }
        return wall.microseconds(since: reading.receivedAt).magnitude <= Self.freshFor
            && ClockLead.leap(after: self, to: reading.receivedAt, now) != nil
    }

    /// A node that replays its log sends old readings too, but far faster than they were received.
    private mutating func keepsPace(_ reading: Arrival, behind newest: Instant, _ now: Moment) -> Bool {
        guard reading.arrivedAt != nil, reading.isOfItsReceipt,
            newest.microseconds(since: reading.time) > ReadingAge.lateMin
        else { return false }
        if let first = vigil?.behind {
            let elapsed = now.microseconds(since: first.moment)
            let expected = first.receivedAt.advanced(byMicroseconds: elapsed)
            if reading.receivedAt.microseconds(since: expected).magnitude <= Self.paceJitter {
                return elapsed >= Self.pacedFor
            }
        }
        keepVigil { $0.behind = Vigil.Receipt(receivedAt: reading.receivedAt, moment: now) }
        return false
    }
}

extension SeriesState.Arrival {
    fileprivate var isOfItsReceipt: Bool { ReadingAge(time: time, heard: receivedAt).isOfItsReceipt }
}
