import Alerting
import Plant
import Ports
import Telemetry

extension AlertPoll {
    /// Reads what the request asks for.
    /// - Parameters:
    ///   - targets: The ids of the receivers.
    ///   - givenUpAfter: Maximum age of a delivery that is still sent, in microseconds.
    ///   - typed: Adds their devices' metrics to silences.
    mutating func read(
        from store: any Store, at now: Instant, plant: PlantState, targets: [String], givenUpAfter: Int64,
        typed: ([AnomalyEpisode]) async -> [AnomalyEpisode]
    ) async throws(StoreError) {
        mutes = plant.mutes(at: .distantPast)
        shelvings = try await store.shelvings(at: now, in: plant)
        let rows = Request.rowsMax
        faults = try await store.newFaults(limit: Request.faultsMax)
        if !targets.isEmpty {
            let since = now.advanced(byMicroseconds: -2 * Alert.offDelayMax)
            handled = try await store.handledAlarms(endedSince: since, limit: rows)
        }
        guard request.isFull else { return }
        incidentShelvings = try await IncidentMembers(store: store, now: now).shelvings().filter(plant.names.holds)
        alerts = try await store.alerts(endedSince: request.alertsFrom, limit: rows)
        for id in Set(request.doubted).subtracting(alerts.map(\.id)) {
            alerts += try await store.alarms(AlarmQuery(id: id, limit: 1)).map(\.alert)
        }
        if !targets.isEmpty {
            told = try await store.deliveries(of: Array(Set(alerts.map(\.id) + request.unsettled)))
        }
        // Deliveries that are expired or for other targets must not use up the row limit.
        deliveries = try await store.pendingDeliveries(
            to: targets, after: now.advanced(byMicroseconds: -givenUpAfter),
            limit: rows)
        var query = AnomalyQuery(from: request.from, to: request.to, limit: rows)
        query.lateFrom = now.advanced(byMicroseconds: -ReadingBatch.historyAge)
        let anomalies = try await store.episodes(of: .anomaly, query, at: now)
        // A device that fell silent before the clock went back has its silence in the future.
        let ever = AnomalyQuery(from: request.from, to: .distantFuture, limit: rows)
        episodes = try await anomalies.episodes + typed(store.episodes(of: .silence, ever, at: now).episodes)
        cutAt = anomalies.cutAt
        for one in request.followed + unknownIncidents {
            let answer = try await store.episodes(of: one.cause, one.query, at: now)
            followed[one.alert] = answer.episodes
            if answer.cutAt != nil { partial.insert(one.alert) }
        }
    }
}

extension AlertStore {
    /// Those of single alarms, and of planned work.
    func shelvings(at now: Instant, in plant: PlantState) async throws(StoreError) -> [Shelving] {
        try await shelvings(at: now, limit: Node.shelvingsMax).filter(plant.names.holds) + plant.shelvings(at: now)
    }
}
