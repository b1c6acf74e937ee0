package import Telemetry

/// How one node is, in its own view.
package struct NodeReport: Hashable, Sendable {
    package struct Disk: Hashable, Sendable {
        package let folder: String
        package let size: Int64
        package let free: Int64
        /// Microseconds until it is full; nil unless it fills steadily.
        package let fullIn: Int64?

        package init(folder: String, size: Int64, free: Int64, fullIn: Int64?) {
            (self.folder, self.size, self.free, self.fullIn) = (folder, size, free, fullIn)
        }
    }

    package let node: String
    /// The node's wall clock.
    package let time: Instant
    /// Whether the node has run long enough to have looked at all its parts.
    package var hasLookedAround = true
    package var troubles: [Trouble] = []
    package var disks: [Disk] = []
    package var makesBackups = false
    package var lastBackup: Instant?

    package init(node: String, time: Instant) {
        (self.node, self.time) = (node, time)
    }
}

/// How the flock is: the data behind `GET /system`, and what the sender makes system alarms of.
package struct FlockHealth: Hashable, Sendable {
    /// The asking node's own report comes first.
    package let reports: [NodeReport]
    /// The members that gave no report and have not left.
    package let missing: Set<String>
    package let left: Set<String>

    package init(_ reports: [NodeReport], missing: Set<String> = [], left: Set<String> = []) {
        (self.reports, self.missing, self.left) = (reports, missing, left)
    }

    package var isWorking: Bool { !reports.contains { $0.troubles.contains(where: \.haltsWork) } }
}

/// The part of `NodeService` that tells how Starling itself is.
package protocol CareService: Sendable {
    func health() async -> FlockHealth

    /// Notes that a body has times from the future.
    /// - Returns: whether this node's clock is to blame, so that the sender should try again.
    func isToBlameForFutureTimes() -> Bool
}

/// What a node asks its store in order to look after itself.
package protocol CareStore: Sendable {
    /// Nil for a store that cannot step back.
    var continuity: (any ContinuityStore)? { get }

    func clocks() async throws(StoreError) -> StoreClocks
}

package struct StoreClocks: Hashable, Sendable {
    package let time: Instant
    /// The `SteadyClock`, which the true time has passed; nil before the pruner's first run.
    package let steady: Instant?

    package init(time: Instant, steady: Instant?) {
        (self.time, self.steady) = (time, steady)
    }
}
