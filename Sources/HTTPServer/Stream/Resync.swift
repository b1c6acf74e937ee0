package import Telemetry

/// The point at which a reconnecting client resumes the live feed.
package struct Resync: Hashable, Sendable {
    /// The client's last event ID. Replayed events reuse it, so an interrupted replay restarts at the same point.
    package let id: Instant
    /// Rows changed since this time are replayed. Duplicates are harmless because a row is its series' whole state.
    package let since: Instant

    /// Covers clock skew between nodes and the delay from receiving a reading to publishing it.
    package static let overlapMicroseconds: Int64 = 10_000_000

    /// - Parameter lastEventID: The client's `Last-Event-ID`. An invalid ID replays everything. An ID in the future,
    ///   from a fast clock, replays only the overlap.
    package init(lastEventID: String, now: Instant) {
        id = min(Instant(rfc3339: lastEventID) ?? .epoch, now)
        since = id.advanced(byMicroseconds: -Self.overlapMicroseconds)
    }
}
