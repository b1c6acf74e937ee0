package import Ports

/// Translates a new ring into an event for each of one node's 4,096 slots.
package struct RingChange: Hashable, Sendable {
    let me: Owner
    let ring: Ring
    /// The previous ring. A node that just joined has none and uses the new ring without itself.
    let before: Ring

    /// - Parameters:
    ///   - before: the last ring with members that this owner had adopted; nil for its first.
    package init(to ring: Ring, from before: Ring?, by me: Owner) {
        self.me = me
        self.ring = ring
        self.before = before ?? Ring(ring.owners.filter { $0 != me })
    }

    package func event(for slot: Slot) -> SlotCore.Event {
        guard ring.owner(of: slot) == me else { return .disowned(to: ring.owner(of: slot)) }
        let former = before.owner(of: slot)
        return .owned(from: former == me ? nil : former)
    }
}
