package import Ports
package import Telemetry

/// A place that has had another path. Other places cost no fact: their ids follow from their paths.
package struct MovedPlace: PlantSetting {
    typealias Former = (path: String, until: Instant)

    package static let kind = "place"
    static let formersMax = 100

    package let id: String
    package let path: String
    /// Oldest first.
    let formers: [Former]

    package var formerPath: String { formers.last?.path ?? path }
    var since: Instant { formers.last?.until ?? .distantPast }
    package var key: FactKey { FactKey(Self.kind, id) }

    package var factValue: FactValue {
        var members: [(name: String, text: String?)] = [("path", path)]
        for former in formers { members += [("former", former.path), ("until", former.until.member)] }
        return FactValue(members)
    }
}

extension MovedPlace {
    package init?(_ key: FactKey, _ value: FactValue) {
        guard key.kind == Self.kind, let path = value["path"] else { return nil }
        let ends = value.list("until").map { Instant(microseconds: Int64($0) ?? 0) }
        self.init(id: key.subject, path: path, formers: zip(value.list("former"), ends).map { ($0, $1) })
    }
}

/// Where the paths of the past have gone. It serves what has a date, such as a note or a change, even if another place
/// has taken the path since.
package struct PlaceHistory: Sendable {
    private var departures: [Place: [(time: Instant, today: String)]] = [:]

    package init(_ plant: PlantState) {
        for place in plant.all(MovedPlace.self) {
            for former in place.formers {
                departures[Place(former.path), default: []].append((former.until, place.path))
            }
        }
    }

    /// Today's path of the place that had this one at that time.
    package func today(_ path: String, of time: Instant) -> String {
        guard !departures.isEmpty else { return path }
        let levels = PlaceTree.levels(of: path)
        var first = (time: Instant.distantFuture, path: path)
        for depth in levels.indices.reversed() {
            for one in departures[Place(levels[...depth].joined(separator: "/"))] ?? []
            where one.time > time && one.time < first.time {
                first = (one.time, ([one.today] + levels[(depth + 1)...]).joined(separator: "/"))
            }
        }
        return first.path
    }

    /// The edit with today's paths. If it has only followed a place, both of its values are then the same.
    func today(_ edit: PlantChange.Edit, of time: Instant) -> PlantChange.Edit {
        guard !departures.isEmpty else { return edit }
        return PlantChange.Edit(
            edit.key, from: edit.old.withPaths(of: edit.key) { today($0, of: time.advanced(byMicroseconds: -1)) },
            to: edit.new.withPaths(of: edit.key) { today($0, of: time) })
    }
}
