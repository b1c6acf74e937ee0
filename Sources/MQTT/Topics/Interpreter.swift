import Formats
import MQTTCore
import Ports
import Telemetry

/// One value of a message, with what its sender says about the series.
struct Sample: Hashable, Sendable {
    let series: Series
    let value: Double
    /// Nil stands for the time of receipt.
    var time: Instant?
    var labels = Labels()

    struct Labels: Hashable, Sendable {
        var device: String?
        var place: String?
        var metric: String?
        var unit: String?
        /// The announced time after which the value is stale, in microseconds.
        var expiry: Int64?
    }
}

/// All that one message says.
struct Meaning: Sendable {
    var samples: [Sample] = []
    /// Devices that went offline (false) or came back (true).
    var availability: [DeviceID: Bool] = [:]
    var isBirth = false
    var hasWrongTime = false
    /// Why the message, or a part of it, gave no readings although it looks as if it should.
    var fault: (count: MQTTReaderStatus.Count, reason: String)?
}

/// Turns messages into readings: by the operator's patterns, the presets, and what discovery has announced.
struct Interpreter: Sendable {
    /// Maximum number of readings in one message.
    static let samplesMax = 50_000

    let rules: TopicRules
    var discovery: Discovery

    init(rules: TopicRules) {
        self.rules = rules
        discovery = Discovery(rules: rules)
    }

    mutating func meaning(of message: MQTTMessage, receivedAt: Instant) -> Meaning {
        let levels = TopicFilter.levels(of: message.topic)
        let role = rules.role(of: levels)
        let (entities, watches) = discovery.listeners(of: message.topic, levels)
        var meaning = Meaning()
        if role == .ignored, entities.isEmpty, watches.isEmpty { return meaning }
        guard !message.isTooLarge else {
            return Meaning(fault: (.unreadable, "the payload is larger than \(MQTTLimits.payloadBytesMax >> 20) MiB"))
        }
        if role == .config {
            return Meaning(fault: discovery.take(message.payload, at: message.topic).map { (.unmapped, $0) })
        }
        guard role != nil || !entities.isEmpty || !watches.isEmpty else {
            return Meaning(fault: (.unmapped, "no preset or pattern reads this topic: add one to --mqtt-topics"))
        }
        guard let payload = JSONTree(payload: message.payload) ?? Self.lines(message.payload, role) else {
            return Meaning(fault: (.unreadable, "the payload is neither JSON nor a number"))
        }
        var expectsReadings = !entities.isEmpty
        switch role {
        case .birth: meaning.isBirth = payload.word == "online"
        case .availability(let name):
            let word = (payload["state"] ?? payload).word ?? ""
            if let device = DeviceID(name) { meaning.availability[device] = Self.isOnline[word] }
        case .readings(let sender):
            expectsReadings = true
            if sender.preset == .starling {
                meaning.read(messages: payload, of: sender.device, receivedAt: receivedAt)
            } else if entities.allSatisfy({ sender.names(valueAt: $0.path) }) {
                meaning.read(payload, from: sender, receivedAt: receivedAt)
            }
        case .config, .ignored, nil: break
        }
        for watch in watches { meaning.availability[watch.device] = watch.isOnline(payload) }
        meaning.add(entities, from: payload)
        if meaning.samples.count > Self.samplesMax {
            return Meaning(fault: (.unreadable, "the payload has more than \(Self.samplesMax) values"))
        }
        if meaning.samples.isEmpty, meaning.fault == nil, expectsReadings, payload != .null {
            meaning.fault = (
                .unmapped,
                "the payload has no number, boolean, ON or OFF where its preset, pattern or config expects one"
            )
        }
        // A retained message is a state of some time ago.
        if message.isRetained { meaning.samples.removeAll { $0.time == nil } }
        return meaning
    }

    private static let isOnline = ["online": true, "true": true, "offline": false, "false": false]

    /// Like `POST /data`, Starling's own topic takes one message a line.
    private static func lines(_ payload: [UInt8], _ role: TopicRules.Role?) -> JSONTree? {
        guard case .readings(let sender) = role, sender.preset == .starling else { return nil }
        let lines = payload.split { $0 == 0x0A || $0 == 0x0D }.map(JSONTree.init(parsing:))
        return lines.contains { $0?["metrics"] != nil } ? .array(lines.map { $0 ?? .null }) : nil
    }
}

extension Meaning {
    private static let badDevice =
        "the device id must have 1 to \(DeviceID.utf8CountMax) bytes and no control character"

    fileprivate mutating func read(_ payload: JSONTree, from sender: Sender, receivedAt: Instant) {
        guard let device = DeviceID(sender.device) else { return fault = (.unmapped, Self.badDevice) }
        let time = PayloadTime(sender.time(in: payload), receivedAt: receivedAt)
        let name = sender.deviceName(in: payload)
        hasWrongTime = time == .wrong
        func add(_ path: [String], _ value: Double) {
            // ESPHome has one value for each topic.
            guard samples.count <= (sender.preset == .esphome ? 0 : Interpreter.samplesMax),
                let metric = sender.metric(at: path)
            else { return }
            let labels = Sample.Labels(
                device: name, metric: sender.metricName(at: path), unit: sender.unit(at: path, in: payload))
            samples.append(
                Sample(series: Series(device: device, metric: metric), value: value, time: time.instant, labels: labels)
            )
        }
        payload.forEachReading(add)
        guard sender.preset == nil else { return }
        for path in [[], ["value"]] {
            if let value = payload[path: path]?.text.flatMap(JSONTree.decimal) { add(path, value) }
        }
    }

    /// Reads messages of `POST /data`, in which `device_id` is optional.
    fileprivate mutating func read(messages payload: JSONTree, of topicDevice: String, receivedAt: Instant) {
        for message in payload.elements where payload != .null {
            guard
                let device = DeviceID(message["device_id"].flatMap { $0 == .null ? nil : $0.text ?? "" } ?? topicDevice)
            else {
                fault = (.unreadable, Self.badDevice)
                continue
            }
            let time = PayloadTime(message["timestamp"], receivedAt: receivedAt)
            if time.instant == nil, message["timestamp"] ?? .null != .null { hasWrongTime = true }
            for item in (message["metrics"] ?? .null).elements {
                guard let metric = item["type"]?.text.flatMap(Metric.init(_:)), case .number(let value) = item["value"]
                else {
                    fault = (.unreadable, #"a message must be like {"metrics":[{"type":"temperature","value":21.5}]}"#)
                    continue
                }
                let labels = Sample.Labels(unit: item["unit"]?.text)
                samples.append(
                    Sample(
                        series: Series(device: device, metric: metric), value: value, time: time.instant, labels: labels
                    ))
            }
        }
    }

    /// Adds names and units to the values that a preset has read, and reads the others.
    fileprivate mutating func add(_ entities: [Entity], from payload: JSONTree) {
        guard !entities.isEmpty else { return }
        var places = Dictionary(zip(samples.map(\.series), samples.indices)) { first, _ in first }
        let time = samples.first?.time
        for entity in entities {
            if let place = places[entity.series] {
                let unit = samples[place].labels.unit
                samples[place].labels = entity.labels
                samples[place].labels.unit = entity.labels.unit ?? unit
            } else if let value = entity.value(in: payload) {
                places[entity.series] = samples.count
                samples.append(Sample(series: entity.series, value: value, time: time, labels: entity.labels))
            }
        }
    }
}
