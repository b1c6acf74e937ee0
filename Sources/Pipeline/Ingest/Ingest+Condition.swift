package import Core
import Platform
package import Ports
import Synchronization
package import Telemetry
package import Upkeep

/// What the ingest role knows of its log and of the node's troubles.
extension Ingest {
    /// The age of a backlog from which it counts as stalled if none of it is stored, in microseconds.
    private static let stalledAfter: Int64 = 5_000_000
    /// For how long a failed call counts if no other follows, in microseconds.
    private static let failedCallKept: Int64 = 600_000_000

    /// This log's ledger. The node adds `orphaned`, which covers all logs without a live node.
    package var ledger: Ledger { core.ledger }
    package var logID: LogID { core.log }

    /// The notice of unstored readings to send to peers when leaving; nil if everything is stored.
    package var farewell: LeaveNotice? {
        guard core.ledger.pending > 0 else { return nil }
        return LeaveNotice(
            log: core.log, writer: core.writer, position: core.checkpoint?.position ?? .start, end: core.end)
    }

    /// A log that has failed is left to its keeper.
    package var notice: LogNotice? { core.isSound ? core.notice : nil }

    package func note(modelsRevision: UInt64?) {
        if let modelsRevision { training.note(modelsRevision: modelsRevision, now: clock.moment) }
    }

    /// Call this about once a second.
    package func condition() -> NodeCondition {
        var condition = NodeCondition(node: node)
        (condition.logFailure, condition.storeFailure) = (core.logFailure, storeFailure)
        condition.unmetPolicy = core.lacksCopy(now: clock.moment) ? copying.policy : nil
        condition.isLogFull = isLogFull && !isDiskFull
        let (position, isTraining) = (core.checkpoint?.position, training.isTraining(now: clock.moment))
        condition.isStalled =
            exchange(&lookedAt, with: position) == position && core.ledger.pending > 0 && backlog() > Self.stalledAfter
            && !isTraining
        let (owners, now) = (core.ring.owners, clock.moment)
        unanswering = unanswering.filter {
            owners.contains($0.key) && now.microseconds(since: $0.value) < Self.failedCallKept
        }
        condition.unansweringOwners = unanswering.keys.map(\.name)
        condition.isScoringStalled = core.isScoringStalled(now: now, isTraining: isTraining)
        return condition
    }

    /// Whether the log has refused readings for lack of room, and no room has been seen since.
    package nonisolated var isDiskFull: Bool { diskFull.withLock { $0 != nil } }

    /// A node that is not ready gets no readings, so it cannot wait for a write to succeed.
    package nonisolated func noteRoom() { diskFull.withLock { $0 = nil } }
}
