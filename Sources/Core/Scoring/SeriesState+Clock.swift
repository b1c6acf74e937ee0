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
    mutating func followClock(back reading: Arrival, _ now: Moment) -> Bool {
        guard let old = time, isAfterClockStep(reading) || keepsPace(reading, behind: old, now) else { return false }
        let new = reading.time.advanced(byMicroseconds: -max(1, now.microseconds(since: heardAt)))
        limits.shift(by: new.microseconds(since: old))
        (time, lastHeard, isAwaited) = (new, new, true)
        let before = max(old, vigil?.timeBeforeStep ?? old)
        keepVigil { ($0.timeBeforeStep, $0.behind) = (before, nil) }
        return true
    }

    /// Whether the reading was received just now, and the last one in what has since become the future.
    func wasHeardBeforeClockStep(_ reading: Arrival) -> Bool {
        guard let now = reading.arrivedAt else { return false }
        return now.microseconds(since: reading.receivedAt).magnitude <= Self.freshFor
            && lastHeard.microseconds(since: now) > ReadingAge.lateMin
    }

    /// The time after which a stored reading is one that this owner has missed. The store may have older readings with
    /// later times: from before the clock went back, also in the span that it has since jumped over.
    func missedAfter(_ now: Moment, at wall: Instant) -> Instant {
        let newest = max(time ?? .distantPast, vigil?.timeBeforeStep ?? .distantPast)
        guard !isAwaited, let time else { return newest }
        let jump = wall.microseconds(since: lastHeard.advanced(byMicroseconds: now.microseconds(since: heardAt)))
        return jump > ReadingAge.lateMin ? max(newest, time.advanced(byMicroseconds: jump)) : newest
    }

    /// Takes what a stored state knows and this one lacks, because it began while the store was away.
    mutating func complete(from stored: SeriesState) {
        if !rhythm.isKnown, stored.rhythm.isKnown {
            let unheardFor = rhythm.unheardFor
            (rhythm, isChanged) = (stored.rhythm, true)
            rhythm.unheardFor = unheardFor
        }
        if let time, let later = stored.time, later > time { keepVigil { $0.timeBeforeStep = later } }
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
    /// Whether the reading has the time of its receipt, as one without a timestamp does.
    fileprivate var isOfItsReceipt: Bool { (-ReadingAge.aheadMin...0).contains(lag) }
}
