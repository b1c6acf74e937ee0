/// A place with its levels, such as `Hall 1/Line 2`. Letter case and blanks around a level do not count.
package struct Place: Hashable, Sendable {
    private let levels: [String]

    package init(_ text: String) {
        levels = text.lowercased().split(separator: "/")
            .map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }.filter { !$0.isEmpty }
    }

    /// In lower case.
    package var text: String { levels.joined(separator: "/") }

    /// Whether `text` is this place or lies below it.
    package func contains(_ text: String?) -> Bool { contains(Place(text ?? "")) }

    package func contains(_ other: Place) -> Bool { other.levels.starts(with: levels) }
}
