import Core
import Distributed
import Logging
import Pipeline
import Plant
import Platform
import Ports
import Telemetry
import Upkeep

/// This node's part in pruning.
struct PruningRole: PruningService {
    let settings: Node.Settings
    let standing: Standing
    let scheduling: Scheduling?
    let schedulers: SchedulerHolder
    let store: any Store
    let ingest: Ingest
    let scoring: Scoring
    let settleHere: @Sendable () async -> Bool
    let peers: Peers
    let flockStatus: FlockStatus
    let models: ModelDesk
    let plantKeeper: PlantKeeper
    let archive: any ArchiveService
    let logger: Logger
    private let clock = SystemClock()

    /// How long a refusal may explain a device's silence while it retries, in microseconds.
    static let refusalsKept: Int64 = 60_000_000
    /// Timeout for a member to flush its device activity to the store.
    static let settlePatience = Duration.seconds(10)
    /// Maximum number of devices that one request without a list keeps or releases.
    static let keptAtOnceMax = 100_000

    /// Competes for the lease once the node is ready and knows its cluster id.
    func run() async {
        guard let scheduling else { return }
        while await Metronome.pause(for: Standing.readyLook) {
            guard standing.isReady, let flock = standing.knownFlock else { continue }
            var random = SystemRandomNumberGenerator()
            let scheduler = Scheduler(
                settings: Scheduler.Settings(
                    holder: settings.name, rules: scheduling.rules, limits: scheduling.limits),
                keeper: scheduling.makeKeeper(flock), store: store, flock: self, life: WriterID(random.next()),
                seed: random.next(), now: { [clock] in clock.continuousMoment }, logger: logger,
                afterRun: { if let age = scheduling.trainEvery { await models.trainOldest(olderThan: age) } })
            schedulers.put(scheduler)
            await scheduler.run()
            return
        }
    }

    func approvePruning(_ reason: String?) async throws(StoreError) -> Waiting? {
        try await store.approve(reason)
    }

    func setKept(_ isKept: Bool, _ devices: [DeviceID]?, by name: String) async throws(StoreError) -> [DeviceID] {
        if let devices { return try await store.setKept(isKept, devices, by: name) }
        guard isKept else {
            return try await store.setKept(false, store.keptDevices(limit: Self.keptAtOnceMax), by: name)
        }
        let plan = try await storedPlan(limit: Self.keptAtOnceMax)
        return try await store.setKept(true, (plan.delete + plan.silent).map(\.device), by: name)
    }

    private func storedPlan(limit: Int) async throws(StoreError) -> PrunePlan {
        let idle = PruneRules(
            period: .max, inactiveAfter: settings.inactiveAfter.microseconds, deleteAfter: nil, retention: nil)
        return try await PrunePlan(scheduling?.rules ?? idle, store, limit: limit)
    }

    func prunePlan(limit: Int) async throws(StoreError) -> PrunePlan {
        var plan = try await storedPlan(limit: limit)
        plan.kept = try await store.keptDevices(limit: limit)
        await flockStatus.askStatuses()
        plan.leader = flockStatus.leader?.name
        plan.keeperTrouble = schedulers.keeperTrouble
        return plan
    }
}

extension PruningRole: PrunedFlock {
    func report() async -> FleetReport {
        var members = [
            FleetReport.Member(
                name: settings.name, incarnation: standing.owner.incarnation,
                state: Self.state(
                    backlog: await ingest.backlog(), refuses: await ingest.refuses(within: Self.refusalsKept)))
        ]
        let answers = await peers.ask(aliveOwners, within: Peers.reportPatience) { owner in
            try await peers.overview(of: owner).status()
        }
        flockStatus.keep(answers.given)
        members += answers.given.map {
            FleetReport.Member(
                name: $0.owner.name, incarnation: $0.owner.incarnation,
                state: Self.state(backlog: $0.answer.backlog, refuses: $0.answer.refuses))
        }
        members += answers.missing.map {
            FleetReport.Member(name: $0.name, incarnation: $0.incarnation, state: .unanswering)
        }
        for member in peers.flock?.view.all ?? [] where member.status == .dead || member.status == .suspect {
            members.append(
                FleetReport.Member(
                    name: member.name, incarnation: member.id.incarnation,
                    state: member.status == .dead ? .dead : .suspect))
        }
        // Readings in a copy also hide from the store which devices have reported.
        let gone = await flockStatus.ledgerOfDepartedNodes()
        return FleetReport(members: members, orphaned: gone.isFresh ? gone.ledger.pending : nil)
    }

    private static func state(backlog: Int64, refuses: Bool) -> FleetReport.Member.State {
        refuses ? .refusing : .alive(backlog: backlog)
    }

    private var aliveOwners: [Owner] {
        let alive = peers.flock?.view.present.filter { $0.status == .alive } ?? []
        return alive.map { Owner(name: $0.name, incarnation: $0.id.incarnation) }
    }

    /// Asks every live member in the report to flush. Returns those that failed, including any gone since.
    func settle(_ report: FleetReport) async -> [String] {
        let owners = report.members.filter { $0.isAlive && $0.name != settings.name }
            .map { Owner(name: $0.name, incarnation: $0.incarnation) }
        async let others = peers.ask(owners, within: Self.settlePatience) { owner in
            try await peers.overview(of: owner).settle()
        }
        let isSettled = await settleHere()
        let answers = await others
        let unsettled = answers.given.filter { !$0.answer.isTrue }.map(\.owner.name) + answers.missing.map(\.name)
        return (isSettled ? unsettled : unsettled + [settings.name]).sorted()
    }

    func lines(ofDeleting device: DeviceID) async throws(StoreError) -> [JournalEntry] {
        let remark = Alarm.Remark(by: "Starling", at: clock.instant, note: DeletionLines.reason)
        let row = try await store.device(device)
        return DeletionLines.shared(
            try await DeletionLines.of(row, remark, in: plantKeeper, first: archive.firstReading))
    }

    /// Sends the tombstones to all peers concurrently, one call at a time per peer.
    func forget(_ tombstones: [Tombstone]) async {
        for tombstone in tombstones { try? await scoring.forget(tombstone.device, at: tombstone.time) }
        await peers.tellAll { owner in
            let scoring = try peers.scoring(of: owner)
            for tombstone in tombstones { try await scoring.forget(tombstone.device, at: tombstone.time) }
        }
    }
}
