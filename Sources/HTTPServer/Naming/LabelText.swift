package import Ports
package import Telemetry

/// Labels as one text: `line=2; vendor=Acme`. A backslash protects a semicolon or a backslash.
package enum LabelText {
    package static let keyRule = "a key of 1 to \(LabelKey.utf8CountMax) bytes without = and control characters"

    package static func key(_ text: String) -> LabelKey? {
        text.unicodeScalars.contains("=") ? nil : LabelKey(text.withoutOuterBlanks)
    }

    /// Splits `key=value` at its first `=`.
    static func pair(_ text: String) -> (key: LabelKey, value: String?)? {
        let parts = text.unicodeScalars.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard let key = parts.first.flatMap({ key(String($0)) }) else { return nil }
        return (key, parts.dropFirst().first.map { String($0).withoutOuterBlanks })
    }

    package static func text(of names: DeviceNames) -> String {
        names.sortedLabels.map { key, value in
            "\(key)=\(value)".unicodeScalars.map { $0 == ";" || $0 == "\\" ? "\\\($0)" : "\($0)" }.joined()
        }.joined(separator: "; ")
    }

    /// - Returns: nil unless every part is `key=value`.
    package static func labels(in text: String) -> [(key: LabelKey, value: String)]? {
        var parts = [""]
        var rest = text.unicodeScalars[...]
        while var scalar = rest.popFirst() {
            if scalar == ";" || scalar == "\n" {
                parts.append("")
                continue
            }
            if scalar == "\\", rest.first == ";" || rest.first == "\\" { scalar = rest.removeFirst() }
            parts[parts.count - 1].unicodeScalars.append(scalar)
        }
        var labels: [(key: LabelKey, value: String)] = []
        for part in parts where !part.withoutOuterBlanks.isEmpty {
            guard let pair = pair(part), let value = pair.value else { return nil }
            labels.append((pair.key, value))
        }
        return labels
    }
}
