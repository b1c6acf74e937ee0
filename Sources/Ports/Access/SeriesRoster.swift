package import Telemetry

/// Tracks the known series so that new ones beyond a limit are refused on ingest. A client that invents names must not
/// exhaust the cluster's memory and storage.
///
/// Each node builds its own set from the store and from the series it admitted, so the cluster can exceed the limit by
/// the series that other nodes admit between two reloads. Series are kept as keys; a collision admits one series too
/// many.
package struct SeriesRoster: Sendable {
    package let limit: Int
    /// The least number of newly admitted series that triggers a reload from the store.
    package let newMax: Int
    private var stored = KeySet()
    /// Series admitted on this node and not yet seen in the store.
    private var new = KeySet()
    /// The previous generation of `new`, dropped at the next rotation.
    private var previous = KeySet()
    private var turnedAt: UInt64 = 0
    /// The new series of requests in flight, each with the number of its reservations. Those share one place.
    private var reserved: [SeriesKey: Int] = [:]
    private var lentCount = 0
    /// Whether the store's series were loaded. Until then they look new, so the limit is doubled to admit them.
    private var hasLearned = false

    package init(limit: Int, newMax: Int) {
        self.limit = limit
        self.newMax = newMax
    }

    package var count: Int { stored.count + new.count + previous.count }
    package var isFull: Bool { spareCount <= 0 }
    private var spareCount: Int { roomInAll - count - reserved.count - lentCount }
    private var roomInAll: Int { hasLearned || limit > Int.max / 2 ? limit : limit * 2 }
    /// Whether the series should be reloaded from the store. That reads them all, so far from the limit it waits until
    /// their number has doubled.
    package var wantsUpdate: Bool {
        isFull || (new.count >= newMax && new.count >= min(stored.count, spareCount / Self.unseenShare))
    }

    package func isKnown(_ key: SeriesKey) -> Bool {
        stored.contains(key) || new.contains(key) || previous.contains(key)
    }

    /// Reserves capacity for a new series in a message that is being parsed.
    /// - Returns: false if the limit is reached.
    package mutating func reserve(_ key: SeriesKey) -> Bool {
        guard !isFull || reserved[key] != nil else { return false }
        reserved[key, default: 0] += 1
        return true
    }

    /// Reserves places for the next series of a large body, which may then be looked up together.
    /// - Returns: false near the limit, where the places that turn out to be spare might keep another series out.
    package mutating func lend() -> Bool {
        guard spareCount >= Self.spareForLoans else { return false }
        lentCount += Self.loan
        return true
    }

    /// Ends a loan.
    /// - Returns: Those of the series that are new. They are reserved now.
    package mutating func repay(takenBy keys: [SeriesKey]) -> [SeriesKey] {
        for key in keys {
            stored.prefetch(key)
            new.prefetch(key)
        }
        let taken = keys.filter { !isKnown($0) }
        for key in taken { reserved[key, default: 0] += 1 }
        lentCount -= Self.loan
        return taken
    }

    /// Between two reloads, a node admits about one in this many of the spare places. It is twice the largest flock.
    private static let unseenShare = 128

    package static let loan = 64
    private static let spareForLoans = 16_384

    /// Releases a message's reservations once its series are admitted or refused.
    package mutating func release(_ keys: [SeriesKey]) {
        for key in keys { reserved[key] = reserved[key].flatMap { $0 > 1 ? $0 - 1 : nil } }
    }

    package mutating func admit(_ key: SeriesKey) {
        reserved[key] = nil
        if !isKnown(key) { new.insert(key) }
    }

    /// Replaces the set of stored series. An admitted series missing from it is either not yet committed or deleted. It
    /// keeps counting for a while, because the store may be catching up after an outage.
    /// - Parameter now: Monotonic time in nanoseconds.
    package mutating func update(stored keys: KeySet, now: UInt64) {
        stored = keys
        hasLearned = true
        new = new.subtracting(keys)
        previous = previous.subtracting(keys)
        guard now &- turnedAt >= Self.turnNanoseconds else { return }
        turnedAt = now
        previous = new
        new = KeySet()
    }

    private static let turnNanoseconds: UInt64 = 600 * 1_000_000_000
}
