package import Telemetry

/// The parts of one message of `POST /data`.
extension JSONWriter {
    package mutating func beginMessage(of device: DeviceID, at time: Instant) {
        beginObject()
        member("device_id", device.text)
        key("timestamp")
        value(time)
        key("metrics")
        beginArray()
    }

    package mutating func write(_ metric: Metric, _ value: Double) {
        object { json in
            json.member("type", metric.text)
            // The first prototype's devices wrote whole numbers with a fraction.
            json.key("value")
            json.value(json: Array(value.description.utf8))
        }
    }

    package mutating func endMessage() {
        endArray()
        endObject()
    }
}
