package import Ports
import Synchronization
package import Telemetry
package import Upkeep

/// A node's pruning rules and lease configuration.
package struct Scheduling: Sendable {
    package var rules: PruneRules
    package var limits: LeaseLimits
    /// The age at which a metric's newest model is retrained, in microseconds; nil means never.
    package var trainEvery: Int64?
    /// Creates the lease backend. Clusters that share a backend have separate leases.
    package var makeKeeper: @Sendable (FlockID) -> any LeaseKeeper

    package init(
        rules: PruneRules, limits: LeaseLimits, trainEvery: Int64? = nil,
        makeKeeper: @escaping @Sendable (FlockID) -> any LeaseKeeper
    ) {
        self.rules = rules
        self.limits = limits
        self.trainEvery = trainEvery
        self.makeKeeper = makeKeeper
    }
}

/// Holds a node's scheduler, which is created once the node is ready.
package final class SchedulerHolder: Sendable {
    private let place = Mutex<Scheduler?>(nil)

    package init() {}

    package var scheduler: Scheduler? { place.withLock { $0 } }
    /// This node's fencing token, while it is the leader.
    package var token: FencingToken? { scheduler?.token }

    /// Why this node cannot lead; nil while the lease's keeper answers.
    package var keeperTrouble: String? { scheduler?.keeperTrouble }

    func put(_ scheduler: Scheduler) { place.withLock { $0 = scheduler } }
}
