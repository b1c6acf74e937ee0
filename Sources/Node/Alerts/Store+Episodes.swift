import Core
import Ports
import Telemetry

extension FaultStore where Self: ReadingStore & SilenceStore {
    /// The stored episodes of one kind, and the faults of that kind.
    /// - Returns: `cutAt` is set if the query's limit may have truncated the result: to the earliest start in it.
    func episodes(
        of kind: AnomalyEpisode.Kind, _ query: AnomalyQuery, at now: Instant, _ names: NameCatalogue
    ) async throws(StoreError) -> (episodes: [AnomalyEpisode], cutAt: Instant?) {
        let episodes: [AnomalyEpisode]
        let isCut: Bool
        if kind == .silence {
            episodes = try await silences(query).map { AnomalyEpisode($0, at: now, names) }
            isCut = episodes.count >= query.limit
        } else {
            let rows = try await anomalies(query)
            (episodes, isCut) = (AnomalyEpisode.episodes(of: rows), rows.count >= query.limit)
        }
        return (
            episodes + (try await faults(query)).filter { $0.kind == kind }, isCut ? episodes.map(\.start).min() : nil
        )
    }
}
