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
    private static let askingPeriod = Duration.seconds(2)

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
            exchange(&lookedAt, with: position) == position && core.ledger.pending > 0 && delay() > Self.stalledAfter
            && !isTraining
        ownerWatch.keep(only: core.ring.owners)
        condition.unansweringOwners = ownerWatch.unanswering.map(\.name)
        condition.isScoringStalled = core.isScoringStalled(now: clock.moment, isTraining: isTraining)
        return condition
    }

    /// The call for a sign of life is one that all releases know, and that waits for the scoring role.
    func askUnansweringOwners() async {
        while await Metronome.pause(for: Self.askingPeriod) {
            for owner in ownerWatch.due(now: clock.moment) where core.ring.owners.contains(owner) {
                guard (try? await scoring(owner).knows(DeviceID(unchecked: "-"))) != nil else { continue }
                ownerWatch.showedLife(owner, now: clock.moment)
            }
        }
    }

    package nonisolated var isDiskFull: Bool { diskFull.load(ordering: .relaxed) }

    /// A node that is not ready gets no readings, so it cannot wait for a write to succeed.
    package nonisolated func noteRoom() { diskFull.store(false, ordering: .relaxed) }
}
