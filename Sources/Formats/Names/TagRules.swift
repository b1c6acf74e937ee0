import Telemetry

/// A tag of the line protocol. Other protocols call it a label or an attribute.
package struct SeriesTag: Hashable, Sendable {
    package let name: String
    package let value: String

    package init(name: String, value: String) {
        self.name = name
        self.value = value
    }

    private static let states = ["true", "false", "on", "off", "yes", "no"]

    /// Whether any other tag could have this value too: a number, a single letter or a state, as in `pump=1` and
    /// `valve=1`. The value alone decides, so every node gives the same name whatever it has seen before.
    private var isAmbiguous: Bool {
        let bytes = value.utf8
        if bytes.contains(where: \.isDigit) {
            let marks = bytes.drop { "+-".utf8.contains($0) }.lazy.filter { !$0.isDigit }
            return marks.isEmpty || marks.elementsEqual(".".utf8)
        }
        if bytes.count == 1 { return bytes.allSatisfy { (0x61...0x7A).contains($0 | 0x20) } }
        return Self.states.contains { bytes.elementsEqual($0.utf8) { $0 | 0x20 == $1 } }
    }

    func keepsName(namedTags: [String]) -> Bool { isAmbiguous || namedTags.contains(name) }
}

/// Decides which tag names the device, and which tags name the instance.
package struct TagRules: Hashable, Sendable {
    /// `host` precedes `device` because Telegraf tags a host's disks with `device=sda1`.
    package static let defaultDeviceTags = [
        "device_id", "dev_eui", "entity_id", "host", "hostname", "device", "device_name", "instance", "sensor_id", "id",
        "name",
    ]
    package static let defaultIgnoredTags = [
        "application_name", "device_name", "domain", "dr", "f_port", "frequency", "fstype", "mode", "source", "SSID",
        "topic", "unit",
    ]
    /// The parts of a machine are commonly called after the same places, as in `pump=north` and `valve=north`.
    package static let defaultNamedTags = [
        "blower", "burner", "compressor", "damper", "fan", "heater", "motor", "pump", "valve",
    ]
    /// Tags that are ignored by default, although some senders tell their sensors apart by nothing else.
    private static let doubtfulTags = ["domain", "mode", "source", "topic", "unit"]

    private static let pollerTag = "host"

    let namedTags: [String]
    let deviceTags: DeviceTags
    private let ignoredTags: Set<String>

    /// - Parameters:
    ///   - deviceTags: The tags that can name the device, in order of precedence.
    ///   - ignoredTags: The tags that tell no two series apart.
    ///   - namedTags: The tags that keep their names in the instance, whatever their values.
    package init(
        deviceTags: [String] = defaultDeviceTags, ignoredTags: [String] = defaultIgnoredTags,
        namedTags: [String] = defaultNamedTags
    ) {
        self.namedTags = namedTags
        self.deviceTags = DeviceTags(deviceTags)
        self.ignoredTags = Set(ignoredTags)
    }

    /// - Parameter tags: The values by tag name.
    /// - Returns: A nil device if no tag names one.
    package func place(_ tags: [String: String]) -> (device: String?, instance: SeriesName.Instance) {
        guard let polled = polledTag(among: tags) else { return place(tags, by: deviceTags.chosen(among: tags)) }
        return place(tags.filter { $0.key != Self.pollerTag }, by: polled)
    }

    /// The agent that polled the line's device, and the instance that the line has as one of the agent's.
    func poller(_ tags: [String: String]) -> (device: String, instance: SeriesName.Instance)? {
        guard polledTag(among: tags) != nil, let host = tags[Self.pollerTag] else { return nil }
        return (host, place(tags, by: Self.pollerTag).instance)
    }

    func mayBePolled(_ tags: [String: String]) -> Bool { candidate(among: tags) != nil }

    /// Telegraf names itself in `host`, and a machine that it polls in another tag.
    private func polledTag(among tags: [String: String]) -> String? {
        candidate(among: tags).flatMap {
            [tags[Self.pollerTag], "localhost", "127.0.0.1"].contains(tags[$0]) ? nil : $0
        }
    }

    private func candidate(among tags: [String: String]) -> String? {
        let names = tags["slave_id"] == nil ? ["agent_host", "source"] : ["name"]
        return names.first { tags[$0] != nil }.flatMap { deviceTags.chosen(among: tags) == Self.pollerTag ? $0 : nil }
    }

    private func place(_ tags: [String: String], by key: String?) -> (device: String?, instance: SeriesName.Instance) {
        let rest = tags.compactMap { name, value in
            name == key || ignoredTags.contains(name) ? nil : SeriesTag(name: name, value: value)
        }
        guard key == nil, rest.count == 1 else {
            return (key.flatMap { tags[$0] }, .init(tags: rest, namedTags: namedTags))
        }
        // As the only tags of their lines, `pump=1` and `valve=1` name the same device, so they stay in the instance.
        return (rest[0].value, .init(tags: rest.filter { $0.keepsName(namedTags: namedTags) }, namedTags: namedTags))
    }

    /// A hash of what tells a sensor from the others of its device, including the parts that its series' name omits.
    func source(measurement: String, tags: [String: String]) -> UInt64 {
        let key = deviceTags.chosen(among: tags)
        var sum = FNV1a.hash(measurement)
        for (name, value) in tags where name != key && (!ignoredTags.contains(name) || Self.doubtfulTags.contains(name))
        {
            sum &+= FNV1a.hash(value, seed: FNV1a.hash(name))
        }
        return sum
    }
}
