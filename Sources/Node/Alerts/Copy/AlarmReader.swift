import Alerting
import Ports
import Synchronization
import Telemetry

/// Reads the store's alarms together with the node's copy, which is ahead of a store that has just returned or stepped back.
struct AlarmReader: AlarmSource {
    let home: AlarmHome
    /// Nil reads the copy alone.
    var store: (any Store)?

    func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        try await complete(store?.alarms(query), AlarmSearch(query))
    }

    func alerts(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alert] {
        let stored = try await store?.alerts(endedSince: time, limit: limit).map { Alarm($0) }
        var search = AlarmSearch(AlarmQuery(from: time, limit: limit))
        search.keepsActive = true
        return try await complete(stored, search, withDeleted: true).map(\.alert)
    }

    func handledAlarms(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alarm] {
        let search = AlarmSearch(AlarmQuery(from: time, limit: limit), isOfHandled: true)
        return try await complete(store?.handledAlarms(endedSince: time, limit: limit), search)
    }

    func deliveries(of alerts: [AlertID]) async throws(StoreError) -> [AlertDelivery] {
        let stored = try await store?.deliveries(of: alerts) ?? []
        return home.copy.withLock { $0.deliveries(of: alerts, stored: stored) }
    }

    func pendingDeliveries(to targets: [String], after time: Instant, limit: Int) async throws(StoreError)
        -> [AlertDelivery]
    {
        let stored = try await store?.pendingDeliveries(to: targets, after: time, limit: limit) ?? []
        let all =
            stored + home.copy.withLock { $0.pending }.filter { $0.created > time && targets.contains($0.key.target) }
        var done = Set(try await deliveries(of: all.map(\.key.alert)).filter { $0.state != .pending }.map(\.key))
        let waiting = all.filter { done.insert($0.key).inserted }
        return Array(waiting.sorted { ($0.created, $0.key) < ($1.created, $1.key) }.prefix(limit))
    }

    /// An alarm that only the copy selects may have ended in the store long ago, so its row is read too.
    private func complete(_ stored: [Alarm]?, _ search: AlarmSearch, withDeleted: Bool = false) async throws(StoreError)
        -> [Alarm]
    {
        var others = search.ids(in: home.copy.withLock { $0 }, besides: stored ?? [])
        let (rows, deleted) = try await rows(others)
        if !withDeleted { others.subtract(deleted) }
        return search.answer(from: home.copy.withLock { $0 }, stored: stored ?? [], others: others, rows)
    }

    /// The store's own rows, and the alarms that it lacks because their devices were deleted. The copy forgets those, but
    /// not before a sender has ended the ones that were told.
    func rows(_ ids: Set<AlertID>) async throws(StoreError) -> (stored: [Alarm], deleted: Set<AlertID>) {
        guard let store, !ids.isEmpty else { return ([], []) }
        var query = AlarmQuery(limit: ids.count)
        query.ids = ids
        let rows = try await store.alarms(query)
        let missing = home.copy.withLock { copy in
            ids.subtracting(rows.map(\.id)).compactMap { copy.rows[$0]?.alarm?.alert }.filter(\.episode.kind.isOfDevice)
        }
        guard !missing.isEmpty else { return (rows, []) }
        let slots = Array(Set(missing.map { Slot(of: $0.episode.series.device) }))
        let tombstones = try await store.tombstones(in: slots, limit: AlarmCopy.rowsMax)
        let times = Dictionary(tombstones.map { ($0.device, $0.time) }, uniquingKeysWith: max)
        let deleted = missing.filter { $0.removedFrom <= times[$0.episode.series.device] ?? .distantPast }
        if home.copy.withLock({ $0.forget(deleted: deleted.map(\.id)) }) { await home.save(anew: true) }
        return (rows, Set(deleted.map(\.id)))
    }
}
