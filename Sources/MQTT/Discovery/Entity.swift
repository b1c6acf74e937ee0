import Formats
import MQTTCore
import Telemetry

/// A sensor that a config announces.
struct Entity: Hashable, Sendable {
    let topic: String
    let path: [String]
    let series: Series
    let labels: Sample.Labels
    /// The payloads of a binary sensor, and their values.
    let words: [String: Double]

    func value(in payload: JSONTree) -> Double? {
        guard let value = payload[path: path] else { return nil }
        return value.word.flatMap { words[$0] } ?? value.lenientReading
    }
}

/// A topic that says whether an announced device is online.
struct AvailabilityWatch: Hashable, Sendable {
    let topic: String
    let path: [String]
    let device: DeviceID
    let online: String
    let offline: String

    /// - Returns: nil for any other payload.
    func isOnline(_ payload: JSONTree) -> Bool? {
        let word = payload[path: path]?.word
        return word == offline ? false : word == online ? true : nil
    }
}

/// The sensors in one config of Home Assistant's discovery: a single one, or the components of a device.
struct Announcement: Sendable {
    private(set) var entities: [Entity] = []
    private(set) var watches: [AvailabilityWatch] = []
    /// Why a sensor cannot be read.
    private(set) var fault: String?

    /// Maximum number of components in one config, and of availability topics of one sensor.
    private static let componentsMax = 256
    private static let watchesMax = 8
    private static let expirySecondsMax = 31_536_000.0

    /// - Parameter topic: `homeassistant/COMPONENT/[NODE/]OBJECT/config`.
    init(_ config: JSONTree, at topic: [Substring], rules: TopicRules) {
        let (object, node) = (String(topic[topic.count - 2]), topic.count == 5 ? String(topic[2]) : nil)
        guard topic[1] == "device" else {
            add(Fields([config]), kind: String(topic[1]), object: object, node: node, rules)
            return
        }
        for component in Fields([config])["components"]?.members.prefix(Self.componentsMax) ?? [] {
            let fields = Fields([component.value, config])
            add(fields, kind: fields["platform"]?.text ?? "", object: component.key, node: object, rules)
        }
    }

    private mutating func add(_ fields: Fields, kind: String, object: String, node: String?, _ rules: TopicRules) {
        guard kind == "sensor" || kind == "binary_sensor" else { return }
        guard let topic = fields.topic(fields["state_topic"]) else {
            return fault = "the config has no valid state_topic"
        }
        let levels = TopicFilter.levels(of: topic)
        guard !ProblemTopics.isOwn(levels) else { return }
        // Where a preset or pattern reads the topic, it names the series, so that the value is stored once.
        var sender: Sender?
        let path = ValueTemplate.path(fields["value_template"]?.text)
        if case .readings(let known) = rules.role(of: levels), !levels.contains("+"), !levels.contains("#"),
            path.map(known.names(valueAt:)) ?? true
        {
            sender = known
        }
        let about = Fields([fields["device"] ?? .null])
        let ids = [about["identifiers"]?.elements.first, about["connections"]?[path: ["0", "1"]]].map { $0?.text }
        let candidates = [sender?.device] + ids + [node, object]
        guard let device = candidates.lazy.compactMap({ $0.flatMap(DeviceID.init(_:)) }).first else { return }
        addWatches(fields, of: device)
        guard let path else {
            if sender == nil { fault = "the value_template computes a value; only {{ value_json.a.b }} is supported" }
            return
        }
        // Sensors of one class share a model, whatever their devices call them.
        let family = fields["device_class"]?.text ?? object
        let instance = [node == device.text ? nil : node, object == family ? nil : object].compactMap(\.self)
        let own = Sender.metric([family], in: instance.joined(separator: ","))
        guard let metric = sender == nil || sender?.preset == .starling ? own : sender?.metric(at: path) else { return }
        var labels = Sample.Labels(
            device: about["name"]?.text, place: about["suggested_area"]?.text, metric: fields["name"]?.text,
            unit: fields["unit_of_measurement"]?.text)
        if let seconds = fields["expire_after"]?.lenientReading, seconds >= 1 {
            labels.expiry = Int64(min(seconds, Self.expirySecondsMax) * 1e6)
        }
        var words: [String: Double] = [:]
        if let word = fields["payload_off"]?.word { words[word] = 0 }
        if let word = fields["payload_on"]?.word { words[word] = 1 }
        entities.append(
            Entity(
                topic: topic, path: path, series: Series(device: device, metric: metric), labels: labels, words: words))
    }

    private mutating func addWatches(_ fields: Fields, of device: DeviceID) {
        let listed = (fields["availability"]?.elements ?? []).prefix(Self.watchesMax).map { Fields([$0]) }
        // In this mode one offline topic does not mean that the device is offline.
        if listed.count > 1, fields["availability_mode"]?.text == "any" { return }
        let single = (fields, fields["availability_topic"], fields["availability_template"])
        for (source, topic, template) in listed.map({ ($0, $0["topic"], $0["value_template"]) }) + [single] {
            guard let topic = fields.topic(topic), let path = ValueTemplate.path(template?.text) else { continue }
            watches.append(
                AvailabilityWatch(
                    topic: topic, path: path, device: device, online: source["payload_available"]?.word ?? "online",
                    offline: source["payload_not_available"]?.word ?? "offline"))
        }
    }
}

/// Looks a key up under its full and its abbreviated name, first in a component and then in its device.
private struct Fields {
    private let sources: [JSONTree]

    private static let abbreviations = [
        "availability": "avty", "availability_mode": "avty_mode", "availability_template": "avty_tpl",
        "availability_topic": "avty_t", "components": "cmps", "connections": "cns", "device": "dev",
        "device_class": "dev_cla", "expire_after": "exp_aft", "identifiers": "ids", "payload_available": "pl_avail",
        "payload_not_available": "pl_not_avail", "payload_off": "pl_off", "payload_on": "pl_on", "platform": "p",
        "state_topic": "stat_t", "suggested_area": "sa", "topic": "t", "unit_of_measurement": "unit_of_meas",
        "value_template": "val_tpl",
    ]

    init(_ sources: [JSONTree]) {
        self.sources = sources
    }

    subscript(key: String) -> JSONTree? {
        sources.lazy.compactMap { source in source[key] ?? Self.abbreviations[key].flatMap { source[$0] } }.first
    }

    /// Expands a `~` at either end of a topic to the config's base topic.
    func topic(_ value: JSONTree?) -> String? {
        guard var topic = value?.text else { return nil }
        if let base = self["~"]?.text {
            if topic.hasPrefix("~") { topic = base + topic.dropFirst() }
            if topic.hasSuffix("~") { topic = topic.dropLast() + base }
        }
        return TopicPattern.isFilter(topic) && !topic.hasPrefix("$share/") ? topic : nil
    }
}
