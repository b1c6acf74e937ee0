import SQL
import Telemetry

/// Caches one connection's recently used IDs. IDs are never reused, so an entry is valid until its device is deleted.
/// All series are evicted when the store's deletion counter changes.
final class NameCache {
    struct IDs {
        let series: Int64
        let device: Int64
    }

    private var series: [Series: IDs] = [:]
    private var models: [ModelID: Int32] = [:]
    private var deletions: Int64 = -1

    func align(deletions: Int64) {
        if deletions != self.deletions { series.removeAll(keepingCapacity: true) }
        self.deletions = deletions
    }

    subscript(one: Series) -> IDs? { series[one] }
    subscript(model: ModelID) -> Int32? { models[model] }

    func insert(_ ids: IDs, for one: Series) {
        // Bounds memory. A fleet larger than the cache causes extra lookups.
        if series.count >= SQLLimits.seriesCacheCountMax { series.removeAll(keepingCapacity: true) }
        series[one] = ids
    }

    func insert(_ number: Int32, for model: ModelID) {
        if models.count >= PostgresLimits.modelCacheCountMax { models.removeAll() }
        models[model] = number
    }

    /// Clears the cache after a rollback, which may have undone cached inserts.
    func forget() {
        series.removeAll()
        models.removeAll()
        deletions = -1
    }
}
