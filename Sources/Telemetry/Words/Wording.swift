/// English sentences, apart from the values in them. Each sentence is a key of the catalogue of system alarms.
///
/// An interpolated `Wording` becomes part of its sentence. With `\(apart:)` it is a value, and has a key of its own.
package struct Wording: Hashable, Sendable, ExpressibleByStringInterpolation, StringInterpolationProtocol {
    private enum Value: Hashable {
        case text(String)
        case words(Wording)
    }

    /// With `{}` in the place of each value.
    private var template = ""
    private var values: [Value] = []

    private static let german = Dictionary(Language.germanTroubles.map { ($0.key[...], $0.value) }) { first, _ in first
    }

    package init(stringLiteral text: String) { template = text }
    package init(stringInterpolation words: Wording) { self = words }
    package init(literalCapacity: Int, interpolationCount: Int) {}

    package init(joining parts: [Wording], with separator: String) {
        (template, values) = (parts.map(\.template).joined(separator: separator), parts.flatMap(\.values))
    }

    package static func + (lhs: Wording, rhs: Wording) -> Wording { Wording(joining: [lhs, rhs], with: "") }

    package mutating func appendLiteral(_ text: String) { template += text }
    package mutating func appendInterpolation(_ words: Wording) { self = self + words }
    package mutating func appendInterpolation(_ value: some Any) { append(.text("\(value)")) }
    package mutating func appendInterpolation(apart words: Wording) { append(.words(words)) }

    private mutating func append(_ value: Value) {
        template += "{}"
        values.append(value)
    }

    /// A sentence that the catalogue lacks stays English.
    package func text(in language: Language) -> String {
        let sentences = template.split(separator: ". ", omittingEmptySubsequences: false).map {
            (language == .german ? Self.german[$0] : nil) ?? String($0)
        }
        let parts = sentences.joined(separator: ". ").split(separator: "{}", omittingEmptySubsequences: false)
        return zip(parts, values + [.text("")]).map { part, value -> String in
            switch value {
            case .text(let text): "\(part)\(text)"
            case .words(let words): "\(part)\(words.text(in: language))"
            }
        }.joined()
    }
}
