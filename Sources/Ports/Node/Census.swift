package import Telemetry

package struct CensusQuery: Hashable, Sendable {
    /// Everything that reached a node before this time is stored.
    package let through: Instant
    /// A device is not silent if it reported within this many microseconds, or within three usual intervals.
    package let crowdAfter: Int64
    /// A silence that began before this time is not recent.
    package let old: Instant
    /// Devices that last reported at or before this time are confirmed gone and not counted.
    package let approved: Instant?
    /// For this many microseconds, a device with an unknown interval may just be between two reports.
    package let newcomerPause: Int64
    /// After this many microseconds a device is late, however long its usual interval is.
    private let lateAfterMax: Int64

    package static let silentIntervals: Int64 = 3
    /// A device is late after this many usual intervals without a reading. It may be cut off or just slow.
    package static let lateIntervals: Int64 = 2

    package init(
        through: Instant, crowdAfter: Int64, old: Instant, approved: Instant?, newcomerPause: Int64 = 0,
        lateAfterMax: Int64 = .max
    ) {
        self.lateAfterMax = lateAfterMax
        self.newcomerPause = newcomerPause
        self.through = through
        self.crowdAfter = crowdAfter
        self.old = old
        self.approved = approved
    }

    /// A device that reported after this time counts as heard, whatever its usual interval.
    package var recent: Instant { through.advanced(byMicroseconds: -crowdAfter) }

    package enum Standing: Hashable, Sendable { case heard, late, newcomer, fellSilent, gone }

    /// Classifies one device.
    /// - Parameter usualInterval: in microseconds; 0 while unknown.
    package func standing(heard: Instant, usualInterval: Int64) -> Standing {
        if let approved, heard <= approved { return .gone }
        let interval = min(max(0, usualInterval), .max / Self.silentIntervals)
        let limit = max(crowdAfter, Self.silentIntervals * interval)
        let silence = through.microseconds(since: heard)
        let lateAfter = max(crowdAfter, min(Self.lateIntervals * interval, lateAfterMax))
        if silence < limit { return silence < lateAfter ? .heard : .late }
        // In a mixed fleet, fast devices are missed first. Keep counting them until slow ones are missed too.
        let window = Self.silentIntervals * min(limit, .max / Self.silentIntervals)
        guard heard > old.advanced(byMicroseconds: crowdAfter - window) else { return .gone }
        return interval == 0 && silence < newcomerPause ? .newcomer : .fellSilent
    }
}

/// Counts of reporting, late and recently silent devices.
package struct Census: Hashable, Sendable {
    /// Devices that reported on time.
    package private(set) var heard: Int
    package private(set) var late: Int
    package private(set) var fellSilent: Int
    /// Those of `fellSilent` that may just be slow, since their interval is unknown.
    package private(set) var newcomers = 0

    package init(heard: Int = 0, late: Int = 0, fellSilent: Int = 0) {
        self.heard = heard
        self.late = late
        self.fellSilent = fellSilent
    }

    package mutating func count(_ standing: CensusQuery.Standing) {
        switch standing {
        case .heard: heard += 1
        case .late: late += 1
        case .fellSilent: fellSilent += 1
        case .newcomer: (fellSilent, newcomers) = (fellSilent + 1, newcomers + 1)
        case .gone: break
        }
    }
}
