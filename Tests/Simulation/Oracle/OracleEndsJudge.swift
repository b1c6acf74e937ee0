import Ports
import Telemetry

/// Knows whether the fault that was told with an alarm has gone on without a pause.
struct OracleEndsJudge {
    /// When a sender said of each alarm that it is active, in true seconds, and of which occurrence.
    private var told: [AlertID: [(at: Int, through: Instant)]] = [:]

    /// Until when an end may wait: for the message of the alarm's start or return, and while the `for` of a new breach runs.
    static func wait(_ id: AlertID, _ receiver: OracleReceiver, in world: OracleWorld) -> Int {
        let episode = world.store.alarms[id].flatMap { $0.alert.what == .limit ? $0.alert.episode : nil }
        let own = world.truth.breaches.filter {
            world.plant.probes[$0.probe].series == episode?.series && $0.span.lowerBound <= world.age
        }
        // A limit on the alarm's side delays nothing unless it has been a fault.
        let broken = Set(own.filter { $0.isBlurred || $0.span.count >= $0.patience }.map(\.limit.id))
        return own.filter { broken.contains($0.limit.id) || ($0.kind == .below) != (episode?.limitSide == .below) }
            .map {
                let ranOut = $0.span.lowerBound + $0.patience
                // In trouble, the sender may have missed the reading that ends the breach, and an owner its start.
                return world.wellSince < $0.span.lowerBound
                    ? min($0.overAt, ranOut) : min($0.overAt, world.wellSince) + $0.patience + 60
            }.reduce(
                receiver.log.last { $0.key.alert == id && ["first", "returned"].contains($0.occasion) }?.at ?? 0, max)
    }

    mutating func note(_ alert: Alert, _ event: AlertDelivery.Event, at age: Int) {
        guard !event.isEnd else { return }
        told[alert.id] = alert.episode.end == nil ? told[alert.id, default: []] + [(age, alert.through)] : nil
    }

    /// When a sender first told of the alarm's present occurrence, under the id of any of its rows.
    func firstTold(_ alarm: Alarm) -> Int? {
        ([alarm.id] + alarm.twins).compactMap { told[$0]?.first { $0.through == alarm.alert.through }?.at }.min()
    }

    func lasts(_ alert: Alert, in world: OracleWorld) -> Bool {
        let episode = alert.episode
        // A second sender may not have heard yet of a return that the other has told.
        let starts = told[alert.id] ?? []
        guard let told = (starts.last { $0.through <= alert.through } ?? starts.last)?.at,
            let probe = world.plant.probes.firstIndex(where: { $0.series == episode.series })
        else { return false }
        // The sender may have been behind when it told of the alarm, and have meant an earlier fault.
        let since = told - 2 * OracleWeather.lag
        var lasts = false
        if alert.what == .limit {
            let own = world.truth.breaches.filter { $0.probe == probe && ($0.kind == .below) == (episode.value < 0) }
            lasts =
                own.contains {
                    $0.samples.first?.arrival ?? 0 <= told && $0.span.dropFirst($0.patience).contains(world.age)
                }
                && !own.contains { (since...told).contains($0.overAt) }
        } else if episode.kind == .silence {
            let heard = world.plant.probes.filter {
                episode.isSilenceOfSeries ? $0.series == episode.series : $0.series.device == episode.series.device
            }
            let startsOfSilence = heard.compactMap { probe in
                probe.samples.last { world.stamp(of: $0.at, probe) == alert.through }?.arrival
            }
            let last = startsOfSilence.max() ?? .max - 1
            lasts = !heard.contains { probe in
                // The sender may learn late of a later reading. That ends the silence unless the next one is overdue.
                let fresh = max(last + 1, probe.interval == 0 ? 0 : world.age - 3 * probe.interval)
                return probe.samples.contains { min(since, fresh) <= $0.arrival && $0.arrival <= world.age }
            }
        }
        return lasts
    }
}
