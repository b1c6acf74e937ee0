import Core
import Ports
import Telemetry
import Upkeep

/// A machine of the `FailoverWorld`: its data folder, and the driver of its `IngestCore` and `StoreWatch`.
final class FailoverHost: StoreWatchHome, @unchecked Sendable {
    /// One process run.
    final class Life {
        var core: IngestCore
        let link: SteppingLink
        let watch: StoreWatch
        var kept = KeptSegments()
        /// Since when this run has reported each alarm.
        var reported: [Instant: Moment] = [:]
        /// The store's `stepsCount` when this run last asked for its checkpoint, and the erasures that it knew then.
        var checked: (stepsCount: Int, erasures: Set<Erasure.ID>) = (-1, [])

        init(_ core: IngestCore, _ link: SteppingLink, _ watch: StoreWatch) {
            (self.core, self.link, self.watch) = (core, link, watch)
        }
    }

    let name: String
    private(set) var life: Life?
    private unowned let world: FailoverWorld
    private var folder: VirtualFolder
    private var memory: [UInt8] = []
    private var erasures: [Erasure.ID: [UInt8]] = [:]

    init(_ name: String, _ folder: VirtualFolder, in world: FailoverWorld) {
        (self.name, self.folder, self.world) = (name, folder, world)
    }

    var moment: Moment { world.moment }
    var time: Instant { world.time }
    var log: IngestCore.OpenLog { folder.opened }
    private var bases: [LogPosition] { folder.segments.map(\.base) }

    func save(_ memory: StoreMemory) { if world.fault != .memoryNotSaved { self.memory = Self.bytes(memory.encode) } }
    func save(_ deed: Deed?, as id: Deed.ID) { erasures[id] = deed.map { Self.bytes($0.encode) } }
    func sync() {}

    func deed(_ id: Deed.ID) -> Deed? {
        try? ByteReader.read(all: erasures[id] ?? []) { reader throws(FormatError) in try Deed(decoding: &reader) }
    }

    private static func bytes(_ encode: (inout ByteWriter) -> Void) -> [UInt8] {
        var writer = ByteWriter()
        encode(&writer)
        return writer.bytes
    }

    func start() {
        guard life == nil else { return }
        let (writer, link) = (WriterID(using: &world.random), SteppingLink(world))
        folder.open(by: writer)
        let found = try? ByteReader.read(all: memory) { reader throws(FormatError) in try StoreMemory(decoding: &reader)
        }
        let life = Life(
            IngestCore(log: log, writer: writer, node: name, limits: world.limits), link,
            StoreWatch(node: name, store: link, home: self, memory: found, deeds: Set(erasures.keys)))
        if let sight = found?.sight, sight.log == log.id {
            life.kept.note(stored: sight.position, bases: bases, now: moment)
        }
        self.life = life
        tell(.started(log))
        tell(.ring(FailoverWorld.ring))
        later(0, 20_000, look)
        tick(life)
    }

    func crash() { life = nil }

    private func later(_ least: Int64, _ most: Int64, _ event: @escaping (Life) async -> Void) {
        guard let life else { return }
        world.later(least, most) { if self.life === life { await event(life) } }
    }

    private func tick(_ life: Life) {
        tell(.tick)
        later(300_000, 300_000, tick)
    }

    private func look(_ life: Life) async {
        let view = try? await life.watch.look()
        if let step = await life.watch.alarm?.step {
            let since = life.reported[step.noticed] ?? moment
            life.reported[step.noticed] = since
            world.oracle.hear(step, isAlarm: moment.microseconds(since: since) >= StepAlarm.patience)
        }
        if view != nil { try? await life.watch.shareDeeds() }
        later(1_000_000, 1_100_000, look)
    }

