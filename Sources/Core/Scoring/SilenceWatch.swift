import Ports
package import Telemetry

/// Tracks how long an owner has been able to receive a slot's readings, so that its own downtime is not a silence.
///
/// A restart, a change of owner or a process stall restarts every device's silence timer, less the time for
/// which earlier owners have listened in vain. Only the owner's monotonic
/// clock is used.
package struct SilenceWatch: Hashable, Sendable {
    /// A longer gap between checks, in microseconds, means that the process was stalled or overloaded and may have
    /// unread input.
    package static let pauseMax: Int64 = 3_000_000

    /// Grace period for devices not seen since the timers restarted, in microseconds. A device that failed to connect
    /// often waits a minute before it retries.
    package static let returnTime: Int64 = 60_000_000

    private(set) var since = Moment(microseconds: .min)
    private var lookedAt = Moment(microseconds: .min)
    /// The earliest moment at which any device can become silent.
    private var dueAt = Moment(microseconds: .min)

    package init() {}

    /// Restarts all silence timers.
    package mutating func begin(_ now: Moment) {
        since = now
        lookedAt = now
        dueAt = now.advanced(byMicroseconds: SilenceTimeout.shortest)
    }

    /// Checks whether a scan is due. Call it several times a second, or the timers restart.
    /// - Returns: Whether a device may be silent. If so, call `silentAt` for each device and then `wait`.
    package mutating func look(_ now: Moment) -> Bool {
        if lookedAt.advanced(byMicroseconds: Self.pauseMax) < now { begin(now) }
        lookedAt = now
        return dueAt <= now
    }

    /// The moment a device becomes silent unless it reports again. Only time since `begin` counts.
    /// - Parameter unheardFor: See `Rhythm`. It includes the time before `begin`.
    package func silentAt(heardAt: Moment, silentAfter: Int64, unheardFor: Int64 = 0) -> Moment {
        guard heardAt <= since || unheardFor >= silentAfter else {
            return heardAt.advanced(byMicroseconds: silentAfter)
        }
        let wait = unheardFor < silentAfter ? silentAfter : SilenceTimeout.shortest
        let restarted = since.advanced(byMicroseconds: Self.returnTime + wait)
        return heardAt > since ? min(restarted, heardAt.advanced(byMicroseconds: silentAfter)) : restarted
    }

    /// - Parameter next: The earliest deadline of the devices that are not silent. New readings only extend deadlines,
    ///   and new devices get at least `silenceMin`.
    package mutating func wait(until next: Moment?, _ now: Moment) {
        let newest = now.advanced(byMicroseconds: SilenceTimeout.shortest)
        dueAt = min(next ?? newest, newest)
    }
}
