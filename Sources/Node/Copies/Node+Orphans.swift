import Core
import Pipeline
import Platform
import Ports
import Synchronization
import Telemetry
import Upkeep

/// Accounts for the logs that have no live node.
extension Node {
    private static let lossLookPeriod = Duration.seconds(5)

    /// The combined ledger of all logs without a live node, from cached checkpoints if the store is unreachable. A peer
    /// that has not answered yet is matched to its log by name.
    func ledgerOfDepartedNodes() async -> (ledger: Ledger, isFresh: Bool) {
        // Look at the copies first: one is dropped only after its checkpoint has moved.
        let neighbours = await keeper.neighbours
        var safe = await ownNews().copies.merging(neighbours.copies, uniquingKeysWith: max)
        let fresh = try? await store.checkpoints()
        if fresh == nil { safe.merge(farewells.words.map { ($0.log, $0.position) }, uniquingKeysWith: max) }
        let known = statuses.withLock { $0 }
        let logs = Set(known.values.map(\.log)).union([await ingest.logID])
        let unknown = Set(peers.owners.filter { known[$0] == nil }.map(\.name))
        let rows = farewells.complete(fresh).filter { !logs.contains($0.log) && !unknown.contains($0.node) }
        let (isSure, hasWantedCopies) = (unreadiness == nil && neighbours.isComplete, await keeper.hasWantedCopies)
        let view = flock?.view
        let ledger = Ledger(departed: rows, safe: safe) { name in
            guard isSure else { return false }
            if name == settings.name || view?.members[name]?.status.isPresent == true { return true }
            // On one machine, the disk of a stopped node is still there.
            let absence = clock.instant.microseconds(since: view?.since[name] ?? startedAt)
            return hasWantedCopies && absence >= settings.limits.copies.lostAfter
        }
        return (ledger, fresh != nil)
    }

    /// Tells lost readings until they are stored after all, or an operator has given them up.
    func watchLosses() async {
        while (try? await Task.sleep(for: Self.lossLookPeriod)) != nil {
            guard owns(Self.alertSlot) else {
                care.state.withLock { $0.lostReadings = 0 }
                continue
            }
            await askStatuses()
            let (gone, isFresh) = await ledgerOfDepartedNodes()
            let job = gone.lost > 0 ? await knownJob() : nil
            let lost = job?.givenUp.contains(FleetReport.entry(forOrphaned: gone.pending)) == true ? 0 : gone.lost
            // Without the store, a loss can show, but nothing proves that it is over.
            care.state.withLock { $0.lostReadings = isFresh ? lost : max(lost, $0.lostReadings) }
        }
    }
}
