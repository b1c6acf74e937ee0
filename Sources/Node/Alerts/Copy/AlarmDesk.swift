import Alerting
import Logging
import Pipeline
import Plant
import Ports
import Synchronization
import Telemetry

/// Stands in front of the store's alarms. The node's copy answers when the store refuses or hangs
/// (docs/develop/decisions/0069).
final class AlarmDesk: Sendable {
    /// How long a call waits for the store, and how long if the copy has never had the store's alarms.
    static let patience = Duration.seconds(2)
    private static let patienceWithoutCopy = Duration.seconds(10)
    static let shelvingsMax = 10_000
    /// Maximum number of rows searched for the parts of incidents.
    private static let partsMax = 10_000
    /// Maximum number of a device's rows searched for duplicates of an alarm.
    private static let twinsMax = 1_000

    let courier: AlarmCourier
    private let home: AlarmHome
    private let store: any Store
    private let sync: AlarmSync
    private let (reads, writes) = (Impatience(), Impatience())
    private let hasReadFailed = Atomic(false)

    init(store: any Store, folder: String? = nil, peers: Peers? = nil, logger: Logger) {
        self.store = store
        home = AlarmHome(folder: folder, logger: logger)
        (courier, sync) = (AlarmCourier(home: home, peers: peers), AlarmSync(home: home, store: store))
    }

    /// These read the store with the copy, however long that takes, and the copy alone.
    var both: AlarmReader { AlarmReader(home: home, store: store) }
    var copy: AlarmReader { AlarmReader(home: home) }

    var isWhole: Bool { home.copy.withLock { $0.isWhole } }
    /// Whether the store answered the last read. If not, a request leaves out what only the store knows.
    var hasStore: Bool { !hasReadFailed.load(ordering: .relaxed) }
    private var patience: Duration { isWhole ? Self.patience : Self.patienceWithoutCopy }

    /// Call it after a read, which shows whether the store answers.
    func members(at time: Instant) -> IncidentMembers { IncidentMembers(reader: hasStore ? both : copy, now: time) }

    func run(_ storeGuard: StoreGuard?) async {
        async let carried: Void = courier.run()
        await sync.run(storeGuard, courier)
        await carried
    }

    func read<Value: Sendable>(_ body: @escaping @Sendable (AlarmReader) async throws -> Value) async throws(StoreError)
        -> Value
    {
        do {
            let value = try await reads.wait(patience) { try await body(self.both) }
            hasReadFailed.store(false, ordering: .relaxed)
            return value
        } catch {
            if Task.isCancelled { throw error }
            hasReadFailed.store(true, ordering: .relaxed)
            await courier.fetchOnce()
            guard let value = try? await body(copy) else { throw error }
            return value
        }
    }

    /// - Throws: if the copy has nothing and cannot tell that the store has nothing either.
    func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        try await read { [self] reader in
            var found = try await reader.alarms(query)
            var isDoubtful: Bool { query.id != nil || (query.currentAt != nil && !isWhole) }
            guard found.isEmpty, reader.store == nil, isDoubtful else { return found }
            await courier.fetch()
            found = try await reader.alarms(query)
            if found.isEmpty, isDoubtful { throw StoreError(.unavailable, "the copy lacks this alarm") }
            return found
        }
    }

    /// The rows of an episode's device and kind, from its start on.
    func rows(beside episode: AnomalyEpisode) async throws(StoreError) -> [Alarm] {
        try await alarms(
            AlarmQuery(from: episode.start, device: episode.series.device, kind: episode.kind, limit: Self.twinsMax))
    }

    /// Those of single alarms, and of planned work. The node's plant is fresh afterwards.
    func shelvings(at now: Instant, in plantKeeper: PlantKeeper) async throws(StoreError) -> [Shelving] {
        try await read {
            try await $0.shelvings(
                at: now, on: plantKeeper.wallClock, in: $0.store == nil ? plantKeeper.plant : plantKeeper.freshPlant())
        }
    }

    /// The alarms of the same devices and times, with their parts.
    func incidents(around alarms: [Alarm], at now: Instant) async throws(StoreError) -> [Alarm] {
        guard let from = alarms.map(\.alert.episode.start).min(), let to = alarms.map(\.alert.through).max() else {
            return []
        }
        var query = AlarmQuery(
            from: from.advanced(byMicroseconds: -Alert.partsWithin),
            to: to.advanced(byMicroseconds: Alert.partsWithin + 1), kind: .anomaly, limit: Self.partsMax)
        query.among = SeriesSelection(devices: Set(alarms.map(\.alert.episode.series.device)))
        return Alarm.folded(Alarm.listed(try await self.alarms(query), []), at: now)
    }

    /// Like `AlertStore.record`. It also marks the faults as taken.
    /// - Returns: also why only the copies have the change, if that is so.
    func record(_ change: AlertChange, at time: Instant) async throws(StoreError)
        -> (fresh: Set<AlertDelivery.Key>, failure: StoreError?)
    {
        var (stored, failure): (Set<AlertDelivery.Key>?, StoreError?)
        let copied = home.copy.withLock { copy in
            change.deliveries.map(\.key).filter { copy.rows[$0.alert]?.told[$0] != nil }
        }
        do {
            stored = try await writes.wait(patience) { [store] in
                let fresh = try await store.record(change)
                // A fault that stays unmarked comes again with the next poll.
                if !change.taken.isEmpty { try? await store.markTaken(change.taken, at: time) }
                return fresh
            }
        } catch {
            guard home.copy.withLock({ $0.rows.count }) < AlarmCopy.rowsMax else { throw error }
            failure = error
        }
        let fresh = await keep(change)
        return (stored?.subtracting(copied) ?? fresh, failure)
    }

    /// Writes to the copies, from which the store gets the change later.
    @discardableResult
    func keep(_ change: AlertChange) async -> Set<AlertDelivery.Key> {
        let fresh = home.copy.withLock { $0.record(change) }
        await courier.spread(Set(change.alerts.map(\.id) + change.deliveries.map(\.key.alert)))
        return fresh
    }

    /// Like `AlertStore.act`.
    func act(_ given: AlarmAct, on id: AlertID) async throws(StoreError) -> AlarmAnswer {
        var act = given
        act.id = given.id ?? .random(in: .min ... .max)
        let ids = home.copy.withLock { $0.reach(of: act, on: id) }
        let answer: AlarmAnswer
        do {
            answer = try await writes.wait(patience) { [act, store, sync] in
                try await sync.compare(ids)
                let answer = try await store.act(act, on: id)
                try await sync.compare(ids)
                return answer
            }
        } catch {
            let answer = home.copy.withLock { $0.act(act, on: id) }
            if answer == .unknown { throw error }
            guard await !courier.spread(ids), case .done(var alarm) = answer else { return answer }
            alarm.isUnsaved = true
            return .done(alarm)
        }
        await courier.spread(ids)
        return answer
    }
}
