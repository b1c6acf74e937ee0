import Ports
import Telemetry

extension ReadingStore {
    /// Maximum number of silences whose metrics one call looks up. The rest are returned without them.
    private static var typedMax: Int { 200 }

    /// Adds all of a device's metrics to its silence, whose stored row names only the first.
    func typed(
        _ episodes: [AnomalyEpisode], where isWanted: (AnomalyEpisode) -> Bool = { _ in true }
    ) async -> [AnomalyEpisode] {
        var typed = episodes
        for index in typed.indices.filter({ typed[$0].metrics == nil && isWanted(typed[$0]) }).prefix(Self.typedMax) {
            do { typed[index].types = try await device(typed[index].series.device)?.metrics ?? [] } catch { break }
        }
        return typed
    }
}
