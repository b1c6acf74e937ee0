/// A language of messages and reports (docs/develop/decisions/0056). Call it to word a phrase: `say("stuck at \(value)")`.
package enum Language: String, Sendable, CaseIterable {
    case english = "en"
    case german = "de"

    /// An English text, apart from the values in it.
    package struct Phrase: ExpressibleByStringInterpolation, StringInterpolationProtocol {
        /// With `{}` in the place of each value.
        fileprivate var template = ""
        fileprivate var values: [String] = []

        package init(stringLiteral text: String) { template = text }
        package init(stringInterpolation phrase: Phrase) { self = phrase }
        package init(literalCapacity: Int, interpolationCount: Int) {}

        package mutating func appendLiteral(_ text: String) { template += text }

        package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
            template += "{}"
            values.append(value.description)
        }
    }

    /// The first known language in a list such as `de-CH,de;q=0.9`, or else English.
    package init(preferredIn list: String?) {
        let tags = (list ?? "").lowercased().split(separator: ",")
        self =
            tags.lazy.compactMap { Language(rawValue: String($0.drop { $0 == " " }.prefix(while: \.isLetter))) }.first
            ?? .english
    }

    /// The texts by their English templates. They take the values in order with `{}`, or by their numbers with `{0}`.
    package var catalogue: [String: String] { self == .german ? Self.germanCatalogue : [:] }

    private static let germanCatalogue = [germanFindings, germanMessages, germanPages].reduce(into: [String: String]())
    {
        $0.merge($1) { first, _ in first }
    }

    package func callAsFunction(_ phrase: Phrase) -> String {
        let parts = self(word: phrase.template).split(separator: "{", omittingEmptySubsequences: false)
        var text = String(parts.first ?? "")
        for (place, part) in parts.dropFirst().enumerated() {
            let number = part.prefix { $0 != "}" }
            let index = Int(number) ?? place
            text +=
                (phrase.values.indices.contains(index) ? phrase.values[index] : "") + part.dropFirst(number.count + 1)
        }
        return text
    }

    /// Translates a text that is not spelt out at the call, such as the name of a priority.
    package func callAsFunction(word: String) -> String { catalogue[word] ?? word }

    /// Gives an English number this language's marks.
    package func marks(_ number: String) -> String {
        self == .german ? String(number.map { $0 == "." ? "," : $0 == "," ? "." : $0 }) : number
    }
}
