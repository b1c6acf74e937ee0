package import Telemetry

/// A device on one topic or route, and the rules by which the values of its payloads become series.
///
/// Stored series bear these names. A rule that changes gives the former name too, so that those series go on.
package struct Sender: Hashable, Sendable {
    package enum Form: Hashable, Sendable {
        /// A number, a word, or JSON of any shape.
        case plain
        /// The messages of `POST /data`.
        case starling
        case tasmota, esphome, zigbee2mqtt, chirpstack, ttn, statestream, collectd, ecowitt
        /// The status of one component, the changes of several, and the topics of the first generation.
        case shellyStatus, shellyEvent, shellyFirst
    }

    package let form: Form
    package let device: String
    /// The levels of the topic that name the value, joined by points; empty if it has none.
    package let type: String

    package static let timeKeys = ["timestamp", "time", "ts"]
    private static let tasmotaChatter: Set = ["Time", "Vcc", "LoadAvg", "Sleep", "MqttCount", "UptimeSec"]
    private static let tasmotaSettings: Set = ["SleepMode", "Mode", "Downtime"]
    private static let ecowittChatter: Set = ["PASSKEY", "dateutc", "stationtype", "model", "freq", "interval"]

    package init(_ form: Form, device: String, type: String = "") {
        self.form = form
        self.device = device
        self.type = type
    }

    /// The series of the value that the keys lead to; nil if that value is no measurement or can have no name.
    package func metric(at path: [String]) -> Metric? {
        name(at: path).flatMap { Self.metric([$0.family], in: $0.instance) }
    }

    package static func metric(_ parts: some Sequence<String>, in instance: String = "") -> Metric? {
        SeriesName.metric(family: parts.joined(separator: "."), instance: SeriesName.Instance(instance))
    }

    /// - Returns: nil for a value that is no measurement.
    func name(at path: [String]) -> (family: String, instance: String)? {
        func whole(_ parts: some Sequence<String>) -> (String, String) { (parts.joined(separator: "."), "") }
        switch form {
        case .tasmota: return Self.tasmotaName(at: path)
        case .shellyStatus: return Self.shellyName(at: path[...], of: type)
        case .shellyEvent:
            guard path.count > 2, path[0] == "params", path[1].contains(":") else { return nil }
            return Self.shellyName(at: path.dropFirst(2), of: path[1])
        case .shellyFirst: return firstShellyName(at: path)
        case .zigbee2mqtt: return ["last_seen", "update"].contains(path.first) ? nil : whole(path)
        case .chirpstack: return path.first == "object" ? whole(path.dropFirst()) : nil
        case .ttn: return path.starts(with: ["uplink_message", "decoded_payload"]) ? whole(path.dropFirst(2)) : nil
        case .esphome: return whole([type] + (path == ["value"] ? [] : path))
        case .statestream: return whole(["state"] + path)
        case .collectd: return path == ["time"] ? nil : collectdName(column: path.dropFirst().first)
        case .ecowitt: return path.first.map(Self.ecowittChatter.contains) == true ? nil : whole(path)
        case .starling: return nil
        case .plain:
            if path.count == 1, Self.timeKeys.contains(path[0]) { return nil }
            guard !type.isEmpty else { return whole(path.isEmpty ? ["value"] : path) }
            return whole([type] + (path == ["value"] ? [] : path))
        }
    }

    /// A meter lists its phases in an array: `Power[ENERGY,2]`.
    private static func tasmotaName(at path: [String]) -> (String, String)? {
        guard let last = path.last, !tasmotaChatter.contains(path[0]), !tasmotaSettings.contains(last) else {
            return nil
        }
        guard let number = channel(at: path) else { return (last, path.dropLast().joined(separator: ".")) }
        let sensor = path.dropLast(2).joined(separator: ".")
        return (path[path.count - 2], sensor.isEmpty ? "\(number)" : "\(sensor),\(number)")
    }

    private static func channel(at path: [String]) -> Int? {
        path.count > 1 ? path.last.flatMap { UInt8($0) }.map { Int($0) + 1 } : nil
    }

    private static func shellyName(at path: ArraySlice<String>, of component: String) -> (String, String)? {
        let isChatter = path.first == "id" || path.contains("by_minute") || ["minute_ts", "ts"].contains(path.last)
        return isChatter ? nil : (path.joined(separator: "."), component)
    }

    /// `relay/0/power` is `power[relay:0]`, `relay/0` is `relay[0]`, and `sensor/lux` is `lux`.
    private func firstShellyName(at path: [String]) -> (String, String)? {
        let parts = type.split(separator: ".").map(String.init).drop { $0 == "sensor" } + path
        guard parts.last != "unit" else { return nil }
        let levels = Array(parts)
        guard levels.count > 1, Int(levels[1]) != nil else { return (levels.joined(separator: "."), "") }
        guard levels.count > 2 else { return (levels[0], levels[1]) }
        return (levels.dropFirst(2).joined(separator: "."), "\(levels[0]):\(levels[1])")
    }

    /// `cpu-0/percent-idle` is `cpu_percent[0,idle]`. The several values of one type are numbered from 1.
    private func collectdName(column: String?) -> (String, String) {
        let levels = type.split(separator: "/").map { $0.split(separator: "-", maxSplits: 1) }
        let names = levels.compactMap(\.first)
        let instances = levels.compactMap { $0.dropFirst().first.map(String.init) }
        let number = column.flatMap { Int($0) }.map { ["\($0 + 1)"] } ?? []
        return (
            (Set(names).count == 1 ? [names[0]] : names).joined(separator: "_"),
            (instances + number).joined(separator: ",")
        )
    }

    /// The name that release 0.2 gave the value, if it differs.
    func formerMetric(at path: [String]) -> Metric? {
        switch form {
        case .tasmota where Self.channel(at: path) != nil:
            Self.metric(path.suffix(1), in: path.dropLast().joined(separator: "."))
        case .esphome where !path.isEmpty: Self.metric([type])
        default: nil
        }
    }

    /// Whether a config that selects this value describes such a sender. If not, only the topic is alike.
    package func names(valueAt path: [String]) -> Bool {
        switch form {
        case .plain, .shellyFirst: true
        case .statestream, .collectd: false
        default: path.isEmpty == (form == .esphome)
        }
    }

    func time(in payload: JSONTree) -> JSONTree? {
        switch form {
        case .tasmota: payload["Time"]
        case .chirpstack, .collectd: payload["time"]
        case .ttn: payload["received_at"]
        case .ecowitt: payload["dateutc"]?.text.flatMap { $0 == "now" ? nil : .text($0 + "Z") }
        case .plain: Self.timeKeys.lazy.compactMap { payload[$0] }.first
        default: nil
        }
    }

    /// The system within which the device's name is unique, as a person reads it.
    /// - Parameter topic: The levels of the MQTT topic; none for a webhook.
    package func origin(of payload: JSONTree, topic: [Substring] = []) -> String {
        func below(_ system: String, without others: [Substring]) -> String {
            let first = device.prefix { $0 != "/" }
            let levels = topic.prefix { $0 != first }.filter { !others.contains($0) }
            return levels.isEmpty ? system : "\(system) below \(levels.joined(separator: "/"))"
        }
        switch form {
        case .plain: return topic.isEmpty ? "/ingest/json" : below("MQTT", without: type.split(separator: "."))
        case .tasmota: return below("Tasmota", without: ["tele"])
        case .ttn:
            let application =
                payload[path: ["end_device_ids", "application_ids", "application_id"]]?.text
                ?? topic.dropFirst().first.map { String($0.prefix { $0 != "@" }) }
            return application.map { "TTN application \($0)" } ?? "TTN"
        case .starling: return "MQTT below starling"
        case .shellyStatus, .shellyEvent, .shellyFirst: return "Shelly"
        case .esphome: return "ESPHome"
        case .zigbee2mqtt: return "Zigbee2MQTT"
        case .chirpstack: return "ChirpStack"
        case .statestream: return "Home Assistant"
        case .collectd: return "collectd"
        case .ecowitt: return "Ecowitt"
        }
    }

    func deviceName(in payload: JSONTree) -> String? {
        form == .chirpstack ? payload[path: ["deviceInfo", "deviceName"]]?.text : nil
    }

    /// What the sender's manual, and the texts at the top of its payload, say about a value.
    func labels(at path: [String], texts: [String: String]) -> Sample.Labels {
        let levels = form == .shellyFirst || form == .esphome || form == .plain ? [type] + path : path
        var labels = Sample.Labels(role: KeyWords.role(at: form == .statestream ? [device] : levels))
        if form == .tasmota {
            if path.first == "Berry" { labels.role = .stored }
            labels.metric = Self.channel(at: path).map { "\(path[path.count - 2]) \($0)" }
        }
        let stated = SenderUnits.stated(form, at: path, texts: texts)
        labels.unit =
            stated
            ?? SenderUnits.implied(
                form, at: form == .shellyFirst ? type.split(separator: ".").map(String.init) + path : path)
        labels.isUnitImplied = stated == nil && labels.unit != nil
        return labels
    }
}
