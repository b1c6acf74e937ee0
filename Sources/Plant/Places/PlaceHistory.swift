package import Ports
package import Telemetry

/// A place that has had another path. Other places cost no fact: their ids follow from their paths.
package struct MovedPlace: PlantSetting {
    /// `tick` is `until` on the logical clock.
    typealias Former = (path: String, until: Instant, tick: Instant)

    package static let kind = "place"
    static let formersMax = 100

    package let id: String
    package let path: String
    /// Oldest first.
    let formers: [Former]

    package var formerPath: String { formers.last?.path ?? path }
    var since: Instant { formers.last?.tick ?? .distantPast }
    package var key: FactKey { FactKey(Self.kind, id) }

    package var factValue: FactValue {
        var members: [(name: String, text: String?)] = [("path", path)]
        for former in formers {
            members += [("former", former.path), ("until", former.until.member), ("tick", former.tick.member)]
        }
        return FactValue(members)
    }
}

extension MovedPlace {
    /// The known records, and a first one for each other place. A room that was empty while its shop moved has had the
    /// shop's former paths too.
    static func records(of places: [PlaceTree.Entry], beside known: [MovedPlace]) -> [MovedPlace] {
        let (ids, byPath) = (Set(known.map(\.id)), Dictionary(known.map { (Place($0.path), $0) }) { $1 })
        let taken = Set(known.flatMap(\.formers).map { Place($0.path) })
        return known
            + places.filter { !ids.contains($0.id) }.map { place in
                let levels = Place.levels(of: place.path)
                let above = levels.indices.compactMap { byPath[Place(levels[..<$0].joined(separator: "/"))] }.last
                let rest = levels.dropFirst(Place.levels(of: above?.path ?? "").count).joined(separator: "/")
                let formers: [Former] = (above?.formers ?? []).map { ("\($0.path)/\(rest)", $0.until, $0.tick) }
                return MovedPlace(
                    id: place.id, path: place.path, formers: formers.filter { !taken.contains(Place($0.path)) })
            }
    }

    package init?(_ key: FactKey, _ value: FactValue) {
        guard key.kind == Self.kind, let path = value["path"] else { return nil }
        func times(_ name: String) -> [Instant] { value.list(name).map { Instant(microseconds: Int64($0) ?? 0) } }
        let formers = zip(value.list("former"), zip(times("until"), times("tick"))).map { ($0, $1.0, $1.1) }
        self.init(id: key.subject, path: path, formers: formers)
    }
}

/// Where the paths of the past have gone. It serves what has a date, such as a note or a change, even if another place
/// has taken the path since.
package struct PlaceHistory: Sendable {
    private var departures: [Place: [(former: MovedPlace.Former, today: String)]] = [:]

    package init(_ plant: PlantState) {
        for place in plant.all(MovedPlace.self) {
            for former in place.formers {
                departures[Place(former.path), default: []].append((former, place.path))
            }
        }
    }

    /// Today's path of the place that had this one at that time.
    package func today(_ path: String, of time: Instant) -> String { today(path) { $0.until > time } }

    /// The same just after a change.
    func today(_ path: String, of change: PlantChange) -> String { today(path) { $0.tick > change.tick } }

    /// Today's path of the place that was around a former one.
    func parent(of former: MovedPlace.Former) -> String {
        today(Place.levels(of: former.path).dropLast().joined(separator: "/")) { $0.tick >= former.tick }
    }

    private func today(_ path: String, isLater: (MovedPlace.Former) -> Bool) -> String {
        guard !departures.isEmpty else { return path }
        let levels = Place.levels(of: path)
        var first = (time: Instant.distantFuture, path: path)
        for depth in levels.indices.reversed() {
            for one in departures[Place(levels[...depth].joined(separator: "/"))] ?? []
            where isLater(one.former) && one.former.tick < first.time {
                first = (one.former.tick, ([one.today] + levels[(depth + 1)...]).joined(separator: "/"))
            }
        }
        return first.path
    }

    /// The edit with today's paths. If it has only followed a place, both of its values are then the same.
    func today(_ edit: PlantChange.Edit, of change: PlantChange) -> PlantChange.Edit {
        guard !departures.isEmpty else { return edit }
        return PlantChange.Edit(
            edit.key, from: edit.old.withPaths(of: edit.key) { today($0) { $0.tick >= change.tick } },
            to: edit.new.withPaths(of: edit.key) { today($0, of: change) })
    }
}

extension PlantChange {
    fileprivate var tick: Instant { Instant(microseconds: Self.tick(of: id)) }
}