    func tell(_ event: IngestCore.Event) {
        for effect in life?.core.handle(event, now: moment) ?? [] {
            if case .trim(let id, let position) = effect { life?.watch.saw(id, at: position) }
            later(50, 20_000) { life in
                guard let outcome = await self.perform(effect, life) else { return }
                self.later(20, 5_000) { _ in self.tell(outcome) }
            }
        }
    }

    private func perform(_ effect: IngestCore.Effect, _ life: Life) async -> IngestCore.Event? {
        switch effect {
        case .call(_, let call):
            return .scored(call.number, ScoreAnswer(verdicts: VerdictBatch(repeating: .learning, count: call.count)))
        case .readCheckpoint(let log): return await checkpoint(life) { $0.row(of: log) }
        case .claim(let log, let old, let writer):
            return await checkpoint(life) { $0.claim(log, from: old, by: writer, reach: life.core.claimedReach) }
        case .register(let log, let writer, let old):
            return await checkpoint(life) { $0.register(log, node: name, by: writer, replacing: old) }
        case .commit(let transaction): return commit(transaction, life)
        case .rehearse: return world.store.isAway ? .rehearsalFailed("away", isAnswer: false) : .rehearsed(1)
        case .append(let number, let records):
            while let failure = folder.append(records) {
                guard release(1, life) else { return .appendFailed(number, failure) }
            }
            for case .readings(_, let batch) in records { world.oracle.accept(SteppingStore.entries(of: batch)) }
            return .appended(number)
        case .readLog(let purpose, let id, let start):
            guard folder.id == id else { return .logReadFailed(purpose, id) }
            let (records, next, isAtEnd) = folder.read(from: start, recordsMax: 20)
            return .logRead(purpose, records, next: next, isAtEnd: isAtEnd)
        case .trim(let id, let position):
            if folder.id == id { life.kept.note(stored: position, bases: bases, now: moment) }
            _ = release(life.kept.expired(after: world.fault == .trimmedAtOnce ? 0 : world.keptFor, now: moment), life)
            return nil
        case .retire:
            await life.watch.willRetire(from: life.core.retainsFrom)
            // A real retirement copies the log whatever its limit is.
            let limit = exchange(&folder.limitBytes, with: 1 << 30)
            folder.retire(newID: LogID(using: &world.random), from: life.core.retainsFrom)
            (folder.limitBytes, life.kept) = (limit, KeptSegments())
            return .retired(log)
        default: return nil
        }
    }

    private func release(_ wanted: Int, _ life: Life) -> Bool {
        let count = life.kept.release(wanted)
        folder.trim(before: bases[count])
        return count > 0
    }

    private func checkpoint(_ life: Life, _ call: (inout VirtualStore) -> Checkpoint?) async -> IngestCore.Event {
        do {
            try world.store.reach()
            let row = call(&world.store.tables.readings)
            life.checked = (world.store.stepsCount, Set(erasures.keys))
            life.kept.hold(from: row?.position ?? .start, bases: bases)
            if world.fault != .storedBeforeCheck { try await life.watch.prepareToStore() }
            return .checkpoint(row)
        } catch {
            return .checkpointUnavailable
        }
    }

    private func commit(_ transaction: StoreTransaction, _ life: Life) -> IngestCore.Event {
        let store = world.store
        guard (try? store.reach()) != nil else { return .commitFailed(.unknown("away")) }
        let erasures = world.fault == .erasuresIgnored ? [] : store.tables.erasures.values.map(\.erasure)
        guard let row = store.tables.readings.commit(transaction.without(erasures), [], truth: Truth()) else {
            return .commitFailed(.conflict)
        }
        let entries = transaction.batches.flatMap { SteppingStore.entries(of: $0.readings) }
        store.tables.passed.formUnion(entries)
        world.oracle.commit(
            entries, store, knowing: life.checked.stepsCount == store.stepsCount ? life.checked.erasures : [])
        return !world.isHealed && world.chance(3) ? .commitFailed(.unknown("no answer")) : .committed(row)
    }
}
