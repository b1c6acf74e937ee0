import Alerting
import Pipeline
import Platform
import Ports
import Synchronization
import Telemetry

/// Compares a node's copy of the alarms with the store, and gives each what it lacks.
struct AlarmSync: Sendable {
    private static let period = Duration.seconds(1)
    /// How many rows one comparison takes.
    private static let batchMax = 500
    /// After a round, a node rests so many times as long as that took, but no longer than this.
    private static let rest = (times: 4, longest: Duration.seconds(5))
    /// In every so many rounds a node forgets old rows, and reads what nodes of release 0.3 have stored.
    private static let tidyEvery = 60
    private static let olderEvery = 5

    let home: AlarmHome
    let store: any Store

    /// Compares the rows that have changed. It compares all at the start, after a failure, a step back or a deletion.
    func run(_ storeGuard: StoreGuard?, _ courier: AlarmCourier) async {
        var (known, hadOlder): ([Int64]?, Bool) = (nil, false)
        for round in 0... {
            let start = ContinuousClock.now
            hadOlder = hadOlder || !courier.olderNodes.isEmpty
            if round % Self.olderEvery == 0, exchange(&hadOlder, with: false) { known = nil }
            do {
                let state = [storeGuard?.era ?? 0, try await store.deletions()]
                if state != known { try await doubtAll() }
                try await compareUnchecked()
                known = state
                home.copy.withLock { copy in
                    copy.isWhole = true
                    if round % Self.tidyEvery == 0 { copy.tidy(at: SystemClock().instant) }
                }
            } catch {
                known = nil
            }
            let rest = min(start.duration(to: .now) * Self.rest.times, Self.rest.longest)
            guard await Metronome.doze(for: max(Self.period, rest), if: known != nil) else { return }
        }
    }

    private func doubtAll() async throws(StoreError) {
        let query = AlarmQuery(currentAt: SystemClock().instant, limit: AlarmCopy.rowsMax)
        let current = try await store.alarms(query)
        let kept = current.filter { !$0.isOver } + current.filter(\.isOver).prefix(AlarmCopy.endedMax)
        home.copy.withLock { $0.unchecked.formUnion(kept.map(\.id) + $0.rows.keys) }
    }

    /// Halves a batch that the store refuses, so that one row cannot keep the others out.
    private func compareUnchecked() async throws(StoreError) {
        var (rest, size) = (home.copy.withLock { $0.unchecked }.sorted()[...], Self.batchMax)
        while !rest.isEmpty, !Task.isCancelled {
            do { try await compare(Set(rest.prefix(size))) } catch {
                guard error.code == .refused else { throw error }
                if size > 1 {
                    size /= 2
                    continue
                }
            }
            (rest, size) = (rest.dropFirst(size), min(2 * size, Self.batchMax))
        }
        if !rest.isEmpty { throw StoreError(.unavailable, "the node stops") }
    }

    func compare(_ ids: Set<AlertID>) async throws(StoreError) {
        home.copy.withLock { $0.unchecked.subtract(ids) }
        do {
            let (stored, deleted) = try await AlarmReader(home: home, store: store).rows(ids)
            let alarms = Dictionary(grouping: stored, by: \.id)
            let told = Dictionary(grouping: try await messages(of: ids), by: \.key.alert)
            let rows = ids.subtracting(deleted).sorted().map { AlarmRow($0, alarms[$0]?.first, told: told[$0] ?? []) }
            let (change, acted) = home.copy.withLock { $0.compare(with: rows) }
            if change != AlertChange() { _ = try await store.record(change) }
            if !acted.isEmpty { try await store.keep(actsOf: acted) }
        } catch {
            home.copy.withLock { $0.unchecked.formUnion(ids) }
            throw error
        }
    }

    /// The stored messages, with the bodies of those pending ones that are new to the copy.
    private func messages(of ids: Set<AlertID>) async throws(StoreError) -> [AlertDelivery] {
        let all = try await store.deliveries(of: Array(ids))
        let new = home.copy.withLock { copy in
            all.filter { $0.state == .pending && copy.rows[$0.key.alert]?.told[$0.key] == nil }
        }
        guard let oldest = new.map(\.created).min() else { return all }
        return try await all
            + store.pendingDeliveries(
                to: Array(Set(new.map(\.key.target))), after: oldest.advanced(byMicroseconds: -1),
                limit: AlertPoll.Request.rowsMax)
    }
}
