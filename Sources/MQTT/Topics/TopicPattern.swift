import MQTTCore

/// A topic with placeholders, such as `plant/{device}/{type}`.
///
/// A placeholder that occurs twice joins its levels: the device's with `/`, the type's with `.`. The levels that a
/// final `#` matches belong to the type.
struct TopicPattern: Hashable, Sendable {
    /// Maximum length of a pattern, and of a topic that discovery may name.
    static let bytesMax = 512

    let filter: TopicFilter
    private let levels: [Substring]

    /// - Precondition: `text` passes `init(checking:)`.
    init(_ text: String) {
        levels = TopicFilter.levels(of: text)
        filter = TopicFilter(levels.map { $0 == "{device}" || $0 == "{type}" ? "+" : $0 }.joined(separator: "/"))
    }

    init(checking text: String) throws(MQTTSettingsError) {
        self.init(text)
        func mistake(_ what: String) -> MQTTSettingsError {
            MQTTSettingsError(field: .topics, reason: "'\(text)' \(what)")
        }
        guard !filter.text.contains("{"), !filter.text.contains("}") else {
            throw mistake("has a placeholder other than {device} and {type}, or one that does not fill a whole level")
        }
        guard levels.contains("{device}") else {
            let presets = Preset.allCases.map(\.rawValue).joined(separator: ", ")
            throw mistake("is no preset (\(presets)) and has no {device}: write it like plant/{device}/{type}")
        }
        guard Self.isFilter(filter.text), levels[0] != "$share" else {
            throw mistake("is no topic filter: + fills a whole level, # the last, and --mqtt-readers adds $share")
        }
    }

    /// Whether a broker accepts the text as a filter, and a store as a key.
    static func isFilter(_ text: String) -> Bool {
        guard (1...bytesMax).contains(text.utf8.count), !text.unicodeScalars.contains(where: isForbidden) else {
            return false
        }
        let levels = TopicFilter.levels(of: text)
        return levels.enumerated().allSatisfy { index, level in
            level == "+" || (level == "#" && index == levels.count - 1)
                || !level.utf8.contains(where: "+#".utf8.contains)
        }
    }

    /// Brokers close the connection over these code points (MQTT 5, 1.5.4).
    private static func isForbidden(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.generalCategory == .control || scalar.properties.isNoncharacterCodePoint
    }

    /// - Returns: nil if the topic does not match. The type is empty if the pattern has none.
    func match(_ topic: [Substring]) -> (device: String, type: String)? {
        guard filter.covers(topic) else { return nil }
        func parts(_ name: Substring) -> [Substring] { zip(levels, topic).filter { $0.0 == name }.map(\.1) }
        let rest = levels.last == "#" ? topic.dropFirst(levels.count - 1) : []
        return (parts("{device}").joined(separator: "/"), (parts("{type}") + rest).joined(separator: "."))
    }
}
