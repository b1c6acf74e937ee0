package import Ports
import Telemetry

/// What one node keeps of the plant: all that holds, and the recent changes.
package struct PlantCopy: Sendable {
    /// How many changes a node keeps for a store that loses them, and with how many edits in all.
    package static let changesMax = 1_000
    package static let editsMax = 50_000

    package private(set) var plant = PlantState()
    /// Oldest first.
    private(set) var recent: [PlantChange] = []
    private var editsCount = 0
    /// Up to where the node has read its store.
    var sequence: Int64 = 0

    /// - Parameter saved: Oldest first. Without any, the plant is not known.
    package init(_ saved: [PlantParcel] = []) {
        guard let last = saved.last else { return }
        // One merge costs less than thousands, each of which would copy a part of the names.
        merge(PlantParcel(saved.flatMap(\.facts), changes: saved.flatMap(\.changes)))
        sequence = last.sequence
    }

    package var whole: PlantParcel {
        var parcel = PlantParcel(plant.facts.all, changes: recent)
        parcel.sequence = sequence
        return parcel
    }

    /// - Returns: What was news.
    @discardableResult
    mutating func merge(_ parcel: PlantParcel) -> PlantParcel {
        var news = PlantParcel(plant.merge(parcel.facts))
        news.sequence = sequence
        for change in parcel.changes.sorted(by: { $0.id < $1.id }) where change.edits.count <= Self.editsMax {
            let earlier = recent.lastIndex { $0.id <= change.id }
            guard earlier.map({ recent[$0].id }) != change.id else { continue }
            recent.insert(change, at: earlier.map { $0 + 1 } ?? 0)
            editsCount += change.edits.count
            news.changes.append(change)
            plant.note(change)
        }
        while recent.count > Self.changesMax || editsCount > Self.editsMax {
            editsCount -= recent.removeFirst().edits.count
        }
        return news
    }

    /// Whether the facts are those of another flock.
    func isForeign(_ facts: [Fact]) -> Bool {
        !plant[.origin].isRemoved && facts.contains { $0.key == .origin && $0.value != plant[.origin] }
    }

    /// This copy without what must not get into a store.
    /// - Returns: nil if all of it may.
    func yielding(to stored: FactTable) -> PlantCopy? {
        let (own, isForeign) = (plant.facts.all, isForeign(stored.all(of: FactKey.origin.kind)))
        let kept = own.filter { fact in
            // The copy of 0.3 has no versions and no removals, so only a store that began anew can be known to lack it.
            guard isForeign else { return fact.version > 0 || stored.digest == 0 }
            return stored[fact.key] == nil && SetupKind(rawValue: fact.key.kind)?.isPrivate != true
        }
        guard kept.count < own.count else { return nil }
        return PlantCopy([PlantParcel(kept, changes: isForeign ? [] : recent)])
    }
}
