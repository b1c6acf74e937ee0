import Formats
import MQTTCore
import Telemetry

/// A sensor that a config announces.
struct Entity: Hashable, Sendable {
    let topic: String
    let template: ValueTemplate
    let series: Series
    /// The series under which release 0.2 stored the sensor, if that differs.
    var former: Series?
    var labels: Sample.Labels
    /// The payloads of a binary sensor, and their values.
    var words: [String: Double] = [:]
    /// Whether the entity is a setting, whose value counts only if a preset reads it anyway.
    var onlyDescribes = false

    var path: [String] { template.path }

    /// - Returns: nil if the payload lacks the value; otherwise also its text, if it is one.
    func value(in payload: JSONTree) -> (ValueText, String?)? {
        guard let value = payload[path: path] else { return nil }
        if let number = value.word.flatMap({ words[$0] }) { return (.number(number, unit: nil), value.text) }
        let text = ValueText(value, key: "")
        guard template.computes, case .number(let number, _) = text else { return (text, value.text) }
        return (ValueText(template(number).isFinite ? .number(template(number)) : .null, key: ""), value.text)
    }

    /// Gives a sample of this sensor what the config says.
    func describe(_ sample: inout Sample, in payload: JSONTree) {
        let own = sample.labels
        sample.former = former ?? sample.former
        guard !onlyDescribes else { return sample.labels.role = labels.role }
        sample.labels = labels
        sample.labels.role = labels.role ?? own.role
        if labels.unit == nil || own.unit != nil && !own.isUnitImplied {
            (sample.labels.unit, sample.labels.isUnitImplied) = (own.unit, own.isUnitImplied)
        }
        // `ON` and `OFF` keep their numbers, also where the config calls `OFF` its `payload_on`.
        guard let text = payload[path: path]?.text, let number = words[text.lowercased()],
            StateWord.looksLikeState(text),
            sample.word == nil || !["on", "off"].contains(text.lowercased())
        else { return }
        (sample.value, sample.word, sample.isDeclaredState) = (number, text, true)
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
    /// The classes that stay watched although Home Assistant files them under diagnostics.
    private static let faultClasses = ["problem", "safety", "tamper"]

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
        let category = fields["entity_category"]?.text
        let isSensor = kind == "sensor" || kind == "binary_sensor"
        guard isSensor || category != nil else { return }
        guard let topic = fields.topic(fields["state_topic"]) else {
            return fault = isSensor ? "the config has no valid state_topic" : fault
        }
        let levels = TopicFilter.levels(of: topic)
        guard !ProblemTopics.isOwn(levels) else { return }
        let template = ValueTemplate.read(fields["value_template"]?.text)
        let role = levels.contains("+") || levels.contains("#") ? nil : rules.role(of: levels)
        // Where a preset or pattern reads the topic, it names the series, so that the value is stored once.
        var sender: Sender?
        if case .readings(let known) = role, template.map({ known.names(valueAt: $0.path) }) ?? true { sender = known }
        // ESPHome's status sensor has the topic on which its node says that it is offline.
        var owner = sender?.device
        if case .availability(let name) = role { owner = name }
        let about = Fields([fields["device"] ?? .null])
        let ids = [about["identifiers"]?.elements.first, about["connections"]?[path: ["0", "1"]]].map { $0?.text }
        guard let announced = (ids + [node, object]).lazy.compactMap({ $0.flatMap(DeviceID.init(_:)) }).first,
            isSensor || sender != nil
        else { return }
        let device = owner.flatMap(DeviceID.init(_:)) ?? announced
        // Release 0.2 named the series after the config, unless one of its presets read the topic.
        let isRenamed = sender == nil || rules.firstRole(of: levels) == nil
        for watched in Set([device, isRenamed ? announced : device]) where isSensor { addWatches(fields, of: watched) }
        guard let template, sender == nil || !template.computes else {
            if sender == nil {
                fault = "the value_template does more than select, guard and scale one value: simplify it"
            }
            return
        }
        func named(on device: DeviceID) -> Series? {
            // Sensors of one class share a model, whatever their devices call them.
            let family = fields["device_class"]?.text ?? object
            let instance = [node == device.text ? nil : node, object == family ? nil : object].compactMap(\.self)
            return Sender.metric([family], in: instance.joined(separator: ",")).map {
                Series(device: device, metric: $0)
            }
        }
        let preset = sender?.metric(at: template.path).map { Series(device: device, metric: $0) }
        guard let series = sender == nil || sender?.form == .starling ? named(on: device) : preset else { return }
        var entity = Entity(topic: topic, template: template, series: series, labels: Self.labels(fields, about))
        (entity.former, entity.onlyDescribes) = (isRenamed && isSensor ? named(on: announced) : nil, !isSensor)
        if let word = fields["payload_off"]?.word { entity.words[word] = 0 }
        if let word = fields["payload_on"]?.word { entity.words[word] = 1 }
        entities.append(entity)
    }

    private static func labels(_ fields: Fields, _ about: Fields) -> Sample.Labels {
        var labels = Sample.Labels(
            device: about["name"]?.text, place: about["suggested_area"]?.text, metric: fields["name"]?.text,
            unit: fields["unit_of_measurement"]?.text)
        if let seconds = fields["expire_after"]?.number, seconds >= 1 {
            labels.expiry = Int64(min(seconds, expirySecondsMax) * 1e6)
        }
        let isFault = fields["device_class"]?.text.map(faultClasses.contains) == true
        if fields["entity_category"]?.text != nil { labels.role = isFault ? .watched : .stored }
        return labels
    }

    private mutating func addWatches(_ fields: Fields, of device: DeviceID) {
        let listed = (fields["availability"]?.elements ?? []).prefix(Self.watchesMax).map { Fields([$0]) }
        // In this mode one offline topic does not mean that the device is offline.
        if listed.count > 1, fields["availability_mode"]?.text == "any" { return }
        let single = (fields, fields["availability_topic"], fields["availability_template"])
        for (source, topic, template) in listed.map({ ($0, $0["topic"], $0["value_template"]) }) + [single] {
            guard let topic = fields.topic(topic), let path = ValueTemplate.read(template?.text)?.path else { continue }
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
        "device_class": "dev_cla", "entity_category": "ent_cat", "expire_after": "exp_aft", "identifiers": "ids",
        "payload_available": "pl_avail",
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
