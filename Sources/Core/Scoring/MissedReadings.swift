import Detection
import Ports
import Telemetry

/// Tells the stored readings that an owner has missed from those that only seem newer, because a clock went back.
struct MissedReadings {
    private let state: SeriesState
    private let wall: Instant

    init(of state: SeriesState, at wall: Instant) { (self.state, self.wall) = (state, wall) }

    /// The time after which the store may have readings that this owner has missed.
    var searchAfter: Instant {
        guard let time = state.time, state.isBeforeStep(at: wall) else { return newestTime }
        return time > wall ? state.vigil?.searchFloor ?? wall : time
    }

    /// The latest time of a reading that the state has seen.
    private var newestTime: Instant { max(state.time ?? .distantPast, state.vigil?.timeBeforeStep ?? .distantPast) }

    /// Whether the state's newest reading came after the clock went back.
    private var isBehindStep: Bool { state.time.map { $0 < newestTime } == true }

    /// The stored readings that came after the state's newest, in the order in which they came.
    func among(_ points: [HistoryPoint], _ known: [AlarmLimit], _ now: Moment) -> [HistoryPoint] {
        let (later, isAwaited) = (points.filter { $0.time > newestTime }, state.isAwaited)
        // Another owner can have scored only readings from before this one took the state, and only until it hears the
        // series. Any other later reading with a verdict dates from before the clock went back.
        let takenAgo = max(0, now.microseconds(since: state.heardAt))
        let scoredUntil = isAwaited ? wall.advanced(byMicroseconds: Alert.aheadMax - takenAgo) : .distantPast
        guard state.isBeforeStep(at: wall) else {
            // A clock that is right again shows when this owner really heard the series last.
            let heard = isBehindStep && !isAwaited ? wall.advanced(byMicroseconds: -takenAgo) : .distantPast
            return later.filter {
                $0.time >= heard && $0.time < wall && ($0.time <= scoredUntil || $0.result == .unscored)
            }
        }
        let beforeStep = later.filter { state.time ?? wall > wall && (isAwaited || $0.result == .unscored) }
        let present = points.prefix { $0.time <= wall }
        guard let last = present.last, last.time > searchAfter, present.count < SlotCore.pointsMax else {
            return beforeStep
        }
        // A reading that another follows soon is probably from the clock's first pass. So may be any with a verdict, which
        // therefore counts only if it can raise an alarm.
        let pause = points.dropFirst(present.count).first?.time.microseconds(since: wall) ?? .max
        let isMissed =
            last.result == .unscored
            ? !state.rhythm.isRegular || pause > state.silentAfter
            : isAwaited && last.time <= scoredUntil && pause > SeriesState.firstLookBack
                && known.areBroken(by: last.value)
        return isMissed ? beforeStep + [last] : beforeStep
    }
}
