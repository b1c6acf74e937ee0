/// One node's view of slot ownership.
package struct RingView: Hashable, Sendable {
    package let slots: Int
    /// Equal on all nodes that agree on the ring.
    package let digest: String
    /// Member names, in ring order.
    package let members: [String]
    /// Each slot's owner, as an index into `members`. Empty if the ring has no members.
    package let owners: [UInt16]

    package init(slots: Int, digest: String, members: [String], owners: [UInt16]) {
        self.slots = slots
        self.digest = digest
        self.members = members
        self.owners = owners
    }
}
