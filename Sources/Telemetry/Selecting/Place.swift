/// A place with its levels, such as `Hall 1/Line 2`. Letter case and blanks around a level do not count.
package struct Place: Hashable, Sendable {
    private var levels: [String]

    /// The plant itself, which contains all places and the devices without one.
    package static let whole = Place("")

    package init(_ text: String) { levels = Self.levels(of: text.lowercased()) }

    /// In the letter case of the path.
    package static func levels(of path: String) -> [String] {
        path.split(separator: "/").map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
            .filter { !$0.isEmpty }
    }

    /// `whole` is its own parent.
    package var parent: Place {
        var parent = self
        _ = parent.levels.popLast()
        return parent
    }

    /// In lower case.
    package var text: String { levels.joined(separator: "/") }

    var depth: Int { levels.count }

    /// A hash of the first levels, for this process only.
    func key(ofLevels count: Int) -> UInt64 {
        var hasher = Hasher()
        for level in levels.prefix(count) { hasher.combine(level) }
        return UInt64(truncatingIfNeeded: hasher.finalize())
    }

    /// Whether `text` is this place or lies below it.
    package func contains(_ text: String?) -> Bool { contains(Place(text ?? "")) }

    package func contains(_ other: Place) -> Bool { other.levels.starts(with: levels) }

    /// Those of the places that this one contains, each before those below it.
    package func ordered(among places: [Place]) -> [Place] {
        places.filter { contains($0) }.sorted { $0.levels.lexicographicallyPrecedes($1.levels) }
    }
}
