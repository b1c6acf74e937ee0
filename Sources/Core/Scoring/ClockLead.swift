import Ports
import Telemetry

/// By how much the owner's clock has leapt ahead of a device's. The device's readings only seem to lag by that.
struct ClockLead: Hashable, Sendable {
    private var microseconds: Int64 = 0

    init() {}

    /// A `VigilMark` holds the lead as a time after the epoch.
    init(mark: Instant) { microseconds = max(0, mark.microseconds) }

    var mark: Instant? { microseconds > 0 ? Instant(microseconds: microseconds) : nil }

    /// By how much more the wall clock has advanced since a series' last reading than time has passed.
    @inline(__always) static func leap(after state: borrowing SeriesState, to wall: Instant, _ now: Moment) -> Int64? {
        let expected = state.lastHeard.advanced(byMicroseconds: now.microseconds(since: state.heardAt))
        let leap = wall.microseconds(since: expected)
        return leap > ReadingBatch.historyAge ? leap : nil
    }

    static func look(at wall: Instant, for state: inout SeriesState, _ now: Moment) {
        guard state.time != nil, !state.isAwaited, !state.isResumed, let leap = leap(after: state, to: wall, now)
        else { return }
        state.keepVigil { $0.clockLead.microseconds = leap }
    }

    /// Keeps the lead for as long as the readings lag by it. Call it before the state takes the reading.
    static func follow(_ reading: ReadingArrival, in state: inout SeriesState, _ now: Moment) {
        look(at: reading.receivedAt, for: &state, now)
        guard state.hasVigil, let lead = state.vigil?.clockLead.microseconds, lead > 0,
            reading.lag < lead - ReadingAge.lateMin
        else { return }
        state.keepVigil { $0.clockLead = ClockLead() }
    }

    /// How long ago the reading was taken. A device that always lags by as much has a slow clock.
    static func age(of reading: ReadingArrival, after state: borrowing SeriesState) -> Int64 {
        guard let time = state.time else { return max(0, reading.lag) }
        let step = reading.time.microseconds(since: time)
        let pause = reading.receivedAt.microseconds(since: state.lastHeard)
        let lag = max(0, reading.lag) - (state.vigil?.clockLead.microseconds ?? 0)
        return max(0, step / 2 > pause ? lag : min(lag, max(0, pause) - step))
    }
}
