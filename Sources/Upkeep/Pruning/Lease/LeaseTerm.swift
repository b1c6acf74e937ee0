package import Ports
package import Telemetry

/// One period of holding the lease, from an election to its end.
package struct LeaseTerm: Hashable, Sendable {
    /// A per-process sequence number. Work begun in one term must not continue in the next.
    package let number: UInt64
    package let owner: LeaseOwner
    /// When the holder must stop acting, by its own clock. Renewals extend it.
    package internal(set) var until: Moment

    package init(number: UInt64, owner: LeaseOwner, until: Moment) {
        self.number = number
        self.owner = owner
        self.until = until
    }
}
