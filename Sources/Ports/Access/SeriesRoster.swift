package import Telemetry

/// Tracks the known series so that new ones beyond a limit are refused on ingest. A client that invents names must not
/// exhaust the cluster's memory and storage.
///
/// Each node builds its own set from the store and from the series it admitted, so the cluster can exceed the limit by
/// the series that other nodes admit between two reloads. Series are kept as keys; a collision admits one series too
/// many.
package struct SeriesRoster: Sendable {
    package let limit: Int
    /// The number of newly admitted series that triggers a reload from the store.
    package let newMax: Int
    private var stored = KeySet()
    /// Series admitted on this node and not yet seen in the store.
    private var new = KeySet()
    /// The previous generation of `new`, dropped at the next rotation.
    private var previous = KeySet()
    private var turnedAt: UInt64 = 0
    /// The number of reservations held by requests in flight.
    private var reserved = 0
    /// Whether the store's series were loaded. Until then they look new, so the limit is doubled to admit them.
    private var hasLearned = false

    package init(limit: Int, newMax: Int) {
        self.limit = limit
        self.newMax = newMax
    }

    package var count: Int { stored.count + new.count + previous.count }
    package var isFull: Bool { count + reserved >= roomInAll }
    private var roomInAll: Int { hasLearned || limit > Int.max / 2 ? limit : limit * 2 }
    /// Whether the series should be reloaded from the store.
    package var wantsUpdate: Bool { isFull || new.count >= newMax }

    package func isKnown(_ key: SeriesKey) -> Bool {
        stored.contains(key) || new.contains(key) || previous.contains(key)
    }

    /// Reserves capacity for a new series in a message that is being parsed.
    /// - Returns: false if the limit is reached.
    package mutating func reserve() -> Bool {
        guard !isFull else { return false }
        reserved += 1
        return true
    }

    /// Releases a message's reservations once its series are admitted or refused.
    package mutating func release(_ places: Int) { reserved -= min(places, reserved) }

    package mutating func admit(_ key: SeriesKey) {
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
