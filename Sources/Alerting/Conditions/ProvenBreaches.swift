import Ports
import Telemetry

/// Counts the breaches of one line from the owner's proven records, in whatever order those come.
struct ProvenBreaches: Hashable, Sendable {
    private static let countMax = 1_000

    /// By each proven end: from the start of its breach to the last reading that is known to be part of it.
    private var all: [Instant: ClosedRange<Instant>] = [:]

    mutating func note(_ fault: AnomalyEpisode) {
        guard let end = fault.provenEnd, all.count < Self.countMax else { return }
        let since = min(fault.limitSince ?? fault.start, fault.start)
        all[end] = min(all[end]?.lowerBound ?? since, since)...max(all[end]?.upperBound ?? since, fault.start)
    }

    /// How often the alarm has occurred. Its own count stands as the least, unless the records reach from its start to its end.
    /// - Parameter formerEnd: That of the row before. The list adds the rows' counts, so a breach in both counts only there.
    func times(of entry: AlertEntry, from start: Instant, after formerEnd: Instant?) -> Int {
        let episode = entry.episode
        guard all.count < Self.countMax, let through = episode.end ?? episode.limitSince else {
            return entry.alert.times
        }
        let own = all.filter { start < $0.key && $0.key <= through }.sorted { $0.key < $1.key }
        // An end is outdated if another lies between it and its readings.
        let ended = own.count - zip(own, own.dropFirst()).count { $0.key > $1.value.upperBound }
        let count = ended + (entry.isOver && own.last?.key == through ? 0 : 1)
        let isWhole =
            own.first?.value.lowerBound ?? episode.limitSince ?? through <= start
            && (entry.isOver ? entry.isProven : entry.alert.corrections > 0) && !entry.hasReturnedLive
        let isShared = formerEnd.map { all[$0] == nil && own.first?.value.contains($0) == true } == true
        return isWhole ? max(1, count - (isShared ? 1 : 0)) : max(count, entry.alert.times)
    }
}
