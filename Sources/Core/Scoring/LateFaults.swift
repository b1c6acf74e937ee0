import Ports
import Telemetry

/// Where a series has faults that were found out of order. A further late reading there may change their alarms.
struct LateFaults: Hashable, Sendable {
    /// Faults that are close enough to be one alarm.
    private struct Group: Hashable, Sendable {
        /// From the first to the last reading that is known to break a limit.
        var times: ClosedRange<Instant>
        var end = Instant.distantFuture
    }

    /// Groups are an hour apart, and only a day's late readings are checked.
    private static let groupsMax = 24

    /// The last one to change comes first.
    private var groups: [Group] = []

    var spans: [ClosedRange<Instant>] { groups.map(\.times) }

    func contains(_ time: Instant) -> Bool { groups.contains { $0.times.contains(time) } }

    /// From when the readings must be checked again, now that one for this time has come.
    func start(changedAt time: Instant) -> Instant? {
        groups.lazy.filter { $0.times.lowerBound < time && time < $0.end }.map(\.times.lowerBound).min()
    }

    mutating func note(_ faults: [AnomalyEpisode]) {
        for fault in faults { note(from: fault.limitSince ?? fault.start, through: fault.start, end: fault.provenEnd) }
    }

    mutating func note(from: Instant, through: Instant, end: Instant? = nil) {
        let from = min(from, through)
        let near =
            from.advanced(
                byMicroseconds: -AnomalyEpisode.sameWithin)...through.advanced(
                byMicroseconds: AnomalyEpisode.sameWithin)
        var new = Group(times: from...through, end: end ?? .distantFuture)
        for old in groups where old.times.overlaps(near) {
            if old.times.upperBound > new.times.upperBound { new.end = old.end }
            new.times =
                min(old.times.lowerBound, new.times.lowerBound)...max(old.times.upperBound, new.times.upperBound)
        }
        groups = [new] + groups.filter { !$0.times.overlaps(near) }.prefix(Self.groupsMax - 1)
    }

    mutating func forget(before time: Instant) { groups.removeAll { $0.times.upperBound < time } }
}
