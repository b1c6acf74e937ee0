package import Telemetry

/// A node's copy of the value limits. It follows reads of the store, and takes the node's own changes at once, at a cost
/// that does not grow with the number of limits.
package struct KnownLimits: Sendable {
    /// A change of this node's, which the reads up to `read` may not show.
    private struct Change: Sendable {
        let limit: AlarmLimit?
        let read: Int
    }

    package private(set) var byID: [String: AlarmLimit] = [:]
    package private(set) var index = LimitIndex()
    private var changes: [String: Change] = [:]
    /// The number of reads begun, and that of the newest one taken.
    private var reads = (begun: 0, taken: 0)

    package init() {}

    package var hasRead: Bool { reads.taken > 0 }
    package var sorted: [AlarmLimit] { byID.values.sorted { $0.id < $1.id } }

    /// Call this once the store has the change.
    /// - Parameter limit: nil removes it.
    package mutating func set(_ id: String, to limit: AlarmLimit?) {
        changes[id] = Change(limit: limit, read: reads.begun)
        if let old = exchange(&byID[id], with: limit) { index.remove(old) }
        if let limit { index.add(limit) }
    }

    /// - Returns: The number to pass to `take`.
    package mutating func beginRead() -> Int {
        reads.begun += 1
        return reads.begun
    }

    /// - Parameter read: 0 for limits from elsewhere, which count until the store has answered.
    /// - Returns: Whether the limits changed.
    package mutating func take(_ limits: [AlarmLimit], of read: Int) -> Bool {
        guard read >= reads.taken else { return false }
        reads.taken = read
        changes = changes.filter { $0.value.read >= read }
        var next = Dictionary(limits.map { ($0.id, $0) }) { first, _ in first }
        for (id, change) in changes { next[id] = change.limit }
        guard next != byID else { return false }
        byID = next
        index = LimitIndex(next.values, places: index.places)
        return true
    }

    /// - Returns: Whether the places changed.
    package mutating func take(places: DeviceMap<Place>) -> Bool { exchange(&index.places, with: places) != places }
}
