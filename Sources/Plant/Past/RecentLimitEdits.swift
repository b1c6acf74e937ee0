import Ports
import Telemetry

/// The last changes that may have given series other limits. A replay of readings undoes them
/// (docs/develop/decisions/0084).
struct RecentLimitEdits: Sendable {
    /// Owners save their states within a second or two of a change, so a replay seldom reaches behind more than one.
    private static let changesMax = 32
    private static let kinds = [AlarmLimit.kind, FittingRecord.kind, PlaceCalendar.kind]

    /// Oldest first, each with only the edits that matter to limits.
    private var changes: [PlantChange] = []

    mutating func note(_ change: PlantChange) {
        var kept = change
        kept.edits = change.edits.filter {
            Self.kinds.contains($0.key.kind) || [.place, .kind].contains(NameEntry($0.key, $0.new)?.field)
        }
        guard !kept.edits.isEmpty else { return }
        changes.insert(kept, at: changes.partitionPoint { $0.id < change.id })
        while changes.count > Self.changesMax || changes.reduce(0, { $0 + $1.edits.count }) > PlantCopy.editsMax {
            changes.removeFirst()
        }
    }

    /// - Returns: Oldest first.
    func limits(of plant: PlantState, since time: Instant) -> [FormerLimits] {
        var former = plant
        return changes.reversed().prefix { time < $0.at }.map { change in
            former.merge(change.edits.map { Fact($0.key, $0.old, after: former.facts[$0.key]) })
            return FormerLimits(former.limitIndex, until: change.at)
        }.reversed()
    }
}
