import Formats
package import Telemetry

/// Encodes bodies of `POST /data`.
package enum MessageBody {
    package static let json = "application/json"
    package static let ndjson = "application/x-ndjson"

    /// Encodes one message as an object, as the first prototype's devices did, and several as an array.
    package static func bytes(device: DeviceID, metrics: [Metric], messages: some Collection<DeviceMessage>) -> [UInt8]
    {
        var json = JSONWriter()
        if messages.count != 1 { json.beginArray() }
        for message in messages {
            json.beginMessage(of: device, at: message.time)
            for (metric, value) in zip(metrics, message.values) { json.write(metric, value) }
            json.endMessage()
        }
        if messages.count != 1 { json.endArray() }
        return json.bytes
    }
}
