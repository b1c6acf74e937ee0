package import Ports
package import Telemetry

/// The running hours that have been counted since a service. With it a look reads only the newest readings, and
/// retention takes no hours away (docs/develop/decisions/0079).
package struct HoursTally: PlantSetting, Hashable {
    package static let kind = "hours"

    /// A count is void once the service is done, or another test says when the equipment runs.
    package struct Basis: Hashable, Sendable {
        let since: Instant
        let test: String

        package init(since: Instant, test: String) { (self.since, self.test) = (since, test) }
    }

    package let series: Series
    package let basis: Basis
    package let hours: Double
    package let through: Instant
    /// A later import may have brought readings that it lacks.
    package let countedAt: Instant

    package init(of series: Series, basis: Basis, hours: Double, through: Instant, countedAt: Instant) {
        (self.series, self.basis, self.hours) = (series, basis, hours)
        (self.through, self.countedAt) = (through, countedAt)
    }

    package var key: FactKey { FactKey(Self.kind, series.device.text, metric: series.metric.text) }

    package var factValue: FactValue {
        FactValue([
            ("since", basis.since.member), ("test", basis.test), ("hours", "\(hours)"), ("through", through.member),
            ("counted", countedAt.member),
        ])
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard let since = value.time("since"), let hours = value.number("hours"), hours.isFinite,
            let through = value.time("through"), let countedAt = value.time("counted")
        else { return nil }
        let series = Series(device: DeviceID(unchecked: key.subject), metric: Metric(unchecked: key.metric))
        let basis = Basis(since: since, test: value["test"] ?? "")
        self.init(of: series, basis: basis, hours: hours, through: through, countedAt: countedAt)
    }
}

extension PlantState {
    /// The newest count of this series, or of a sensor that it has replaced. That one may have had its test in another unit.
    package func tally(of series: Series, basis: HoursTally.Basis) -> HoursTally? {
        let metrics = names.fittings.names(of: series.metric, of: series.device)
        return names.fittings.ancestry(of: series.device).flatMap { facts.all(of: HoursTally.kind, about: $0.text) }
            .compactMap { HoursTally($0) }.filter {
                $0.basis.since == basis.since && metrics.contains($0.series.metric)
            }
            .first { $0.basis == basis || $0.series.device != series.device }
    }
}
