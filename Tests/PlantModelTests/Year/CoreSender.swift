import Alerting
import Plant
import Ports
import Telemetry

@testable import YearKit

/// Judges one reading by a node's limits, and asks `DeliveryPlan` who gets its alarm.
struct CoreSender {
    var limits: LimitIndex
    var names: NameCatalogue
    var settings = AlertSettings(targets: [], node: "")
    /// By the sensors' clock.
    var readingTime = Instant.epoch
    private let pauses: Pauses
    private let time: Instant

    init(_ plant: PlantState, _ audience: Audience, at time: Instant) {
        (limits, names, self.time) = (plant.limitIndex, plant.names, time)
        pauses = Pauses(mutes: plant.mutes(at: time), shelvings: plant.shelvings(at: time, on: .utc))
        settings.audience = audience
    }

    func phones(at mishap: Mishap, of sensor: Sensor) -> [String] {
        var (series, value) = (sensor.series, Double?.none)
        if case .reaches(let celsius) = mishap { value = sensor.value(celsius) }
        if mishap == .probeFails, let sibling = StateWord.sibling(of: series.metric) {
            (series, value) = (Series(device: series.device, metric: sibling), StateWord.code(of: LimitText.state))
        }
        guard names.roles.role(of: series) != .dropped,
            let limit = (value == nil ? limits.limits(of: series) : limits.limits(of: series, at: readingTime)).first(
                where: { value.map($0.holds) != true })
        else { return [] }
        return phones(value == nil ? .silence : .anomaly, series, limit.priority, limit.model)
    }

    func phones(of trouble: Trouble) -> [String] {
        let series = Series(device: Alert.fleetDevice, metric: trouble.key)
        return phones(.system, series, trouble.priority, ModelID(name: "none", version: 0))
    }

    private func phones(_ kind: AnomalyEpisode.Kind, _ series: Series, _ priority: AlarmPriority, _ model: ModelID)
        -> [String]
    {
        var episode = AnomalyEpisode(
            id: "alarm", kind: kind, series: series, start: time, peak: time, end: nil, score: 1, value: 0, reason: "",
            model: model)
        if kind == .silence { episode.types = [series.metric] }
        guard !names.expects(episode) else { return [] }
        let alert = Alert(episode, cause: kind, through: time, devices: 1, fate: .told, priority: priority)
        let plan = DeliveryPlan(
            Alarm(alert), conversations: [:], settings: settings, names: names, pauses: pauses, at: time)
        return plan.statuses.compactMap { $0.state == .waiting ? $0.receiver : nil }
    }
}
