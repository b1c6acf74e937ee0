package import Telemetry

/// The JSON body of a delivery. It is encoded once and stored, so that every attempt is identical.
package struct AlertBody {
    private var bytes: [UInt8] = []

    /// Maximum number of device names, and of places, in the message of a fleet incident.
    private static let listedMax = 20

    /// - Parameter event: the alert event to report.
    /// - Parameter members: the devices of a fleet incident.
    /// - Parameter publicURL: the dashboard's address, for a link to the alert.
    package static func bytes(
        of alert: Alert, _ event: AlertDelivery.Event, flock: String, node: String,
        names: NameCatalogue = NameCatalogue(), members: Set<DeviceID> = [], publicURL: String? = nil
    ) -> [UInt8] {
        let episode = alert.episode
        var body = AlertBody()
        body.bytes.reserveCapacity(512)
        body.add("id", text: episode.id.text)
        body.add("event", text: event.name)
        body.add("kind", text: episode.kind.rawValue)
        body.add("device_id", text: episode.series.device.text)
        body.add("type", text: episode.series.metric.text)
        body.add("start", text: episode.start.description)
        body.add("peak", text: episode.peak.description)
        let end = event.isEnd ? episode.end : nil
        if let end { body.add("end", text: end.description) } else { body.add("end", raw: "null") }
        body.add("score", number: episode.score)
        body.add("value", number: episode.value)
        body.add("reason", text: episode.reason)
        body.add("model", text: episode.model.description)
        body.add("priority", text: alert.priority.name)
        if !episode.types.isEmpty { body.add("types", texts: episode.types.map(\.text)) }
        body.add(names.of(episode), of: episode.series.metric)
        body.add("device_names", listing: members.compactMap { names[$0].name })
        body.add("places", listing: members.compactMap { names[$0].place })
        if let publicURL { body.add("url", text: AlertLink.text(of: alert, isEnded: event.isEnd, under: publicURL)) }
        body.add("flock", text: flock)
        body.add("node", text: node)
        body.bytes.append(UInt8(ascii: "}"))
        return body.bytes
    }

    private mutating func add(_ names: DeviceNames, of metric: Metric) {
        if let name = names.name { add("device_name", text: name) }
        if let place = names.place { add("place", text: place) }
        if let labels = names.labelsJSON { add("labels", raw: String(decoding: labels, as: UTF8.self)) }
        if let name = names.metrics[metric]?.name { add("type_name", text: name) }
        if let unit = names.metrics[metric]?.unit { add("unit", text: unit) }
    }

    private mutating func add(_ key: String, listing texts: [String]) {
        if !texts.isEmpty { add(key, texts: Array(Set(texts).sorted().prefix(Self.listedMax))) }
    }

    private mutating func add(_ key: String, raw: String) {
        bytes.append(bytes.isEmpty ? UInt8(ascii: "{") : UInt8(ascii: ","))
        bytes += "\"\(key)\":\(raw)".utf8
    }

    /// Writes whole numbers without a fraction, and infinities and NaN, which JSON lacks, as null.
    private mutating func add(_ key: String, number: Double) {
        guard number.isFinite else { return add(key, raw: "null") }
        let isWhole = number.magnitude < 0x1p53 && number == number.rounded(.towardZero)
        add(key, raw: isWhole ? String(Int64(number)) : number.description)
    }

    private mutating func add(_ key: String, text: String) {
        add(key, raw: "")
        JSONString.append(text, to: &bytes)
    }

    private mutating func add(_ key: String, texts: [String]) {
        add(key, raw: "[")
        for (index, text) in texts.enumerated() {
            if index > 0 { bytes.append(UInt8(ascii: ",")) }
            JSONString.append(text, to: &bytes)
        }
        bytes.append(UInt8(ascii: "]"))
    }
}
