import Alerting
import Core
import Ports
import Telemetry

/// Simulates the store and the webhook receiver, following the contracts of `AlertStore` and `AlertPoster`.
extension PlantWorld {
    /// - Returns: the answer that the sender gets.
    mutating func perform(_ effect: AlertCore.Effect) -> AlertCore.Event? {
        let isAnswerLost = !isCalm && random.draw(below: 10) == 0
        switch effect {
        case .look(let request): return isStoreAway ? .lookFailed(activeDevices: devicesCount) : .looked(look(request))
        case .record(let number, let change):
            guard !isStoreAway else { return .recordFailed(number) }
            let fresh = record(change)
            return isAnswerLost ? .recordFailed(number) : .recorded(number, fresh: fresh)
        case .post(let delivery):
            guard isCalm || random.draw(below: 4) > 0 else {
                return .posted(delivery.key, .answered(status: 500, retryAfter: nil))
            }
            received.insert(delivery.key)
            return .posted(
                delivery.key, isAnswerLost ? .unanswered(reason: "closed") : .answered(status: 200, retryAfter: nil))
        case .note: return nil
        }
    }

    private var devicesCount: Int { tanks.count + sensors.count }

    private func look(_ request: AlertPoll.Request) -> AlertPoll {
        var look = AlertPoll(request)
        guard request.isFull else { return look }
        look.activeDevices = devicesCount
        look.told = Array(deliveries.values).sorted { $0.key < $1.key }
        look.deliveries = deliveries.values.filter { $0.state == .pending }.sorted { $0.key < $1.key }
        if fault != .alarmsNotRead {
            look.alerts = alarms.values.map(\.alert).filter { $0.episode.end ?? .distantFuture >= request.alertsFrom }
        }
        guard fault != .episodesNotRead else { return look }
        let query = AnomalyQuery(from: request.from, to: request.to, limit: .max)
        look.episodes = anomalies(query) + silences(query)
        for one in request.followed + look.unknownIncidents {
            look.followed[one.alert] = one.cause == .silence ? silences(one.query) : anomalies(one.query)
        }
        return look
    }

    private func anomalies(_ query: AnomalyQuery) -> [AnomalyEpisode] {
        tanks.filter { query.covers($0.series) }.flatMap { tank in
            var rows = tank.rows.filter { $0.time >= query.from && $0.time < query.to && $0.time <= storedUntil }
            for index in rows.indices where rows[index].normalAfter ?? .epoch > storedUntil {
                rows[index].normalAfter = nil
            }
            return AnomalyEpisode.episodes(of: rows.reversed())
        }
    }

    private func silences(_ query: AnomalyQuery) -> [AnomalyEpisode] {
        sensors.filter { query.covers($0.series) && $0.lastHeard < query.to && $0.back ?? .distantFuture >= query.from }
            .compactMap { $0.silence(at: storedUntil) }
    }

    private mutating func record(_ change: AlertChange) -> Set<AlertDelivery.Key> {
        for alert in change.alerts {
            var alarm = fault == .rowReplaced ? Alarm(alert) : alarms[alert.id] ?? Alarm(alert)
            alarm.alert = alarm.alert.joined(with: alert)
            alarms[alert.id] = alarm
        }
        var fresh: Set<AlertDelivery.Key> = []
        for delivery in change.deliveries {
            if deliveries[delivery.key] == nil { fresh.insert(delivery.key) }
            if deliveries[delivery.key]?.state ?? .pending == .pending { deliveries[delivery.key] = delivery }
        }
        return fresh
    }
}

extension AnomalyQuery {
    fileprivate func covers(_ series: Series) -> Bool {
        device ?? series.device == series.device && metric ?? series.metric == series.metric
    }
}
