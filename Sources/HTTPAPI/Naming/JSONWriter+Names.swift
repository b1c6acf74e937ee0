import Ports
import Telemetry

/// Names in answers. A member is absent unless it is set.
extension JSONWriter {
    /// A row of `GET /names`.
    mutating func write(_ names: DeviceNames, of device: DeviceID) {
        object { json in
            json.member("device_id", device.text)
            json.writeMembers(of: names)
            json.writeMetrics(of: names)
        }
    }

    mutating func writeMembers(of names: DeviceNames, nameKey: StaticString = "name") {
        member(nameKey, names.name)
        member("place", names.place)
        write(labelsOf: names)
    }

    mutating func writeMetrics(of names: DeviceNames) {
        key("metrics")
        array(names.metrics.keys.sorted()) { json, metric in
            json.object { json in
                json.member("type", metric.text)
                json.writeMembers(of: metric, in: names)
            }
        }
    }

    mutating func writeMembers(of metric: Metric, in names: DeviceNames, nameKey: StaticString = "name") {
        guard let named = names.metrics[metric] else { return }
        member(nameKey, named.name)
        member("unit", named.unit)
    }

    /// The names of both device and metric, for an object about one series.
    mutating func writeSeriesNames(_ names: DeviceNames, _ metric: Metric) {
        writeMembers(of: names, nameKey: "device_name")
        writeMembers(of: metric, in: names, nameKey: "type_name")
    }

    mutating func member(_ name: StaticString, _ text: String?) {
        guard let text else { return }
        key(name)
        value(text)
    }
}
