import Ports

/// Durations in requests. People write `1h30m`, and nodes of 0.1 and 0.2 read only one number with one unit.
enum NodeDuration {
    /// - Returns: nil unless the text is a duration of whole seconds.
    static func microseconds(_ text: String, allowsZero: Bool = false) -> Int64? {
        if allowsZero, text == "0s" { return 0 }
        guard let parts = try? DurationText.parse(text).components, parts.attoseconds == 0 else { return nil }
        return parts.seconds * 1_000_000
    }

    /// The duration as a node reads it. Any other text is left for the node to refuse.
    static func text(_ text: String) -> String { microseconds(text).map(Mute.text) ?? text }
}
