/// A kind of sender whose topics and payloads Starling knows (docs/send/mqtt.md). Earlier ones win a topic.
enum Preset: String, CaseIterable, Sendable {
    case starling, tasmota, esphome, shelly, zigbee2mqtt, chirpstack, ttn, homeassistant

    /// The topics that carry readings.
    var patterns: [String] {
        switch self {
        case .starling: ["starling/{device}/data"]
        case .tasmota: ["tele/{device}/SENSOR", "tele/{device}/STATE"]
        case .esphome: ["{device}/sensor/{type}/state", "{device}/binary_sensor/{type}/state"]
        case .shelly: ["{device}/status/{type}"]
        // A device's name may contain slashes, so `TopicRules` reads it from all levels.
        case .zigbee2mqtt: ["zigbee2mqtt/#"]
        case .chirpstack: ["application/+/device/{device}/event/up"]
        case .ttn: ["v3/+/devices/{device}/up"]
        case .homeassistant: []
        }
    }

    /// The topic on which a device, or its last will, says that it is offline.
    var availability: String? {
        switch self {
        case .starling: "starling/{device}/availability"
        case .tasmota: "tele/{device}/LWT"
        case .esphome: "{device}/status"
        case .shelly: "{device}/online"
        case .zigbee2mqtt, .chirpstack, .ttn, .homeassistant: nil
        }
    }
}
