/// A Jinja template of Home Assistant that selects one value, and perhaps scales it or guards against its absence.
struct ValueTemplate: Hashable, Sendable {
    /// The keys that lead to the value.
    var path: [String] = []
    var factor = 1.0
    var divisor = 1.0
    var offset = 0.0

    var computes: Bool { factor != 1 || divisor != 1 || offset != 0 }

    func callAsFunction(_ value: Double) -> Double { value * factor / divisor + offset }

    /// - Returns: nil for a template that does anything else.
    static func read(_ text: String?) -> ValueTemplate? {
        guard let text else { return ValueTemplate() }
        guard text.utf8.count <= TemplateParser.bytesMax else { return nil }
        var parser = TemplateParser(rest: text[...])
        return parser.template()
    }
}

/// Each function consumes what it reads, and returns nil or false for anything else.
private struct TemplateParser {
    private enum Term {
        case number(Double)
        case value(ValueTemplate)
    }

    /// It also bounds the depth of the recursion.
    static let bytesMax = 512
    /// Filters that leave a number as it is, or only round it.
    private static let harmless: Set<Substring> = [
        "float", "int", "round", "default", "is_defined", "trim", "lower", "upper", "string",
    ]
    /// The words of a condition that only asks whether a value is there.
    private static let guardWords: Set<Substring> = [
        "is", "not", "in", "and", "defined", "none", "None", "null", "number", "is_number", "mapping",
    ]

    var rest: Substring

    /// `{{ … }}`, perhaps within `{% if … %}`, whose other branch is left out.
    mutating func template() -> ValueTemplate? {
        let isGuarded = take("{%")
        if isGuarded {
            _ = take("-")
            guard word() == "if", isGuard(until: ["%}", "-%}"]), take("%}") || take("-%}") else { return nil }
        }
        guard take("{{"), case .value(let value) = guarded(), take("}}"), value.divisor != 0 else { return nil }
        guard isGuarded else { return trimmed().isEmpty ? value : nil }
        return take("{%") && !rest.contains("elif") ? value : nil
    }

    /// `… if GUARD else …`. A missing value gives no reading, whatever stands in for it.
    private mutating func guarded() -> Term? {
        guard let term = sum() else { return nil }
        guard take("if ") else { return term }
        guard isGuard(until: ["else", "}}", ")"]) else { return nil }
        if take("else") { skip(until: ["}}", ")"]) }
        return term
    }

    private mutating func isGuard(until ends: [String]) -> Bool {
        var depth = 0
        while !ends.contains(where: { trimmed().hasPrefix($0) && ($0 != ")" || depth == 0) }) {
            if trimmed().hasPrefix("value") {
                guard case .value = filtered() else { return false }
            } else if take("(") {
                depth += 1
            } else if take(")") {
                depth -= 1
            } else if !take("!="), quoted() == nil, !Self.guardWords.contains(word()) {
                return false
            }
        }
        return true
    }

    private mutating func sum() -> Term? {
        var left = product()
        while left != nil, let sign: Double = take("+") ? 1 : take("-") ? -1 : nil {
            switch (left, product()) {
            case (.value(var value), .number(let number)):
                value.offset += sign * number
                left = .value(value)
            case (.number(let number), .value(let value)):
                var value = Self.scaled(value, by: sign)
                value.offset += number
                left = .value(value)
            case (.number(let one), .number(let other)): left = .number(one + sign * other)
            default: return nil
            }
        }
        return left
    }

    private mutating func product() -> Term? {
        var left = filtered()
        while left != nil, let isDivision = take("/") ? true : take("*") ? false : nil {
            switch (left, filtered()) {
            case (.value(let value), .number(let number)):
                left = .value(isDivision ? Self.scaled(value, over: number) : Self.scaled(value, by: number))
            case (.number(let number), .value(let value)) where !isDivision:
                left = .value(Self.scaled(value, by: number))
            case (.number(let one), .number(let other)): left = .number(isDivision ? one / other : one * other)
            default: return nil
            }
        }
        return left
    }

    private static func scaled(_ value: ValueTemplate, by factor: Double = 1, over divisor: Double = 1) -> ValueTemplate
    {
        ValueTemplate(
            path: value.path, factor: value.factor * factor, divisor: value.divisor * divisor,
            offset: value.offset * factor / divisor)
    }

    private mutating func filtered() -> Term? {
        var term = atom()
        while term != nil, take("|") {
            let name = word()
            if name == "multiply" {
                guard take("("), case .value(let value) = term, case .number(let number) = atom(), take(")") else {
                    return nil
                }
                term = .value(Self.scaled(value, by: number))
            } else {
                guard Self.harmless.contains(name), !take("(") || closeCall() else { return nil }
            }
        }
        return term
    }

    private mutating func atom() -> Term? {
        if take("(") { return guarded().flatMap { take(")") ? $0 : nil } }
        if let number = Double(trimmed().prefix(while: { $0.isNumber || $0 == "." })) {
            rest = trimmed().drop { $0.isNumber || $0 == "." }
            return .number(number)
        }
        if take("-") {
            switch atom() {
            case .number(let number): return .number(-number)
            case .value(let value): return .value(Self.scaled(value, by: -1))
            case nil: return nil
            }
        }
        switch word() {
        case "value": return .value(ValueTemplate())
        case "value_json": return path().map { .value(ValueTemplate(path: $0)) }
        case "float", "int": return take("(") ? sum().flatMap { closeCall() ? $0 : nil } : nil
        default: return nil
        }
    }

    /// `.a`, `['a']`, `[0]` and `.get('a', …)`.
    private mutating func path() -> [String]? {
        var path: [String] = []
        while true {
            let key: Substring?
            if take(".get(") {
                key = quoted().flatMap { closeCall() ? $0 : nil }
            } else if take(".") {
                key = word().nonEmpty
            } else if take("[") {
                key = (quoted() ?? Int(word()).map { "\($0)"[...] }).flatMap { take("]") ? $0 : nil }
            } else {
                return path
            }
            guard let key else { return nil }
            path.append(String(key))
        }
    }

    /// Skips the remaining arguments of a call, and its closing bracket.
    private mutating func closeCall() -> Bool {
        skip(until: [")"])
        return take(")")
    }

    /// Skips up to one of the ends outside brackets.
    private mutating func skip(until ends: [String]) {
        var depth = 0
        while depth > 0 || !ends.contains(where: rest.hasPrefix), let next = rest.popFirst() {
            depth += next == "(" ? 1 : next == ")" ? -1 : 0
        }
    }

    private mutating func quoted() -> Substring? {
        let text = trimmed()
        guard let quote = text.first, quote == "'" || quote == "\"", let end = text.dropFirst().firstIndex(of: quote)
        else { return nil }
        rest = text[end...].dropFirst()
        return text.dropFirst()[..<end]
    }

    private mutating func word() -> Substring {
        let word = trimmed().prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        rest = rest[word.endIndex...]
        return word
    }

    private mutating func take(_ mark: String) -> Bool {
        guard trimmed().hasPrefix(mark) else { return false }
        rest = trimmed().dropFirst(mark.count)
        return true
    }

    private func trimmed() -> Substring { rest.drop(while: \.isWhitespace) }
}

extension Substring {
    fileprivate var nonEmpty: Substring? { isEmpty ? nil : self }
}
