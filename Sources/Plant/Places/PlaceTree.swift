import Ports
package import Telemetry

/// The places in which devices are, and those above them. Making one costs as much as there are places.
package struct PlaceTree: Sendable {
    package struct Entry: Sendable {
        package let id: String
        package let path: String
        /// With those in the places below.
        package fileprivate(set) var devicesCount = 0
    }

    private var entries: [Place: Entry] = [:]
    /// Today's path by each former one that no device has now.
    package private(set) var forwards: [Place: String] = [:]

    package init(_ plant: PlantState) {
        let moved = plant.all(MovedPlace.self).sorted { $0.since < $1.since }
        let (ids, taken) = (Dictionary(moved.map { (Place($0.path), $0.id) }) { $1 }, Set(moved.map(\.id)))
        for (spelled, count) in plant.paths.sorted(by: <) {
            let levels = Self.levels(of: spelled)
            for depth in levels.indices {
                let path = levels[...depth].joined(separator: "/")
                let place = Place(path)
                entries[place, default: Entry(id: ids[place] ?? Self.id(of: place, beside: taken), path: path)]
                    .devicesCount += count
            }
        }
        let departures = moved.flatMap { one in one.formers.map { (former: $0, today: one.path) } }
        for (former, today) in departures.sorted(by: { $0.former.until < $1.former.until })
        where entries[Place(former.path)] == nil { forwards[Place(former.path)] = today }
    }

    /// A tree that only answers `today`, for a client of `GET /places`.
    package init(forwards: [Place: String]) { self.forwards = forwards }

    /// Nil, and free, if no place was ever moved.
    package init?(ifMovedIn plant: PlantState) {
        guard plant.facts.count(of: MovedPlace.kind).present > 0 else { return nil }
        self.init(plant)
    }

    /// Each place comes before those below it.
    package var all: [Entry] {
        entries.map { (levels: $0.key.text.split(separator: "/"), entry: $0.value) }
            .sorted { $0.levels.lexicographicallyPrecedes($1.levels) }.map(\.entry)
    }

    package subscript(place: Place) -> Entry? { entries[place] }

    /// What a path from a kept file, a flag or a sender is called today.
    package func today(_ path: String) -> String {
        let levels = Self.levels(of: path)
        for depth in levels.indices.reversed() {
            guard let new = forwards[Place(levels[...depth].joined(separator: "/"))] else { continue }
            return ([new] + levels[(depth + 1)...]).joined(separator: "/")
        }
        return path
    }

    package static func levels(of path: String) -> [String] {
        path.split(separator: "/").map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
            .filter { !$0.isEmpty }
    }

    /// A moved place has taken the id of its first path along, so a new place at that path needs another.
    private static func id(of place: Place, beside taken: Set<String>) -> String {
        var hash = FNV1a()
        repeat { hash.combine(place.text.utf8) } while taken.contains(hash.text)
        return hash.text
    }
}
