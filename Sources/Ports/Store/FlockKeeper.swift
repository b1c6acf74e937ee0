package import Telemetry

/// Lets an operator read or change a store's cluster id while no node in this process uses the store. Never creates or
/// migrates the schema.
package protocol FlockKeeper: Sendable {
    /// - Throws: `.unusable` if no node has ever used the store.
    func record() async throws(StoreError) -> FlockRecord

    /// Changes the cluster id in one durable transaction.
    /// - Throws: `.unusable`, changing nothing, if the current id is not `old`.
    func rename(_ old: FlockID, to new: FlockID) async throws(StoreError)
}

/// A cluster's id and evidence of running nodes.
package struct FlockRecord: Hashable, Sendable {
    package let flock: FlockID
    /// Whether another process currently has the store open.
    package let isOpenElsewhere: Bool
    /// When a node last recorded a tick or device activity; nil if never. Uses the store's clock, like `askedAt`.
    package let lastSign: Instant?
    package let askedAt: Instant

    package init(flock: FlockID, isOpenElsewhere: Bool, lastSign: Instant?, askedAt: Instant) {
        self.flock = flock
        self.isOpenElsewhere = isOpenElsewhere
        self.lastSign = lastSign
        self.askedAt = askedAt
    }

    /// How long a write counts as evidence of a running node, in microseconds. Nodes record device activity within
    /// seconds, and a pruner run every minute.
    package static let signFreshFor: Int64 = 120_000_000

    /// Describes the evidence that nodes are running; nil if there is none. A timestamp in the future is ignored.
    package var life: String? {
        if isOpenElsewhere { return "another process has the store open" }
        guard let lastSign else { return nil }
        let age = askedAt.microseconds(since: lastSign)
        guard (0..<Self.signFreshFor).contains(age) else { return nil }
        return "a node wrote to it \(age / 1_000_000) s ago"
    }
}
