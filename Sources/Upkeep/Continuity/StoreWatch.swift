package import Core
package import Ports
package import Telemetry

/// The clocks, the log and the data folder of a `StoreWatch`. Writes happen in the order of the calls.
package protocol StoreWatchHome: Sendable {
    var moment: Moment { get }
    var time: Instant { get }
    var log: IngestCore.OpenLog { get }

    func save(_ memory: StoreMemory)
    /// Nil removes the deed.
    func save(_ deed: Deed?, as id: Deed.ID)
    func deed(_ id: Deed.ID) async -> Deed?
    /// Returns when all earlier writes are durable or have failed.
    func sync() async
}

/// Notices that the store has stepped back, repeats lost deeds and counts lost readings (docs/develop/decisions/0060).
///
/// Like `Pruner`, it calls its ports itself. Calls may overlap: a step that is noticed twice is told once.
package actor StoreWatch: StoreWitness {
    /// How often the mark advances without a write, in microseconds. The span in an alarm begins at most so much too early.
    /// A file gets the longer period, because it may lie on a memory card.
    private static let markEvery: (server: Int64, file: Int64) = (10_000_000, 300_000_000)
    /// For how long a step is reported after its repair, in microseconds. Its alarm stays until somebody has seen it.
    private static let reportedFor: Int64 = 120_000_000
    /// An idle node reads its checkpoint again within so many microseconds.
    private static let rereadWithin = IngestLimits().checkpointPollInterval + 2_000_000

    private let store: any ContinuityStore
    private let home: any StoreWatchHome
    private let markPeriod: Int64
    private var memory: StoreMemory
    private var saved: StoreMemory
    private var deeds: Set<Deed.ID>
    private var markedAt: Moment?
    private var reportedSince: Moment
    /// The untold step, once the node's mark shows it. Its span has an end only when writes leave marks again.
    private var shown: StepBack?
    private var othersSteps: [StepBack] = []

    package init(
        node: String, store: any ContinuityStore, home: any StoreWatchHome, memory: StoreMemory?,
        deeds: Set<Deed.ID>, isFile: Bool = false
    ) {
        markPeriod = isFile ? Self.markEvery.file : Self.markEvery.server
        var memory = memory ?? StoreMemory()
        if memory.sight.node != node { (memory.sight.node, memory.sight.count) = (node, 0) }
        store.withSight { $0 = memory.sight }
        (self.store, self.home, self.deeds) = (store, home, deeds)
        (self.memory, saved, reportedSince) = (memory, memory, home.moment)
    }

    package var alarm: StepAlarm? { shown.map { StepAlarm($0, others: othersSteps) } }

    /// The store has confirmed this checkpoint of the node's log.
    package nonisolated func saw(_ log: LogID, at position: LogPosition) {
        store.withSight { ($0.log, $0.position) = (log, position) }
    }

    /// Call this between reading a checkpoint and acting on it.
    package func prepareToStore() async throws(StoreError) {
        _ = try await check()
        // A deletion that the store refuses must not stop the readings. `look` tries it again.
        do { try await shareDeeds() } catch { if !error.code.isAnswer { throw error } }
    }

    package func calmFor() async throws(StoreError) -> Int64 {
        try await prepareToStore()
        let ages = (othersSteps + [memory.untold].compactMap(\.self)).map { home.time.microseconds(since: $0.to) }
        // A step in the far future comes from a wrong clock.
        return (ages.filter { $0 > -Self.reportedFor }.min() ?? .max) - Self.rereadWithin
    }

    /// Call this about once a second, followed by `shareDeeds`.
    package func look() async throws(StoreError) -> StoreView {
        if store.withSight({ _ in }).count != saved.sight.count { await save() }
        var (view, isContinued) = try await check()
        let (sight, time) = (store.withSight { _ in }, home.time)
        if !isContinued, sight.count > 0 {
            let old = view.marks[sight.node]?.count
            let count = max(sight.count, (old ?? 0) &+ 1, time.microseconds)
            var mark = StoreMark(count: count, time: time, since: time, lost: memory.lost)
            mark.step = view.marks[sight.node]?.step
            guard try await store.put(mark, replacing: old) else { return view }
            store.withSight { $0.count = max($0.count, count) }
            (view.marks[sight.node], markedAt, isContinued) = (mark, home.moment, true)
        } else if sight.count == 0 || markedAt.map({ home.moment.microseconds(since: $0) >= markPeriod }) ?? true {
            markedAt = home.moment
            try await store.advanceMark()
            (view, isContinued) = try await check()
        }
        if isContinued { try await report(over: view.marks[sight.node]?.step) }
        if store.withSight({ _ in }).count != saved.sight.count { await save() }
        return view
    }

    /// - Parameter marked: the step that the node's mark shows so far.
    private func report(over marked: StepBack?) async throws(StoreError) {
        // The earliest notice names the alarm, so a notice counts only from when the other nodes can see it.
        if memory.untold?.noticed != marked?.noticed { memory.untold?.noticed = home.time }
        guard let step = memory.untold else { return shown = nil }
        if step != marked {
            await save()
            try await store.show(step)
        }
        if exchange(&shown, with: step) != step { reportedSince = home.moment }
        if memory.untold == step, home.moment.microseconds(since: reportedSince) > Self.reportedFor {
            (memory.untold, shown) = (nil, nil)
        }
    }

    private func check() async throws(StoreError) -> (StoreView, isContinued: Bool) {
        let (seen, log) = (store.withSight { _ in }, home.log)
        memory.trail.follow(log)
        let view = try await store.view(of: memory.trail.logs.union([seen.log]))
        let time = home.time
        othersSteps = view.marks.compactMap { $0.key == seen.node ? nil : $0.value.step }
        switch memory.judge(view, seen: seen, log: log, at: time) {
        case .continued: return (view, true)
        case .replaced:
            store.withSight { ($0.count, $0.position) = (0, .start) }
            for id in exchange(&deeds, with: []) { home.save(nil, as: id) }
        case .steppedBack:
            store.forgetCaches()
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

    // MARK: Deeds

    /// Runs a deletion so that the store and this node remember it.
    /// - Parameter delete: may correct the erasure's time.
    package func erase<T: Sendable>(
        _ erasure: Erasure, by delete: @Sendable (inout Erasure) async throws(StoreError) -> T
    ) async throws(StoreError) -> T {
        var erasure = erasure
        try await store.begin(erasure)
        let result = try await delete(&erasure)
        try await store.finish(erasure)
        await keep(.erasure(erasure))
        return result
    }

    package func keep(_ deed: Deed) async {
        home.save(deed, as: deed.id)
        deeds.insert(deed.id)
        await save()
    }

    /// Repeats the deeds that the store has lost, and learns those of other nodes.
    package func shareDeeds() async throws(StoreError) {
        let known = deeds
        guard let stored = try await store.deeds(from: Deed.firstRemembered(at: home.time), unless: known) else {
            return
        }
        for id in known.subtracting(stored.ids).sorted() {
            if id >= stored.first, let deed = await home.deed(id) { try await redo(deed) } else { forget(id) }
        }
        for id in stored.ids.sorted() where !deeds.contains(id) {
            if let deed = try await store.deed(id) { await keep(deed) }
        }
    }

    /// A repeated deletion cannot spare readings that were sent again meanwhile, so the alarm about it is saved first.
    private func redo(_ deed: Deed) async throws(StoreError) {
        if case .erasure = deed {
            memory.noteStep(after: deed.time, at: home.time)
            memory.untold?.hasRepeatedDeletions = true
            await save()
        }
        try await store.redo(deed)
    }

    private func forget(_ id: Deed.ID) {
        deeds.remove(id)
        home.save(nil, as: id)
    }
}
