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
    var isAmbiguous: Bool {
        let bytes = value.utf8
        if bytes.contains(where: \.isDigit) { return bytes.allSatisfy { $0.isDigit || "+-.".utf8.contains($0) } }
        if bytes.count == 1 { return bytes.allSatisfy { (0x61...0x7A).contains($0 | 0x20) } }
        return Self.states.contains { bytes.elementsEqual($0.utf8) { $0 | 0x20 == $1 } }
    }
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

    private let deviceTags: [String]
    private let ignoredTags: Set<String>

    /// - Parameters:
    ///   - deviceTags: The tags that can name the device, in order of precedence.
    ///   - ignoredTags: The tags that tell no two series apart.
    package init(deviceTags: [String] = defaultDeviceTags, ignoredTags: [String] = defaultIgnoredTags) {
        self.deviceTags = deviceTags
        self.ignoredTags = Set(ignoredTags)
    }

    /// - Parameter tags: The values by tag name.
    /// - Returns: A nil device if no tag names one.
    package func place(_ tags: [String: String]) -> (device: String?, instance: SeriesName.Instance) {
        let key = deviceTags.first { tags[$0] != nil }
        let rest = tags.compactMap { name, value in
            name == key || ignoredTags.contains(name) ? nil : SeriesTag(name: name, value: value)
        }
        guard key == nil, rest.count == 1 else { return (key.flatMap { tags[$0] }, .init(tags: rest)) }
        // As the only tags of their lines, `pump=1` and `valve=1` name the same device, so they stay in the instance.
        return (rest[0].value, .init(tags: rest.filter(\.isAmbiguous)))
    }
}
