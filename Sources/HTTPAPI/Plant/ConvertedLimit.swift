import Plant
import Ports
import Telemetry

/// A limit as it holds for a series whose unit is not the one in which the limit is written.
struct ConvertedLimit {
    private let metric: Metric
    private let held: AlarmLimit
    private let conversion: (writtenUnit: String, scale: Double, offset: Double)

    /// - Parameter covered: The metrics of the device that each limit covers.
    /// - Returns: The conversions by the limits' ids.
    static func all(of device: DeviceID, covered: [String: [Metric]], in plant: PlantState) -> [String: [Self]] {
        guard !plant.names.fittings[device].isEmpty else { return [:] }
        // People edit a limit as it is shown, which may be for a later sensor than the one that it names.
        let shown = covered.keys.compactMap(plant.limit).map { plant.today($0) }
        var index = LimitIndex(shown, places: plant.limitIndex.places)
        (index.fittings, index.kinds) = (plant.limitIndex.fittings, plant.limitIndex.kinds)
        var found: [String: [Self]] = [:]
        for metric in Set(covered.values.joined()).sorted() {
            let series = Series(device: device, metric: metric)
            let limits = plant.limitIndex.limits(of: series)
            for fitted in index.fitted(to: series) {
                guard let conversion = fitted.conversion, let held = limits.first(where: { $0.id == fitted.written.id })
                else { continue }
                found[held.id, default: []].append(Self(metric: metric, held: held, conversion: conversion))
            }
        }
        return found
    }

    func write(to json: inout JSONWriter) {
        json.object { json in
            json.member("type", metric.text)
            json.key("low")
            json.value(held.low)
            json.key("high")
            json.value(held.high)
            json.member("written_unit", conversion.writtenUnit)
            json.member("scale", conversion.scale)
            json.member("offset", conversion.offset)
        }
    }
}
