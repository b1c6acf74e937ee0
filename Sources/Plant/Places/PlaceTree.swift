import Ports
package import Telemetry

/// The places in which devices are, and those above them. Making one costs as much as places have moved.
package struct PlaceTree: Sendable {
    package struct Entry: Sendable {
        package let id: String
        package let place: Place
        package let path: String
        /// With those in the places below.
        package let devicesCount: Int
    }

    private var census = PlaceCensus()
    /// The ids of the places that have moved.
    private var ids: [Place: String] = [:]
    private var taken: Set<String> = []
    /// Today's path by each former one that no device has now.
    package private(set) var forwards: [Place: String] = [:]

    package init(_ plant: PlantState) {
        let moved = plant.all(MovedPlace.self).sorted { $0.since < $1.since }
        (ids, taken) = (Dictionary(moved.map { (Place($0.path), $0.id) }) { $1 }, Set(moved.map(\.id)))
        census = plant.census
        let departures = moved.flatMap { one in one.formers.map { (former: $0, today: one.path) } }
        for (former, today) in departures.sorted(by: { $0.former.tick < $1.former.tick })
        where census.rows[Place(former.path)] == nil { forwards[Place(former.path)] = today }
    }

    /// A tree that only answers `today`, for a client of `GET /places`.
    package init(forwards: [Place: String]) { self.forwards = forwards }

    /// Nil, and free, if no place was ever moved.
    package init?(ifMovedIn plant: PlantState) {
        guard plant.facts.count(of: MovedPlace.kind).present > 0 else { return nil }
        self.init(plant)
    }

    /// Each place comes before those below it.
    package var all: [Entry] { all(in: .whole) }

    func all(in top: Place) -> [Entry] {
        top.ordered(among: census.rows.keys).compactMap { self[$0] }
    }

    package subscript(place: Place) -> Entry? {
        guard let row = census.rows[place], let path = row.spellings.keys.min() else { return nil }
        return Entry(id: id(of: place, row), place: place, path: path, devicesCount: row.spellings.values.reduce(0, +))
    }

    package subscript(id wanted: String) -> Entry? {
        census.rows.first { id(of: $0.key, $0.value) == wanted }.flatMap { self[$0.key] }
    }

    private func id(of place: Place, _ row: PlaceCensus.Row) -> String {
        ids[place] ?? (taken.contains(row.firstID) ? Self.id(of: place, beside: taken) : row.firstID)
    }

    /// What a path from a kept file, a flag or a sender is called today.
    package func today(_ path: String) -> String {
        let levels = Place.levels(of: path)
        for depth in levels.indices.reversed() {
            guard let new = forwards[Place(levels[...depth].joined(separator: "/"))] else { continue }
            return ([new] + levels[(depth + 1)...]).joined(separator: "/")
        }
        return path
    }

    /// A moved place has taken the id of its first path along, so a new place at that path needs another.
    static func id(of place: Place, beside taken: Set<String>) -> String {
        var hash = FNV1a()
        repeat { hash.combine(place.text.utf8) } while taken.contains(hash.text)
        return hash.text
    }
}
