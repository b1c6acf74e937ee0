import Plant
import Ports
import Telemetry

/// A limit as it holds for a series whose unit is not the one in which the limit is written.
struct ConvertedLimit {
    /// The bounds of a trial limit are 0 and this. The real bounds may hide a conversion, as 0 W or -40 °C do.
    private static let span = 1_000.0
    /// Each conversion in a chain of replacements rounds a little.
    private static let tolerance = 1e-5

    private let metric: Metric
    private let held: AlarmLimit
    private let writtenUnit: String?
    private let scale: Double
    private let offset: Double

    /// - Parameter covered: The metrics of the device that each limit covers.
    /// - Returns: The conversions by the limits' ids.
    static func all(of device: DeviceID, covered: [String: [Metric]], in plant: PlantState) -> [String: [Self]] {
        guard !plant.names.fittings[device].isEmpty else { return [:] }
        var index = LimitIndex(
            covered.keys.compactMap(plant.limit).filter(\.states.isEmpty).map { stored in
                let shown = plant.today(stored)
                return AlarmLimit(
                    id: shown.id, metric: shown.metric, devices: shown.devices, place: shown.place, low: 0, high: span)
            }, places: plant.limitIndex.places)
        index.fittings = plant.limitIndex.fittings
        var found: [String: [Self]] = [:]
        for metric in Set(covered.values.joined()).sorted() {
            let series = Series(device: device, metric: metric)
            for trial in index.limits(of: series) {
                if let one = Self(trial, of: series, in: plant) { found[trial.id, default: []].append(one) }
            }
        }
        return found
    }

    private init?(_ trial: AlarmLimit, of series: Series, in plant: PlantState) {
        guard let low = trial.low, let high = trial.high, abs(high / Self.span - 1) > Self.tolerance,
            let held = plant.limitIndex.limits(of: series).first(where: { $0.id == trial.id })
        else { return nil }
        let own = plant.names[series.device].metrics[series.metric]?.unit ?? ""
        writtenUnit = UnitConversion.alternatives(to: own).first { unit in
            guard let convert = UnitConversion(from: unit, to: own) else { return false }
            return abs(convert(Self.span) / high - 1) <= Self.tolerance
        }
        (metric, self.held, scale, offset) = (series.metric, held, (high - low) / Self.span, low)
    }

    func write(to json: inout JSONWriter) {
        json.object { json in
            json.member("type", metric.text)
            json.key("low")
            json.value(held.low)
            json.key("high")
            json.value(held.high)
            json.member("written_unit", writtenUnit)
            json.member("scale", scale)
            json.member("offset", offset)
        }
    }
}
