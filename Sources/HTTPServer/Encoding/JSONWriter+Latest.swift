package import Ports
import Telemetry

extension JSONWriter {
    package mutating func write(_ device: LatestDevice, names: DeviceNames) {
        object { json in
            json.key("device_id")
            json.value(device.device.text)
            json.key("timestamp")
            json.value(device.time)
            json.key("status")
            json.value(device.isSilent ? "silent" : "online")
            json.writeMembers(of: names)
            json.key("metrics")
            json.array(device.metrics) { $0.write($1, names: names) }
        }
    }

    private mutating func write(_ metric: LatestMetric, names: DeviceNames) {
        object { json in
            json.writeMembers(of: metric)
            json.writeMembers(of: metric.metric, in: names)
            json.member("state", names.metrics[metric.metric]?.states[metric.value])
        }
    }

    mutating func writeMembers(of metric: LatestMetric) {
        key("type")
        value(metric.metric.text)
        key("value")
        value(metric.value)
        key("result")
        value(metric.verdict.result.name)
        key("confidence")
        value(metric.verdict.confidence)
        key("score")
        value(metric.verdict.score)
        key("model")
        value(metric.verdict.model.description)
        key("timestamp")
        value(metric.time)
        key("silent")
        value(metric.isSilent)
        if let reason = metric.verdict.reason {
            key("reason")
            value(reason)
            key("finding")
            // Only the owner has the fields of a reading, and every node must give the same answer.
            write(Finding(parsing: reason), text: nil)
        }
        if let expected = metric.expected {
            key("expected")
            array([expected.lowerBound, expected.upperBound]) { $0.value($1) }
        }
        if let until = metric.learnsUntil {
            key("learns_until")
            value(until)
        }
    }

    mutating func write(_ reading: LiveReading, names: NameCatalogue) {
        object { json in
            json.key("device_id")
            json.value(reading.device.text)
            json.writeMembers(of: reading.metric)
            let series = Series(device: reading.device, metric: reading.metric.metric)
            json.member("state", names.states(of: series)[reading.metric.value])
        }
    }
}
