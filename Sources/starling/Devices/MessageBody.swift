package import Telemetry

/// Encodes bodies of `POST /data` without an encoder, because the format is trivial.
package enum MessageBody {
    package static let json = "application/json"
    package static let ndjson = "application/x-ndjson"

    /// Encodes one message as an object, as the first prototype's devices did, and several as an array.
    package static func bytes(device: DeviceID, metrics: [Metric], messages: some Collection<DeviceMessage>) -> [UInt8]
    {
        let head = "{\"device_id\":" + JSONString.quoted(device.text) + ",\"timestamp\":\""
        let names = metrics.map { "{\"type\":" + JSONString.quoted($0.text) + ",\"value\":" }
        var text = messages.count == 1 ? "" : "["
        var isFirst = true
        for message in messages {
            if !isFirst { text += "," }
            isFirst = false
            text += head + message.time.description + "\",\"metrics\":["
            for (position, value) in message.values.enumerated() where position < names.count {
                if position > 0 { text += "," }
                text += names[position] + value.description + "}"
            }
            text += "]}"
        }
        if messages.count != 1 { text += "]" }
        return Array(text.utf8)
    }
}
