import MQTTCore
import Ports
import Telemetry

/// Shows each device in Home Assistant as a binary sensor of the class `problem`, which is on while it has an alarm.
struct ProblemSensors: Sendable {
    /// Maximum number of devices that get a sensor before their first alarm, and with alarms.
    static let quietDevicesMax = 1_000
    static let alarmsMax = 5_000

    private let prefix: String
    /// The payloads published on this connection, by topic.
    private var published: [String: String] = [:]

    /// - Parameter flock: tells this flock's sensors from those of another on the same broker.
    init(flock: String) {
        prefix = "starling_\(flock)"
    }

    mutating func publishAllAgain() { published = [:] }

    /// Makes all sensors unavailable in Home Assistant. It is the reader's will.
    var offline: Publication { Publication(availability, Array("offline".utf8)) }

    private var availability: String { "starling/\(prefix)/availability" }

    /// The message that says that the sensors' states are unknown, unless it was the last on its topic.
    mutating func goOffline() -> [Publication] {
        published.updateValue("offline", forKey: availability) == "offline" ? [] : [offline]
    }

    /// The messages that bring the broker up to date. Attributes precede the state, which triggers automations.
    /// - Parameters:
    ///   - devices: the fleet, or its first part with more than `quietDevicesMax` devices.
    ///   - alarms: the active alarms, most urgent first.
    ///   - retained: the sensors on the broker, as `Discovery.problemSensors` lists them.
    mutating func changes(
        devices: [DeviceID], alarms: [Alarm], names: NameCatalogue, retained: [String: String]
    ) -> [Publication] {
        var alarmed: [DeviceID: [Alarm]] = [:]
        for alarm in alarms where alarm.alert.cause != .system {
            let episode = alarm.alert.episode
            for device in episode.kind == .fleet ? alarm.members ?? [] : [episode.series.device]
            where alarmed.count < Self.alarmsMax || alarmed[device] != nil {
                alarmed[device, default: []].append(alarm)
            }
        }
        var wanted: [(topic: String, payload: String)] = []
        var others = Set(retained.filter { $0.value == "\(prefix)_\($0.key)" }.keys)
        for device in Set(alarmed.keys).union(devices.prefix(Self.quietDevicesMax)).sorted() {
            let topics = ProblemTopics(id: Self.id(of: device))
            others.remove(topics.id)
            wanted.append((topics.config, config(topics, name: names[device].name ?? device.text)))
            wanted.append((topics.attributes, Self.attributes(of: device, alarmed[device] ?? [], names[device])))
            wanted.append((topics.state, alarmed[device] == nil ? "OFF" : "ON"))
        }
        // In a small fleet, a sensor without a device is that of a deleted device.
        let isGone = devices.count <= Self.quietDevicesMax
        for topics in others.sorted().map(ProblemTopics.init) {
            wanted += [(topics.attributes, isGone ? "" : #"{"alarms":0}"#), (topics.state, isGone ? "" : "OFF")]
            if isGone { wanted.append((topics.config, "")) }
        }
        if !wanted.isEmpty { wanted.append((availability, "online")) }
        let changed = wanted.filter { published[$0.topic] != $0.payload }
        published = Dictionary(wanted) { first, _ in first }
        return changed.map { Publication($0.topic, Array($0.payload.utf8)) }
    }

    /// Home Assistant allows only letters, digits, `_` and `-` in the id. A hash keeps replaced characters apart.
    static func id(of device: DeviceID) -> String {
        let allowed = device.text.unicodeScalars.map { scalar in
            scalar.isASCII && (scalar.properties.isAlphabetic || "0123456789-".unicodeScalars.contains(scalar))
                ? scalar : "_"
        }
        guard !allowed.elementsEqual(device.text.unicodeScalars) else { return device.text }
        var hash = FNV1a()
        hash.combine(device.text.utf8)
        return String(String.UnicodeScalarView(allowed)) + "_" + hash.text.suffix(8)
    }

    private func config(_ topics: ProblemTopics, name: String) -> String {
        Self.object { json in
            json.member("name", name)
            json.member("unique_id", "\(prefix)_\(topics.id)")
            json.member("device_class", "problem")
            json.member("state_topic", topics.state)
            json.member("availability_topic", availability)
            json.member("json_attributes_topic", topics.attributes)
            json.key("device")
            json.object { json in
                json.member("identifiers", [prefix])
                json.member("name", "Starling")
            }
        }
    }

    private static func attributes(of device: DeviceID, _ alarms: [Alarm], _ names: DeviceNames) -> String {
        object { json in
            json.member("device_id", device.text)
            json.member("place", names.place)
            if let alert = alarms.first?.alert {
                let metric = alert.episode.series.metric
                json.member("priority", "\(alert.priority)")
                json.member("since", "\(alert.episode.start)")
                json.member("reason", alert.episode.reason)
                json.member(
                    "metric",
                    alert.cause == .silence && !alert.episode.isSilenceOfSeries
                        ? nil : names.metrics[metric]?.name ?? metric.text)
            }
            json.key("alarms")
            json.value(alarms.count)
        }
    }

    private static func object(_ members: (inout JSONWriter) -> Void) -> String {
        String(decoding: JSONWriter.object(members), as: UTF8.self)
    }
}
