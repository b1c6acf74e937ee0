import Formats
import Telemetry

/// A device on one topic, and the rules by which the values of its payloads become series.
///
/// Stored series bear these names, so the rules must never change.
struct Sender: Hashable, Sendable {
    /// Nil for a pattern of the operator.
    let preset: Preset?
    let device: String
    /// The topic's `{type}`; empty if it has none.
    let type: String

    private static let tasmotaChatter: Set = ["Time", "Vcc", "LoadAvg", "Sleep", "MqttCount", "UptimeSec"]
    private static let timeKeys = ["timestamp", "time", "ts"]

    /// The series of the value that the keys lead to; nil if that value is no measurement.
    func metric(at path: [String]) -> Metric? {
        switch preset {
        case .tasmota:
            guard let last = path.last, !Self.tasmotaChatter.contains(path[0]) else { return nil }
            return Self.metric([last], in: path.dropLast().joined(separator: "."))
        case .shelly:
            let isChatter = path.first == "id" || path.contains("by_minute") || ["minute_ts", "ts"].contains(path.last)
            return isChatter ? nil : Self.metric(path, in: type)
        case .zigbee2mqtt: return ["last_seen", "update"].contains(path.first) ? nil : Self.metric(path)
        case .chirpstack: return path.first == "object" ? Self.metric(path.dropFirst()) : nil
        case .ttn:
            return path.starts(with: ["uplink_message", "decoded_payload"]) ? Self.metric(path.dropFirst(2)) : nil
        case .esphome: return Self.metric([type])
        case .starling, .homeassistant: return nil
        case nil:
            if path.count == 1, Self.timeKeys.contains(path[0]) { return nil }
            guard !type.isEmpty else { return Self.metric(path.isEmpty ? ["value"] : path) }
            return Self.metric([type] + (path == ["value"] ? [] : path))
        }
    }

    /// Whether a config that selects this value describes such a sender. If not, only the topic is alike.
    func names(valueAt path: [String]) -> Bool {
        preset == nil || path.isEmpty == (preset == .esphome)
    }

    static func metric(_ parts: some Sequence<String>, in instance: String = "") -> Metric? {
        SeriesName.metric(family: parts.joined(separator: "."), instance: SeriesName.Instance(instance))
    }

    func time(in payload: JSONTree) -> JSONTree? {
        switch preset {
        case .tasmota: payload["Time"]
        case .chirpstack: payload["time"]
        case .ttn: payload["received_at"]
        case nil: Self.timeKeys.lazy.compactMap { payload[$0] }.first
        default: nil
        }
    }

    func deviceName(in payload: JSONTree) -> String? {
        preset == .chirpstack ? payload[path: ["deviceInfo", "deviceName"]]?.text : nil
    }

    /// Tasmota lists the channels of a meter in an array, whose index alone makes a poor name.
    func metricName(at path: [String]) -> String? {
        guard preset == .tasmota, path.count > 1, let index = path.last.flatMap({ UInt8($0) }) else { return nil }
        return "\(path[path.count - 2]) \(Int(index) + 1)"
    }

    /// The unit that the payload states, or that the sender's documentation fixes.
    func unit(at path: [String], in payload: JSONTree) -> String? {
        guard let key = path.last(where: { Int($0) == nil }) else { return nil }
        switch preset {
        case .tasmota:
            if key.hasSuffix("Temperature") || key == "DewPoint" { return payload["TempUnit"]?.text.map { "°" + $0 } }
            if key == "RSSI" { return path[0] == "Wifi" ? "%" : nil }
            return key.hasSuffix("Pressure") ? payload["PressureUnit"]?.text : Units.tasmota[key]
        case .shelly:
            if key == "total", path[0].hasSuffix("aenergy") { return "Wh" }
            // A meter for three phases writes `a_voltage` and `total_act_power`.
            return Units.shelly[key] ?? Units.shelly[String(key.drop { $0 != "_" }.dropFirst())]
        case .zigbee2mqtt: return Units.zigbee[key]
        case nil: return path == ["value"] ? payload["unit"]?.text : nil
        default: return nil
        }
    }
}

/// Units by key. Zigbee's `voltage` is missing on purpose: it is in V for plugs and in mV for batteries.
private enum Units {
    static let tasmota = [
        "Humidity": "%", "Illuminance": "lx", "CarbonDioxide": "ppm", "Total": "kWh", "Today": "kWh",
        "Yesterday": "kWh", "Power": "W", "ApparentPower": "VA", "ReactivePower": "var", "Voltage": "V",
        "Current": "A", "Frequency": "Hz", "Signal": "dBm",
    ]
    static let shelly = [
        "apower": "W", "act_power": "W", "aprt_power": "VA", "voltage": "V", "current": "A", "freq": "Hz", "tC": "°C",
        "tF": "°F", "rh": "%", "percent": "%", "V": "V", "lux": "lx",
    ]
    static let zigbee = [
        "temperature": "°C", "local_temperature": "°C", "device_temperature": "°C", "humidity": "%", "battery": "%",
        "soil_moisture": "%", "pressure": "hPa", "co2": "ppm", "power": "W", "current": "A", "energy": "kWh",
    ]
}
