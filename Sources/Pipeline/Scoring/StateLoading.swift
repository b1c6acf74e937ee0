import Core
import Detection
import Distributed
import Logging
import Platform
package import Ports
package import Telemetry

/// Loads the states of an owner's slots from the store, a portion at a time (docs/develop/decisions/0089).
package struct StateLoading {
    /// A slot's rows as of their last readings.
    struct Loaded: Sendable {
        var rows: [LatestRow] = []
        /// Those that the store has in an older form.
        var unsaved: [LatestRow] = []
        var tombstones: [Tombstone] = []
    }

    package typealias LimitsSince = @Sendable (Instant) -> [FormerLimits]

    /// Maximum number of tombstones per read: the capacity of 64 slots. Most slots have none.
    static let tombstonesMax = SlotCore.tombstonesMax * 64
    /// The store reads one portion while the other is replayed.
    private static let portionsAtOnce = 2

    /// Whether loading fails, so that this is logged once.
    private(set) var isStuck = false
    private(set) var progress = LoadProgress()
    private var wanted: Set<Slot> = []
    /// Whether a slot has stopped waiting since the last portion, so that this is logged once.
    private var isOverdue = false
    private var recollection = Recollection()
    private var formerLimits: LimitsSince = { _ in [] }

    mutating func ask(for slot: Slot) { wanted.insert(slot) }

    /// Says where replays get the limits that have been replaced since a time.
    package static func use(_ former: @escaping LimitsSince, on owner: isolated Scoring) {
        owner.loading.formerLimits = former
    }

    /// Lets a slot check its deadlines, unless its rows are on their way.
    /// - Returns: false if the slot must go on waiting.
    static func tick(_ index: Int, isLoading: Bool, on owner: isolated Scoring) -> Bool {
        let now = owner.clock.moment
        if isLoading, owner.loading.progress.isMoving(now) { return false }
        for effect in owner.slots[index].handle(.tick, now: now, models: &owner.models) { owner.perform(effect) }
        let hasGivenUp = isLoading && owner.slots.status(of: index).isOpen
        if hasGivenUp, !exchange(&owner.loading.isOverdue, with: true), !owner.loading.isStuck {
            owner.logger.warning("device states start empty because the store is slow; still loading them")
        }
        return true
    }

    /// Returns once the slots of a call have their rows, or the store fails.
    static func wait(for call: ScoreCall, on owner: isolated Scoring) async throws(ScoringError) {
        for part in call.parts {
            while !owner.loading.isStuck, owner.slots.status(of: Int(part.slot.number)).awaitsRows {
                try await owner.pause()
            }
        }
    }

    /// Answers all slots that have asked for their rows.
    package static func run(on owner: isolated Scoring) async {
        var portions = LoadPortions()
        owner.loading.progress.begin()
        defer { owner.loading.progress.end() }
        await withTaskGroup(of: ([Slot], Result<Loaded, StoreError>).self) { group in
            var open: Set<Slot> = []
            var count = 0
            while true {
                portions.add(exchange(&owner.loading.wanted, with: []).subtracting(open))
                while count < portionsAtOnce,
                    let slots = portions.take(first: { owner.slots.status(of: $0).hasWaitingCalls })
                {
                    open.formUnion(slots)
                    count += 1
                    group.addTask { [slots] in (slots, await read(slots, on: owner)) }
                }
                guard let (slots, result) = await group.next() else { return }
                open.subtract(slots)
                count -= 1
                switch result {
                case .success(let loaded):
                    portions.note(rowsCount: loaded.rows.count, in: slots.count)
                    give(loaded, to: slots, on: owner)
                    owner.loading.progress.notePortion(owner.clock.moment)
                case .failure(let error): fail(slots + portions.takeAll(), error, on: owner)
                }
                owner.resumeOpenWaiters()
            }
        }
    }

    /// Refills the training set of one metric once the states are there. A live reading may wait for another's training.
    package static func recollect(on owner: isolated Scoring) async {
        guard owner.store.isReachable, !owner.loading.progress.isMoving(owner.clock.moment),
            let query = owner.loading.recollection.nextQuery(owner.models),
            let sampled = try? await owner.store.sample(query)
        else { return }
        owner.loading.recollection.take(sampled, for: query, into: &owner.models) {
            owner.slots[Int(Slot(of: $0.device).number)].series?[$0]
        }
        owner.trainingWakes.yield()
    }

    /// The rows of some slots as of their last readings.
    static func rows(of slots: [Slot], on owner: isolated Scoring) async throws(StoreError) -> Loaded {
        let saved = try await owner.store.saved(in: slots)
        return await replay(saved, owner.models, owner.loading.formerLimits, at: owner.clock.instant)
    }

    @concurrent private static func replay(
        _ saved: SavedRows, _ models: ModelRegistry, _ former: LimitsSince, at wall: Instant
    ) async -> Loaded {
        let rows = StateReplay.rows(of: saved, models, at: wall, former: former)
        return Loaded(rows: rows, unsaved: zip(rows, saved.rows).filter { $0.time != $1.time }.map(\.0))
    }

    private static func read(_ slots: [Slot], on owner: isolated Scoring) async -> Result<Loaded, StoreError> {
        do throws(StoreError) {
            try await owner.noteRetired()
            var loaded = try await rows(of: slots, on: owner)
            loaded.tombstones = try await owner.store.tombstones(in: slots, limit: tombstonesMax)
            return .success(loaded)
        } catch { return .failure(error) }
    }

    private static func give(_ loaded: Loaded, to slots: [Slot], on owner: isolated Scoring) {
        let rows = Dictionary(grouping: loaded.rows) { Slot(of: $0.series.device) }
        let tombstones = Dictionary(grouping: loaded.tombstones) { Slot(of: $0.device) }
        // These rows also answer the slots that have asked again during a long read.
        owner.loading.wanted.subtract(slots)
        for slot in slots {
            for effect in owner.handle(.warmed(rows[slot] ?? [], tombstones[slot] ?? []), in: slot) {
                owner.perform(effect)
            }
        }
        StateSaving.note(replayed: loaded.unsaved, on: owner)
        owner.loading.recollection.note(loaded.rows, owner.models)
        owner.loading.isOverdue = false
        if exchange(&owner.loading.isStuck, with: false) {
            owner.logger.notice("device states were loaded from the store")
        }
    }

    private static func fail(_ slots: [Slot], _ error: StoreError, on owner: isolated Scoring) {
        if !exchange(&owner.loading.isStuck, with: true) {
            owner.logger.warning(
                "device states start empty because loading them from the store failed; retrying",
                metadata: ["slots": "\(slots.count)", "reason": "\(error)"])
        }
        owner.loading.progress.noteFailure()
        for slot in slots { for effect in owner.handle(.warmFailed, in: slot) { owner.perform(effect) } }
    }
}
