import Formats

/// A kind of sender whose topics and payloads Starling knows (docs/send/mqtt.md). Earlier ones win a topic.
enum Preset: String, CaseIterable, Sendable {
    case starling, tasmota, esphome, shelly, zigbee2mqtt, chirpstack, ttn, statestream, collectd, homeassistant
    case sparkplug

    private static let shellyServices: Set = ["sys", "wifi", "eth", "ble", "cloud", "mqtt", "ws"]
    /// The levels of the first generation's commands and descriptions.
    private static let shellyChatter: Set<Substring> = [
        "command", "set", "announce", "info", "settings", "input_event",
    ]

    /// The topics that carry readings.
    var patterns: [String] {
        switch self {
        case .starling: ["starling/{device}/data"]
        case .tasmota: ["tele/{device}/SENSOR", "tele/{device}/STATE"]
        case .esphome: ["{device}/sensor/{type}/state", "{device}/binary_sensor/{type}/state"]
        case .shelly: ["{device}/status/{type}"]
        // A device's name may contain slashes, so `role` reads it from all levels.
        case .zigbee2mqtt: ["zigbee2mqtt/#"]
        case .chirpstack: ["application/+/device/{device}/event/up"]
        case .ttn: ["v3/+/devices/{device}/up"]
        case .statestream, .collectd, .homeassistant, .sparkplug: []
        }
    }

    /// More topics with readings. Release 0.2 read these only through discovery, which named their series, so they
    /// rank behind all other topics.
    var laterPatterns: [String] {
        switch self {
        case .tasmota: ["{device}/tele/{type}", "+/{device}/tele/{type}", "+/tele/{device}/{type}"]
        case .shelly: ["shellies/{device}/#", "{device}/events/rpc"]
        case .statestream: ["homeassistant/sensor/{device}/state", "homeassistant/binary_sensor/{device}/state"]
        case .collectd: ["collectd/{device}/+/+"]
        default: []
        }
    }

    /// The topic on which a device, or its last will, says that it is offline.
    var availability: String? {
        switch self {
        case .starling: "starling/{device}/availability"
        case .tasmota: "tele/{device}/LWT"
        case .esphome: "{device}/status"
        case .shelly: "{device}/online"
        default: nil
        }
    }

    /// The role of a topic that one of the preset's patterns matches; nil if it is only alike.
    func role(of topic: [Substring], device: String, type: String) -> TopicRules.Role? {
        func readings(_ form: Sender.Form, _ type: String = "") -> TopicRules.Role {
            .readings(Sender(form, device: device, type: type))
        }
        switch self {
        case .starling: return readings(.starling)
        case .tasmota where type == "LWT": return .availability(device: device)
        case .tasmota where ["", "SENSOR", "STATE"].contains(type): return readings(.tasmota)
        case .tasmota: return type == "RESULT" || type.hasPrefix("INFO") ? .ignored : nil
        // Many senders put their states beside their configs, where the first level names no device.
        case .esphome: return device == "homeassistant" ? nil : readings(.esphome, type)
        case .shelly where topic.suffix(2) == ["events", "rpc"]: return readings(.shellyEvent)
        case .shelly where topic.count > 2 && topic[topic.count - 2] == "status":
            let component = String(topic[topic.count - 1])
            // Shelly numbers the components that measure.
            if component.contains(":") { return readings(.shellyStatus, component) }
            return Self.shellyServices.contains(component) ? .ignored : nil
        case .shelly where type == "online": return .availability(device: device)
        case .shelly:
            return type.isEmpty || topic.contains(where: Self.shellyChatter.contains)
                ? .ignored : readings(.shellyFirst, type)
        case .zigbee2mqtt: return Self.zigbeeRole(topic.dropFirst())
        case .chirpstack: return readings(.chirpstack)
        case .ttn: return readings(.ttn)
        // These are the problem sensors that Starling has published.
        case .statestream: return device.hasPrefix("starling_") ? .ignored : readings(.statestream)
        case .collectd: return readings(.collectd, topic.suffix(2).joined(separator: "/"))
        case .homeassistant, .sparkplug: return nil
        }
    }

    private static func zigbeeRole(_ name: ArraySlice<Substring>) -> TopicRules.Role {
        if name.last == "availability" { return .availability(device: name.dropLast().joined(separator: "/")) }
        let isCommand = name.dropFirst().suffix(2).contains { $0 == "set" || $0 == "get" }
        if name.first == "bridge" || isCommand { return .ignored }
        return .readings(Sender(.zigbee2mqtt, device: name.joined(separator: "/")))
    }
}
