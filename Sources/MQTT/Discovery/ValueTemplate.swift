/// Reads the Jinja templates of Home Assistant that only select a value: `{{ value_json.a.b }}`, `['a']`, `[0]`.
enum ValueTemplate {
    /// Filters that leave a number as it is, or only round it.
    private static let harmless: Set<Substring> = ["float", "int", "round", "default", "is_defined"]

    /// - Returns: the keys that lead to the value, or nil if the template computes something.
    static func path(_ template: String?) -> [String]? {
        guard let template else { return [] }
        var rest = trimmed(template[...])
        guard rest.hasPrefix("{{"), rest.hasSuffix("}}") else { return nil }
        rest = trimmed(rest.dropFirst(2).dropLast(2))
        let root = word(&rest)
        guard root == "value_json" || root == "value" else { return nil }
        var path: [String] = []
        while root == "value_json", let mark = rest.first, mark == "." || mark == "[" {
            rest.removeFirst()
            guard let key = mark == "." ? word(&rest) : bracketed(&rest), !key.isEmpty else { return nil }
            path.append(String(key))
        }
        while let mark = trimmed(rest).first {
            rest = trimmed(trimmed(rest).dropFirst())
            guard mark == "|", harmless.contains(word(&rest)) else { return nil }
            if rest.first == "(" { rest = rest.drop { $0 != ")" }.dropFirst() }
        }
        return path
    }

    private static func word(_ rest: inout Substring) -> Substring {
        let word = rest.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        rest = rest[word.endIndex...]
        return word
    }

    private static func bracketed(_ rest: inout Substring) -> Substring? {
        let key: Substring
        if let quote = rest.first, quote == "'" || quote == "\"" {
            key = rest.dropFirst().prefix { $0 != quote }
            rest = rest[key.endIndex...].dropFirst()
        } else {
            key = word(&rest)
            guard Int(key) != nil else { return nil }
        }
        return rest.popFirst() == "]" ? key : nil
    }

    private static func trimmed(_ text: Substring) -> Substring {
        var text = text.drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        return text
    }
}
