/// Translates the texts of system alarms that come from released nodes, which have them only in English.
extension Language {
    /// A value may itself be a known text, down to this depth.
    private static let depthMax = 2

    /// What no template fits stays as it is, such as the error of another program.
    package func callAsFunction(sentences text: String) -> String {
        guard self == .german else { return text }
        return text.split(separator: ". ", omittingEmptySubsequences: false).map { Self.german($0, depth: 0) }
            .joined(separator: ". ")
    }

    private static func german(_ text: Substring, depth: Int) -> String {
        for (template, translation) in germanTroubles where depth <= depthMax {
            guard let values = values(in: text, of: template) else { continue }
            let parts = translation.split(separator: "{}", omittingEmptySubsequences: false)
            return zip(parts, values + [""]).map { $0 + ($1.isEmpty ? "" : german($1, depth: depth + 1)) }.joined()
        }
        let items = text.split(separator: ", ", omittingEmptySubsequences: false)
        return depth == 1 && items.count > 1
            ? items.map { german($0, depth: depthMax) }.joined(separator: ", ") : String(text)
    }

    private static func values(in text: Substring, of template: String) -> [Substring]? {
        guard template.hasPrefix("{") || template.first == text.first else { return nil }
        let parts = template.split(separator: "{}", omittingEmptySubsequences: false)
        guard parts.count > 1, let first = parts.first, let last = parts.last else {
            return text == template ? [] : nil
        }
        guard text.hasPrefix(first), text.dropFirst(first.count).hasSuffix(last) else { return nil }
        var (rest, values) = (text.dropFirst(first.count).dropLast(last.count), [Substring]())
        for part in parts.dropFirst().dropLast() {
            guard let found = rest.firstRange(of: part) else { return nil }
            values.append(rest[..<found.lowerBound])
            rest = rest[found.upperBound...]
        }
        // Such a template is for one item of a list.
        return first.isEmpty && rest.contains(", ") ? nil : values + [rest]
    }
}
