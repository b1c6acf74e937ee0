package import Telemetry

/// Where something was at some time, in today's paths.
package struct Home: Hashable, Sendable {
    /// Empty for no place.
    package let path: String
    /// Its place, and all that were around it then.
    package let areas: [Place]
}

/// Which place each has been a part of. If a room goes to another shop, its past stays under the first one's limits, and in its log.
package struct PastPlaces: Sendable {
    /// Oldest first.
    private var parents: [Place: [(parent: Place, until: Instant)]] = [:]

    init(_ plant: PlantState, _ history: PlaceHistory) {
        for place in plant.all(MovedPlace.self) {
            parents[Place(place.path)] = place.formers.map { (Place(history.parent(of: $0)), $0.until) }
        }
    }

    package func home(_ path: String, at time: Instant) -> Home { lasting(path, at: time).home }

    func homes(along paths: Timeline<String>) -> Timeline<Home> {
        var homes = Timeline(home("", at: .distantPast))
        for (span, path) in paths.spans {
            var time = span.lowerBound
            while time < span.upperBound, case let (home, until) = lasting(path, at: time) {
                homes.set(home, from: exchange(&time, with: until))
            }
        }
        return homes
    }

    private func lasting(_ path: String, at time: Instant) -> (home: Home, until: Instant) {
        var (areas, next, until) = ([Place](), Place(path), Instant.distantFuture)
        while !areas.contains(next) {
            areas.append(next)
            let former = parents[next]?.first { $0.until > time }
            (next, until) = (former?.parent ?? next.parent, min(until, former?.until ?? until))
        }
        return (Home(path: path, areas: areas), until)
    }
}
