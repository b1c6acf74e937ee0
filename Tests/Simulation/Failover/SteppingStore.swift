import Ports
import Telemetry

/// A database with replicas that lag. It can fail over between any two calls.
final class SteppingStore {
    /// One acceptance of a reading. A reading that is sent again has several.
    struct Entry: Hashable {
        let number: Int
        let receivedAt: Instant
    }

    struct Tables {
        var readings = VirtualStore()
        var marks: [String: StoreMark] = [:]
        var erasures: [Erasure.ID: (erasure: Erasure, isFinished: Bool)] = [:]
        var settings: Set<Instant> = []
        /// For the oracle: the entries that a commit has dealt with.
        var passed: Set<Entry> = []
    }

    var tables = Tables()
    var sent: [Reading] = []
    var isAway = false
    private(set) var stepsCount = 0
    private var replicas: [Tables] = []
    private var planned: (callsLeft: Int, depth: Int)?

    func replicate() { replicas.append(tables) }

    func failOver(afterCalls count: Int, depth: Int) { planned = (count, depth) }

    func heal() { (isAway, planned) = (false, nil) }

    /// Every call of a node begins here.
    func reach() throws(StoreError) {
        planned?.callsLeft -= 1
        if let (left, depth) = planned, left < 0, !replicas.isEmpty {
            replicas.removeLast(min(depth, replicas.count - 1))
            (tables, planned) = (replicas[replicas.count - 1], nil)
            stepsCount += 1
        }
        if isAway { throw StoreError(.unavailable, "away") }
    }

    static func entries(of batch: ReadingBatch) -> [Entry] {
        batch.values.map { Entry(number: Truth.number(of: $0), receivedAt: batch.receivedAt) }
    }

    /// The numbers of the readings that the choice names.
    func numbers(in choice: ReadingChoice) -> [Int] {
        sent.indices.filter {
            sent[$0].series == choice.series && choice.range.contains(sent[$0].time)
                && choice.keys?.contains(.init(time: sent[$0].time, value: sent[$0].value)) ?? true
        }
    }

    func delete(_ choice: ReadingChoice, for erasure: Erasure) {
        guard erasure.choice == nil else { return tables.readings.remove(numbers(in: choice)) }
        let time = max(erasure.time, tables.readings.tombstones[erasure.device] ?? .epoch)
        tables.readings.delete(erasure.device, at: time, numbers: numbers(in: choice))
    }
}

/// One process's connection to a `SteppingStore`. The world makes one call at a time.
final class SteppingLink: ContinuityStore, @unchecked Sendable {
    let store: SteppingStore
    private let world: FailoverWorld
    private var sight = StoreSight()

    init(_ world: FailoverWorld) { (self.world, store) = (world, world.store) }

    func withSight(_ change: (inout StoreSight) -> Void) -> StoreSight {
        change(&sight)
        return sight
    }

    func shut(because reason: String?) {}
    func forgetCaches() {}

    func view(of logs: Set<LogID>) throws(StoreError) -> StoreView {
        try store.reach()
        var view = StoreView(flock: FlockID(high: 1, low: 1))
        view.marks = store.tables.marks
        for log in logs { view.positions[log] = store.tables.readings.row(of: log)?.position }
        return view
    }

    func advanceMark() throws(StoreError) {
        let view = try view(of: [sight.log])
        guard sight.count > 0 else {
            let (old, time) = (view.marks[sight.node], world.time)
            sight.count = max((old?.count ?? 0) + 1, time.microseconds)
            store.tables.marks[sight.node] = StoreMark(
                count: sight.count, time: time, since: time, lost: old?.lost ?? 0)
            return
        }
        guard var mark = view.marks[sight.node],
            sight.isContinued(by: view) || world.fault == .markWithoutProof
        else { return }
        (mark.count, mark.time) = (mark.count + 1, world.time)
        (store.tables.marks[sight.node], sight.count) = (mark, max(sight.count, mark.count))
    }

    func put(_ mark: StoreMark, replacing old: Int64?) throws(StoreError) -> Bool {
        try advanceMark()
        guard store.tables.marks[sight.node]?.count == old else { return false }
        store.tables.marks[sight.node] = mark
        return true
    }

    func show(_ step: StepBack) throws(StoreError) {
        try advanceMark()
        store.tables.marks[sight.node]?.step = step
    }

    func deeds(from first: Deed.ID, unless known: Set<Deed.ID>) throws(StoreError) -> (
        ids: Set<Deed.ID>, first: Deed.ID
    )? {
        try store.reach()
        let ids = Set(store.tables.erasures.filter(\.value.isFinished).keys)
        return ids == known ? nil : (ids, first)
    }

    func deed(_ id: Deed.ID) throws(StoreError) -> Deed? {
        try store.reach()
        return store.tables.erasures[id].flatMap { $0.isFinished ? .erasure($0.erasure) : nil }
    }

    func begin(_ erasure: Erasure) throws(StoreError) {
        try advanceMark()
        if store.tables.erasures[erasure.id] == nil { store.tables.erasures[erasure.id] = (erasure, false) }
    }

    func finish(_ erasure: Erasure) throws(StoreError) {
        try advanceMark()
        guard store.tables.erasures[erasure.id] != nil else { throw StoreError(.unavailable, "went back") }
        store.tables.erasures[erasure.id] = (erasure, true)
    }

    func redo(_ deed: Deed) throws(StoreError) {
        guard let erasure = deed.asErasure else { return }
        try begin(erasure)
        try advanceMark()
        if store.tables.erasures[erasure.id]?.isFinished == false, world.fault != .deletionNotRepeated {
            store.delete(erasure.repeated(in: FailoverWorld.metric), for: erasure)
        }
        try finish(erasure)
    }
}
