import Ports
import Synchronization
import Telemetry

extension MemoryStore {
    struct AlertTables: Sendable {
        var alarms: [AlertID: Alarm] = [:]
        var alerts: [AlertID: Alert] { alarms.mapValues(\.alert) }
        var deliveries: [AlertDelivery.Key: AlertDelivery] = [:]
        var mutes: [Mute.Scope: Mute] = [:]
        var notes: [String] = []
        var limits: [String: AlarmLimit] = [:]
    }

    private func keep<Answer: Sendable>(_ body: (inout AlertTables) -> Answer) throws(StoreError) -> Answer {
        try content.withLock { content throws(StoreError) in
            guard !content.isAway else { throw StoreError(.unavailable, "away") }
            return body(&content.alerting)
        }
    }

    func record(_ change: AlertChange) async throws(StoreError) -> Set<AlertDelivery.Key> {
        try keep { tables in
            for alert in change.alerts {
                var alarm = tables.alarms[alert.id] ?? Alarm(alert)
                alarm.alert = alarm.alert.joined(with: alert)
                tables.alarms[alert.id] = alarm
            }
            var fresh: Set<AlertDelivery.Key> = []
            for delivery in change.deliveries {
                if let known = tables.deliveries[delivery.key] {
                    guard known.state == .pending, known.attempts <= delivery.attempts else { continue }
                    tables.deliveries[delivery.key]?.state = delivery.state
                    tables.deliveries[delivery.key]?.attempts = delivery.attempts
                    tables.deliveries[delivery.key]?.next = delivery.next
                } else if !change.known.contains(delivery.key) {
                    tables.deliveries[delivery.key] = delivery
                    fresh.insert(delivery.key)
                }
            }
            return fresh
        }
    }

    func alerts(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alert] {
        try keep { tables in
            let all = tables.alerts.values.filter { $0.episode.end.map { $0 >= time } ?? true }
            return Array(all.sorted { ($1.episode.start, $0.id) < ($0.episode.start, $1.id) }.prefix(limit))
        }
    }

    func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        try keep { tables in
            let all = tables.alarms.values.filter { alarm in
                (query.id ?? alarm.id) == alarm.id && alarm.alert.episode.start < query.to
                    && (alarm.alert.episode.end ?? .distantFuture) >= query.from
            }
            return Array(all.sorted { $0.alert.episode.start > $1.alert.episode.start }.prefix(query.limit))
        }
    }

    func act(_ act: AlarmAct, on alarm: AlertID) async throws(StoreError) -> AlarmAnswer {
        try keep { tables in
            guard let answer = tables.alarms[alarm]?.after(act) else { return .unknown }
            if case .done(let changed) = answer { tables.alarms[alarm] = changed }
            return answer
        }
    }

    func note(_ decision: AuditRow.Decision, of device: DeviceID, reason: String) async throws(StoreError) {
        try keep { $0.notes.append("\(decision) \(device): \(reason)") }
    }

    func shelvings(at time: Instant, limit: Int) async throws(StoreError) -> [Shelving] {
        try keep { tables in
            tables.alarms.values.compactMap { alarm in
                guard alarm.isShelved(at: time), let since = alarm.shelvedAt, let until = alarm.shelvedUntil else {
                    return nil
                }
                return Shelving(device: alarm.alert.episode.series.device, since: since, until: until)
            }
        }
    }

    func incidents(_ query: AnomalyQuery) async throws(StoreError) -> [Alert] {
        try keep { tables in
            let all = tables.alerts.values.map { $0 }.filter {
                $0.episode.kind == .fleet && $0.episode.start < query.to
                    && ($0.episode.end ?? .distantFuture) >= query.from
                    && (query.device.map { $0 == Alert.fleetDevice } ?? true)
            }
            return Array(all.sorted { $0.episode.start > $1.episode.start }.prefix(query.limit))
        }
    }

    func audience(
        among targets: [String], endedSince time: Instant, limit: Int
    ) async throws(StoreError) -> [AlertID: Set<String>] {
        let recent = Set(try await alerts(endedSince: time, limit: limit).map(\.id))
        return try keep { tables in
            let keys = tables.deliveries.keys.filter { recent.contains($0.alert) && targets.contains($0.target) }
            return Dictionary(keys.map { ($0.alert, [$0.target]) }) { $0.union($1) }
        }
    }

    func pendingDeliveries(
        to targets: [String], after time: Instant, limit: Int
    ) async throws(StoreError) -> [AlertDelivery] {
        try keep { tables in
            let all = tables.deliveries.values.filter {
                $0.state == .pending && $0.created > time && targets.contains($0.key.target)
            }
            return Array(all.sorted { ($0.created, $0.key) < ($1.created, $1.key) }.prefix(limit))
        }
    }

    func mute(_ mute: Mute) async throws(StoreError) -> Bool {
        try keep { tables in
            tables.mutes[mute.scope] = mute
            return true
        }
    }

    func unmute(_ scope: Mute.Scope) async throws(StoreError) -> Bool {
        try keep { $0.mutes.removeValue(forKey: scope) != nil }
    }

    func limits() async throws(StoreError) -> [AlarmLimit] {
        try keep { $0.limits.values.sorted { $0.id < $1.id } }
    }

    func put(_ limit: AlarmLimit, by name: String) async throws(StoreError) -> Bool {
        try keep { tables in
            tables.limits[limit.id] = limit
            return true
        }
    }

    func removeLimit(_ id: String, by name: String) async throws(StoreError) -> Bool {
        try keep { $0.limits.removeValue(forKey: id) != nil }
    }

    func mutes() async throws(StoreError) -> [Mute] {
        try keep { tables in
            tables.mutes.values.sorted { ($0.until ?? .distantFuture) < ($1.until ?? .distantFuture) }
        }
    }
}
