package import Ports
package import Telemetry

/// The pruning settings, and the tick arithmetic that measures how long a device was silent while the cluster listened.
///
/// Times are in microseconds. Silence is never the difference between two clock readings, only the listening time
/// recorded by ticks (`Tick`). A device that last reported at or before a tick's `through` was silent for all listening
/// time after it.
package struct PruneRules: Hashable, Sendable {
    package let period: Int64
    package let inactiveAfter: Int64
    /// Nil retires no device.
    package let retireAfter: Int64?
    /// Nil keeps every device.
    package let deleteAfter: Int64?
    /// How long readings are kept, by their own timestamps; nil keeps every reading.
    package let retention: Int64?
    /// The size in bytes beyond which the store's oldest readings are dropped; nil sets no limit.
    package let diskLimit: Int64?

    /// Silences that begin within this multiple of `patience` count as simultaneous.
    package static let crowdWindows: Int64 = 2
    /// A backlog up to this age is always tolerated, however short the period.
    package static let backlogMin: Int64 = 2_000_000

    package init(
        period: Int64, inactiveAfter: Int64, retireAfter: Int64? = nil, deleteAfter: Int64?, retention: Int64?,
        diskLimit: Int64? = nil
    ) {
        self.diskLimit = diskLimit
        self.retireAfter = retireAfter.map { max(0, $0) }
        self.period = max(1, period)
        self.inactiveAfter = max(0, inactiveAfter)
        self.deleteAfter = deleteAfter.map { max(0, $0) }
        self.retention = retention.map { max(0, $0) }
    }

    /// The next tick for a run to write.
    /// - Parameters:
    ///   - through: everything that reached a node before this time is stored; by the store's clock.
    ///   - isUnbroken: whether this leader wrote the last tick and no member has been absent since.
    /// - Returns: nil if the store's clock was set back.
    package func tick(after last: Tick?, through: Instant, isUnbroken: Bool) -> Tick? {
        guard let last else { return Tick(through: through, total: 0) }
        let span = through.microseconds(since: last.through)
        guard span > 0 else { return nil }
        let watched = isUnbroken && span <= SteadyClock.longestGap(period: period) ? span : 0
        return Tick(through: through, total: last.total + watched)
    }

    /// The shortest silence that retires or deletes a device.
    private var removeAfter: Int64 { min(retireAfter ?? .max, deleteAfter ?? .max) }

    /// The shortest silence that hides, retires or deletes a device.
    package var patience: Int64 { min(inactiveAfter, removeAfter) }

    /// How long before a deletion its warning comes.
    var warningLead: Int64 { min((deleteAfter ?? 0) / 2, Self.warningLeadMax) }
    private static let warningLeadMax: Int64 = 86_400_000_000

    /// How long a leader listens after an interruption before deleting again. Gives live devices time to report, even
    /// if their interval exceeds `patience`.
    package var rewatch: Int64 { max(patience, min((deleteAfter ?? 0) / 4, Self.rewatchMax)) }
    package static let rewatchMax: Int64 = 3_600_000_000

    /// The silence after which the fleet-wide census counts a device as silent, by the store's clock alone. It is half
    /// of `patience`: in a fleet that reports just often enough to stay active, fewer than half are silent that long,
    /// and a network outage is detected before a device that reports twice as often could be deleted.
    package var crowdAfter: Int64 { patience / 2 }

    /// The most that a device's own rhythm delays hiding it or asking about it. Both must come well before its removal.
    private var graceMax: Int64 { min(removeAfter / 4, SilenceTimeout.longest) }

    package func grace(at tick: Tick) -> HidingGrace { HidingGrace(through: tick.through, longest: graceMax) }

    /// How long the pruner asks for no approval on account of devices with an unknown interval. A `patience` below the
    /// shortest silence limit declares that all devices report often.
    package var newcomerPause: Int64 { patience < SilenceTimeout.shortest ? 0 : min(graceMax, Self.newcomerPauseMax) }
    /// 25 hours, enough for a device that reports daily.
    private static let newcomerPauseMax: Int64 = 90_000_000_000

    /// A device that is halfway to its removal counts as late. Otherwise a fleet whose intervals are long, or seem so after
    /// a clock step, could be removed while it still counts as heard.
    package func census(through: Instant, old: Instant, approved: Instant?) -> CensusQuery {
        CensusQuery(
            through: through, crowdAfter: crowdAfter, old: old, approved: approved, newcomerPause: newcomerPause,
            lateAfterMax: removeAfter / 2)
    }

    /// The longest a network outage can have lasted when a run first detects it, not counting the devices' own pauses.
    package var unseenCut: Int64 { crowdAfter + period }

    /// The tick totals that a run at `tick` uses as thresholds. Negative totals precede the first tick.
    package func totals(at tick: Tick) -> Totals {
        Totals(
            old: tick.total - crowdAfter - max(Self.crowdWindows * patience, 2 * period),
            hide: tick.total - min(inactiveAfter, retireAfter ?? .max),
            retire: retireAfter.map { tick.total - max($0, patience + 2 * period) },
            delete: deleteAfter.map { tick.total - max($0, patience + 2 * period) })
    }

    package struct Totals: Hashable, Sendable {
        /// Devices that last reported before this total do not count as recently silent.
        package let old: Int64
        package let hide: Int64
        package let retire: Int64?
        /// Lags at least two runs behind the detection of a network outage, however short `deleteAfter` is.
        package let delete: Int64?

        /// Ticks below this total are not needed by this run or any later one.
        package var oldest: Int64 { min(old, hide, retire ?? .max, delete ?? .max) }
    }

    /// The number of batches of expired readings that one run has time to drop.
    package var dropsMax: Int { Int(min(Self.dropsMost, max(1, period / 2 / Self.dropTime))) }
    package static let dropsMost: Int64 = 1_000
    /// The time budgeted per batch, in microseconds. The slowest took 200 ms.
    package static let dropTime: Int64 = 200_000

    /// The maximum backlog age at which a tick is still written.
    package var backlogMax: Int64 { max(period, Self.backlogMin) }
}
