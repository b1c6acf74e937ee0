package import Telemetry

/// Identifies a holder to the keeper: a random id per process run and an attempt number. It is never reused after
/// release, so a delayed or duplicated request cannot affect another term's lease.
package struct LeaseOwner: Hashable, Sendable, CustomStringConvertible {
    /// Identifies the process run; random at every start.
    package let life: WriterID
    package let attempt: UInt64

    package init(life: WriterID, attempt: UInt64) {
        self.life = life
        self.attempt = attempt
    }

    /// The value that the keeper stores.
    package var description: String { "\(life)-\(attempt)" }
}

/// A request to the lease's keeper. It is answered `granted` or `refused`, or its outcome is unknown.
package struct LeaseRequest: Hashable, Sendable {
    package enum Operation: Hashable, Sendable {
        /// Granted if the lease is free: `SET NX PX`.
        case acquire
        /// Extends the lease by another TTL if this owner holds it.
        case renew
        /// Frees the lease if this owner holds it.
        case release
    }

    /// A per-process sequence number that matches answers to requests.
    package let number: UInt64
    package let operation: Operation
    package let owner: LeaseOwner

    package init(number: UInt64, operation: Operation, owner: LeaseOwner) {
        self.number = number
        self.operation = operation
        self.owner = owner
    }
}

package enum LeaseAnswer: Hashable, Sendable {
    case granted
    case refused
}
