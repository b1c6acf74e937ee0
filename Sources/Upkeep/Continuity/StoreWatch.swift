package import Core
package import Ports
package import Telemetry

/// The clocks, the log and the data folder of a `StoreWatch`. Writes happen in the order of the calls.
package protocol StoreWatchHome: Sendable {
    var moment: Moment { get }
    var time: Instant { get }
    var log: IngestCore.OpenLog { get }

    func save(_ memory: StoreMemory)
    /// Nil removes the erasure.
    func save(_ erasure: Erasure?, as id: Erasure.ID)
    func erasure(_ id: Erasure.ID) async -> Erasure?
    /// Returns when all earlier writes are durable or have failed.
    func sync() async
}

/// Notices that the store has stepped back, repeats lost deletions and counts lost readings (docs/develop/decisions/0060).
///
/// Like `Pruner`, it calls its ports itself. Calls may overlap: a step that is noticed twice is told once.
package actor StoreWatch {
    /// How often the mark advances without a write, in microseconds. The span in an alarm begins at most so much too early.
    package static let markEvery: Int64 = 10_000_000
    /// For how long a step is reported after its repair, in microseconds. Its alarm stays until somebody has seen it.
    private static let reportedFor: Int64 = 120_000_000

    private let store: any ContinuityStore
    private let home: any StoreWatchHome
    private var memory: StoreMemory
    private var saved: StoreMemory
    private var erasures: Set<Erasure.ID>
    private var markedAt: Moment?
    private var reportedSince: Moment
    /// Whether the mark still waits to be set after a step.
    private var isBroken = false

    package init(
        node: String, store: any ContinuityStore, home: any StoreWatchHome, memory: StoreMemory?,
        erasures: Set<Erasure.ID>
    ) {
        var memory = memory ?? StoreMemory()
        if memory.sight.node != node { (memory.sight.node, memory.sight.count) = (node, 0) }
        store.withSight { $0 = memory.sight }
        (self.store, self.home, self.erasures) = (store, home, erasures)
        (self.memory, saved, reportedSince) = (memory, memory, home.moment)
    }

    /// The step to report. Its span has an end only once writes leave marks again.
    package var step: StepBack? { isBroken ? nil : memory.untold }

    /// The store has confirmed this checkpoint of the node's log.
    package nonisolated func saw(_ log: LogID, at position: LogPosition) {
        store.withSight { ($0.log, $0.position) = (log, position) }
    }

    /// Call this between reading a checkpoint and acting on it.
    package func prepareToStore() async throws(StoreError) {
        _ = try await check()
        // A deletion that the store refuses must not stop the readings. `look` tries it again.
        do { try await shareErasures() } catch { if !error.code.isAnswer { throw error } }
    }

    /// Call this about once a second, followed by `shareErasures`.
    package func look() async throws(StoreError) -> StoreView {
        if store.withSight({ _ in }).count != saved.sight.count { await save() }
        var (view, isContinued) = try await check()
        let (sight, time) = (store.withSight { _ in }, home.time)
        if !isContinued || sight.count == 0 {
            let old = view.marks[sight.node]?.count
            let count = max(sight.count, (old ?? 0) &+ 1, time.microseconds)
            let mark = StoreMark(count: count, time: time, since: time, lost: memory.lost)
            guard try await store.put(mark, replacing: old) else { return view }
            store.withSight { $0.count = max($0.count, count) }
            (view.marks[sight.node], markedAt, isContinued) = (mark, home.moment, true)
        } else if markedAt.map({ home.moment.microseconds(since: $0) >= Self.markEvery }) ?? true {
            markedAt = home.moment
            try await store.advanceMark()
            (view, isContinued) = try await check()
        }
        if isContinued { isBroken = false }
        if home.moment.microseconds(since: reportedSince) > Self.reportedFor { memory.untold = nil }
        if store.withSight({ _ in }).count != saved.sight.count { await save() }
        return view
    }

    private func check() async throws(StoreError) -> (StoreView, isContinued: Bool) {
        let (seen, log) = (store.withSight { _ in }, home.log)
        memory.trail.follow(log)
        let view = try await store.view(of: memory.trail.logs.union([seen.log]))
        let time = home.time
        switch memory.judge(view, seen: seen, log: log, at: time) {
        case .continued: return (view, true)
        case .replaced:
            store.withSight { ($0.count, $0.position) = (0, .start) }
            for id in exchange(&erasures, with: []) { home.save(nil, as: id) }
        case .steppedBack:
            store.forgetCaches()
            (isBroken, reportedSince) = (true, home.moment)
            // With a count that the store lacks, no write advances the mark until `look` has set it.
            store.withSight {
                $0.count = max($0.count, view.marks[$0.node]?.count ?? 0) &+ 1
                if $0.log == seen.log { $0.position = min($0.position, view.positions[seen.log] ?? .start) }
            }
        }
        await save()
        return (view, false)
    }

    /// Call this before the log gets a new id that begins at `position`.
    package func willRetire(from position: LogPosition) async {
        memory.trail.follow(home.log)
        memory.trail.willRetire(from: max(position, home.log.base))
        await save()
    }

    package func save() async {
        memory.sight = store.withSight { _ in }
        if exchange(&saved, with: memory) != memory { home.save(memory) }
        await home.sync()
    }

    // MARK: Deletions

    /// Runs a deletion so that the store and this node remember it.
    /// - Parameter delete: may correct the erasure's time.
    package func erase<T: Sendable>(
        _ erasure: Erasure, by delete: @Sendable (inout Erasure) async throws(StoreError) -> T
    ) async throws(StoreError) -> T {
        var erasure = erasure
        try await store.begin(erasure)
        let result = try await delete(&erasure)
        try await store.finish(erasure)
        home.save(erasure, as: erasure.id)
        erasures.insert(erasure.id)
        await save()
        return result
    }

    /// Repeats the deletions that the store has lost, and learns those of other nodes.
    package func shareErasures() async throws(StoreError) {
        let (known, first) = (erasures, Erasure.firstRemembered(at: home.time))
        guard let stored = try await store.erasures(from: first, unless: known) else { return }
        let wanted = known.union(stored).filter { $0 >= first }.sorted().suffix(Erasure.rememberedMax)
        for id in known.subtracting(wanted) { forget(id) }
        for id in wanted where !stored.contains(id) {
            if let erasure = await home.erasure(id) { try await store.redo(erasure) } else { forget(id) }
        }
        for id in wanted where !erasures.contains(id) {
            guard let erasure = try await store.erasure(id) else { continue }
            home.save(erasure, as: id)
            erasures.insert(id)
            await home.sync()
        }
    }

    private func forget(_ id: Erasure.ID) {
        erasures.remove(id)
        home.save(nil, as: id)
    }
}
