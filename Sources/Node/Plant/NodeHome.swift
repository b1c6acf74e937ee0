import Core
import Detection
import Distributed
import Logging
import Pipeline
import Plant
import Platform
import Ports
import Synchronization
import Telemetry

/// Puts each new state of the plant in force on this node, and on its disk.
final class NodeHome: PlantHome {
    private static let wayMillisecondsMax = 20
    /// The pause after a failed save, in microseconds.
    private static let savePause: Int64 = 10_000_000

    let present: Mutex<PlantState>
    let observers = Mutex<[@Sendable (PlantState, Set<String>?) -> Void]>([])
    private let disk: Mutex<(file: PlantFile?, released: ReleasedCopies?)>
    private let failedAt = Mutex<Moment?>(nil)
    private let queue = SerialQueue("plant")
    private let clock = SystemClock()
    private let roles: (ingest: Ingest, scoring: Scoring)
    private let peers: Peers
    private let logger: Logger

    init(
        _ plant: PlantState, file: PlantFile?, released: ReleasedCopies?, roles: (Ingest, Scoring), peers: Peers,
        logger: Logger
    ) {
        present = Mutex(plant)
        disk = Mutex((file, released))
        (self.roles, self.peers, self.logger) = (roles, peers, logger)
    }

    var time: Instant { clock.instant }

    var hasOlderNodes: Bool {
        peers.flock?.view.present.contains { $0.metadata.version == ReleaseCheck.ambiguousVersion } ?? false
    }

    var isSaveDue: Bool {
        failedAt.withLock { $0.map { clock.moment.microseconds(since: $0) > Self.savePause } ?? false }
    }

    func keep(_ copy: PlantCopy, news: PlantParcel?) async {
        defer { Metronome.stir() }
        let kinds = news.map { Set($0.facts.map(\.key.kind)) }
        // Readers must not wait while the former plant is freed.
        let former = present.withLock { exchange(&$0, with: copy.plant) }
        await queue.run { [self] in observers.withLock { for observer in $0 { observer(copy.plant, kinds) } } }
        if kinds?.allSatisfy({ SetupKind(rawValue: $0) != nil }) != true {
            let changed = await queue.run {
                // A series whose formula is removed must rest before its device sends that metric itself.
                copy.plant.devices(withOtherLimitsThanIn: former)?.union(
                    copy.plant.names.endedFormulas.devices(changedSince: former.names.endedFormulas))
            }
            await instructRoles(changedFor: changed)
        }
        await queue.run { [self] in save(copy, news) }
    }

    /// - Parameter devices: Those whose limits may have changed; nil for all.
    func instructRoles(changedFor devices: Set<DeviceID>? = nil) async {
        await roles.ingest.use { [self] in present.withLock { $0.names } }
        let slots = devices?.map { Slot(of: $0) } ?? SlotSet().missing.slots
        await roles.scoring.whenLocal { [self] scoring in
            let plant = present.withLock { $0 }
            guard plant.isKnown else { return }
            let hasOtherEnds = scoring.names.endedFormulas != plant.names.endedFormulas
            scoring.use(plant.names)
            StateLoading.use(
                { [weak self] in self?.present.withLock { $0 }.formerLimits(since: $0) ?? [] }, on: scoring)
            let limits = plant.limitIndex.in(scoring.models.limits.situation)
            if scoring.models.limits != limits || devices?.isEmpty == false || hasOtherEnds {
                scoring.use(plant.limitIndex, changedIn: slots)
            }
        }
    }

    private func save(_ copy: PlantCopy, _ news: PlantParcel?) {
        do {
            try disk.withLock {
                try $0.file?.save(copy, news: news)
                $0.released.take()?.remove()
            }
            failedAt.withLock { $0 = nil }
        } catch {
            guard failedAt.withLock({ exchange(&$0, with: clock.moment) }) == nil else { return }
            LocalCopy.warn(ofUnsaved: "plant", error, logger)
        }
    }

    func noteRestored(_ facts: [Fact]) {
        let kinds = Set(facts.map(\.key.kind)).sorted().joined(separator: ", ")
        logger.warning(
            "the store had lost settings, which are set again",
            metadata: ["count": "\(facts.count)", "kinds": "\(kinds)"])
    }

    func giveWay() async { try? await Task.sleep(for: .milliseconds(Int.random(in: 0...Self.wayMillisecondsMax))) }
}
