import Ports
import Synchronization
import Telemetry

extension MemoryStore {
    struct AlertTables: Sendable {
        var alarms: [AlertID: Alarm] = [:]
        var alerts: [AlertID: Alert] { alarms.mapValues(\.alert) }
        var deliveries: [AlertDelivery.Key: AlertDelivery] = [:]
        var notes: [String] = []
        var faults: [AlertID: (fault: AnomalyEpisode, isTaken: Bool)] = [:]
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
                    guard known.state == .pending, known.attempts <= delivery.attempts || delivery.state == .delivered
                    else { continue }
                    tables.deliveries[delivery.key] = delivery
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
                if query.ids?.contains(alarm.id) == false || query.shelvedAt.map(alarm.isShelved) == false {
                    return false
                }
                return (query.id ?? alarm.id) == alarm.id && alarm.alert.episode.start < query.to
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

    func keep(actsOf alarms: [Alarm]) async throws(StoreError) {
        try keep { tables in for alarm in alarms { tables.alarms[alarm.id]?.take(alarm.acts) } }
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

    func deliveries(of alerts: [AlertID]) async throws(StoreError) -> [AlertDelivery] {
        try keep { $0.deliveries.values.filter { alerts.contains($0.key.alert) } }
    }

    func queue(of target: String, after time: Instant) async throws(StoreError) -> ReceiverQueue {
        let pending = try await pendingDeliveries(to: [target], after: time, limit: .max)
        return ReceiverQueue(waiting: pending.count, trouble: pending.map(\.trouble).last { !$0.isEmpty })
    }

    func handledAlarms(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alarm] {
        try await alarms(AlarmQuery(from: time, limit: limit)).filter { $0.acknowledgement != nil || $0.shelved != nil }
    }

    func linkKey(proposing key: String) async throws(StoreError) -> String { try keep { _ in "key" } }

    func note(faults: [AnomalyEpisode]) async throws(StoreError) {
        try keep { tables in
            for fault in faults {
                let old = tables.faults[fault.id]?.fault
                var new = old.flatMap { $0.score >= fault.score ? $0 : nil } ?? fault
                new.provenEnd = [old?.provenEnd, fault.provenEnd].compactMap(\.self).min()
                let isEarlier =
                    new.provenEnd == nil && fault.limitSince ?? .distantFuture < new.limitSince ?? .distantPast
                if fault.provenEnd != nil || isEarlier, fault.model == new.model {
                    new.limitSince = fault.limitSince
                }
                if new != old { tables.faults[fault.id] = (new, false) }
            }
        }
    }

    func faults(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyEpisode] {
        try withEnds(keep { $0.faults.values.map(\.fault) }).filter {
            $0.start >= query.from && $0.start < query.to && query.device ?? $0.series.device == $0.series.device
        }
    }

    func alerts(lackingEndFor targets: [String], endedBefore time: Instant, limit: Int) async throws(StoreError)
        -> [Alert]
    {
        try keep { tables in
            let heard = tables.deliveries.values.filter { $0.state == .delivered && targets.contains($0.key.target) }
            let lasts = Dictionary(heard.map { ([$0.key.alert.text, $0.key.target], $0) }) {
                $0.created < $1.created ? $1 : $0
            }
            let ids = Set(lasts.values.filter { !$0.key.event.isEnd }.map(\.key.alert))
            return Array(ids.compactMap { tables.alerts[$0] }.filter { $0.episode.end ?? time < time }.prefix(limit))
        }
    }

    func newFaults(limit: Int, skipping count: Int) async throws(StoreError) -> [AnomalyEpisode] {
        let new = try keep { $0.faults.values.filter { !$0.isTaken }.map(\.fault) }
        return withEnds(Array(new.sorted { ($1.score, $0.id) < ($0.score, $1.id) }.dropFirst(count).prefix(limit)))
    }

    private func withEnds(_ faults: [AnomalyEpisode]) -> [AnomalyEpisode] {
        faults.map { fault in
            let later = content.withLock {
                $0.readings.filter { $0.key.series == fault.series && $0.key.time > fault.lastsThrough }
            }
            let end = later.filter { fault.kind == .silence || $0.value.result != .anomaly }.map(\.key.time).min()
            var ended = AnomalyEpisode(
                id: fault.id, kind: fault.kind, series: fault.series, start: fault.start, peak: fault.peak,
                end: fault.provenEnd ?? end,
                score: fault.score, value: fault.value, finding: fault.finding, model: fault.model)
            (ended.limitSince, ended.otherSince, ended.provenEnd) = (
                fault.limitSince, fault.otherSince, fault.provenEnd
            )
            return ended
        }
    }

    func markTaken(_ faults: [AnomalyEpisode], at time: Instant) async throws(StoreError) {
        try keep { tables in for fault in faults { tables.faults[fault.id]?.isTaken = true } }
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
}
