import Core
import Detection
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// The scoring role's background work, in independent tasks.
struct ScoringChores {
    let scoring: Scoring
    let ingest: Ingest
    let peers: Peers
    let plantKeeper: PlantKeeper
    let localCopy: LocalCopy?
    let situation: SituationBoard

    /// How often `latest` is flushed to the store.
    private static let flushPeriod = Duration.seconds(2)
    /// How often new faults are stored.
    private static let faultsPeriod = Duration.milliseconds(250)
    /// How often slot deadlines are checked. This plus `SlotCore.warmUpTimeout` must fit in a call's deadline.
    private static let scoringTickPeriod = Duration.milliseconds(100)
    /// How often failed model registrations are retried and the store is polled for other nodes' models.
    private static let trainPeriod = Duration.seconds(1)
    private static let keepFaultsEvery = Duration.seconds(1)

    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.tickScoring() }
            group.addTask { await self.warmSlots() }
            group.addTask { await self.handSlotsOver() }
            group.addTask { await self.flushLatest() }
            group.addTask { await self.trainModels() }
            group.addTask { await self.storeFaults() }
            group.addTask { await self.keepFaults() }
            group.addTask { await self.scoring.whenLocal { await MissedSearch.run(on: $0) } }
            group.addTask { await self.followCues() }
        }
    }

    /// Stores faults in its own task, so that the sender has them before the alarm's first message.
    private func storeFaults() async {
        while await Metronome.pause(for: Self.faultsPeriod, mayRest: true) {
            await scoring.whenLocal { await $0.tellFaults() }
            await scoring.whenLocal { await MissedSearch.catchUp(on: $0) }
        }
    }

    private func followCues() async {
        await scoring.whenLocal { await CueRounds.run(on: $0, among: peers, showingOn: situation) }
    }

    private func flushLatest() async {
        await scoring.whenLocal { StateSaving.follow(HeldReadings(of: ingest), on: $0) }
        while await Metronome.pause(for: Self.flushPeriod) {
            await scoring.whenLocal { await $0.flush(maySkip: true) }
            await scoring.whenLocal {
                await StateSaving.adaptStore(besideOlderNodes: plantKeeper.hasOlderNodes, on: $0)
            }
        }
    }

    /// Ticks in its own task, so that a slow store cannot delay ticks.
    private func tickScoring() async {
        while await Metronome.pause(for: Self.scoringTickPeriod, mayRest: true) {
            await scoring.whenLocal { $0.tick() }
        }
        // Stop after cancellation too: without ticks, calls waiting for a slot would hang.
        await scoring.whenLocal { $0.stop() }
    }

    private func warmSlots() async {
        guard let orders = await scoring.whenLocal({ $0.warmOrders }) else { return }
        for await _ in orders { await scoring.whenLocal { await StateLoading.run(on: $0) } }
    }

    /// Runs queued hand-overs with all peers concurrently. Rounds may overlap.
    private func handSlotsOver() async {
        guard let orders = await scoring.whenLocal({ $0.handOverOrders }) else { return }
        await withDiscardingTaskGroup { group in
            for await _ in orders {
                group.addTask { await self.scoring.whenLocal { await $0.handOver(among: self.peers) } }
            }
        }
    }

    /// Trains metrics that have enough readings, retries failed registrations, and loads other nodes' models.
    private func trainModels() async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                while await Metronome.doze(for: Self.trainPeriod) {
                    await self.scoring.whenLocal { _ = $0.trainingWakes.yield() }
                    // Another node may have trained a metric still learning here, or activated another version.
                    await self.scoring.whenLocal { await $0.takeModels() }
                    await self.ingest.note(modelsRevision: self.scoring.whenLocal { $0.modelsRevision } ?? nil)
                }
            }
            guard let orders = await scoring.whenLocal({ $0.trainingOrders }) else { return }
            for await _ in orders {
                await scoring.whenLocal { await $0.trainReady() }
                await scoring.whenLocal { await StateLoading.recollect(on: $0) }
            }
        }
    }

    /// Keeps unstored faults through a crash while the store is away.
    private func keepFaults() async {
        var isRunning = localCopy != nil
        while isRunning {
            isRunning = await Metronome.pause(for: Self.keepFaultsEvery)
            if let waiting = await scoring.whenLocal({ $0.faults.faults }) { await localCopy?.keep(faults: waiting) }
        }
    }
}
