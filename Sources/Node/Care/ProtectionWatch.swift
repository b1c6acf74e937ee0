import Distributed
import Pipeline
import Plant
import Platform
import Ports
import Synchronization
import Telemetry

/// Drives a `LossWatch` on the node that sends alerts. On every node, it reviews the changes that no request reviews.
final class ProtectionWatch: TroubleSource {
    private static let period = Duration.seconds(1)
    /// For how many periods a former sender still reports its troubles, so that no alarm ends before the next has looked.
    private static let handOverPeriods = 10
    /// Maximum number of current system alarms that are searched for marks.
    private static let alarmsMax = 1_000

    private let found = Mutex<[Trouble]>([])
    /// A look at a large plant takes too long for the threads that serve readings.
    private let queue = SerialQueue("protection")

    func troubles(at _: Instant) -> [Trouble] { found.withLock { $0 } }

    func run(on node: Node) async {
        node.watch(self)
        await node.plantKeeper.book.review(
            with: PlantReview.unattended(
                hearing: { node.audience.hearing(in: $0) },
                inventory: { Inventory(await SeriesListing.answers(for: $0, from: node)) }))
        var (watch, idleCount) = (LossWatch(), 0)
        while (try? await Task.sleep(for: Self.period)) != nil {
            // A sender of 0.3 does not look, but tells the troubles of others.
            let isInCharge = node.owns(Node.alertSlot) || (node.unreadiness == nil && node.plantKeeper.hasOlderNodes)
            if isInCharge, node.plantKeeper.plant.isKnown {
                await look(&watch, node)
                idleCount = 0
            } else {
                (watch, idleCount) = (LossWatch(), idleCount + 1)
                if idleCount == Self.handOverPeriods { found.withLock { $0 = [] } }
            }
        }
        await node.plantKeeper.book.review(with: nil)
    }

    /// - Returns: nil unless all owners tell theirs. Release 0.3 cannot.
    private func tally(_ node: Node) async -> UInt64? {
        guard !node.plantKeeper.hasOlderNodes, let own = try? await node.scoring.tally() else { return nil }
        let peers = node.peers
        let others = await peers.ask(peers.owners, within: Node.peerTimeout) { try await peers.scoring(of: $0).tally() }
        return others.missing.isEmpty ? others.given.reduce(own.hash) { $0 &+ $1.answer.hash } : nil
    }

    private func look(_ watch: inout LossWatch, _ node: Node) async {
        var seen: Set<Metric> = []
        if !watch.troubles.isEmpty {
            let query = AlarmQuery(kind: .system, currentAt: node.clock.instant, limit: Self.alarmsMax)
            let alarms = (try? await node.desk.alarms(query)) ?? []
            seen = Set(alarms.filter { $0.acknowledgement != nil }.map(\.alert.episode.series.metric))
        }
        let plant = node.plantKeeper.plant
        let tally = plant.limitIndex.isEmpty ? nil : await tally(node)
        var all = LatestQuery()
        all.all = true
        let list = watch.needsInventory(for: plant, tally: tally) ? await node.latest(all) : nil
        let protection = Protection(plant, hearing: node.audience.hearing(in: plant))
        watch = await queue.run { [watch, seen] in
            var watch = watch
            if let list { watch.take(Inventory([list]), listedAfter: plant, tally: tally) }
            watch.look(at: protection, seen: seen, time: node.clock.instant)
            return watch
        }
        found.withLock { [troubles = watch.troubles] in $0 = troubles }
        guard watch.hasUnsaved, node.store.isReachable else { return }
        var saved = watch
        let draft = try? await node.plantKeeper.change(by: nil) { [watch] in
            saved = watch.save(into: &$0, hearing: node.audience.hearing(in: $0.plant))
        }
        if draft != nil { watch = saved }
    }
}
