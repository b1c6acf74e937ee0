import SQL
import Telemetry

/// Caches one connection's recently used IDs. Each transaction that uses them first proves with `stamp` that they still
/// hold: a store that has stepped back gives IDs again, and a pooler hides that from the connection.
final class NameCache {
    struct IDs {
        let series: Int64
        let device: Int64
    }

    private var series: [Series: IDs] = [:]
    private var models: [ModelID: Int32] = [:]
    private var stamp = ""
    private var stepsCount = 0

    /// A text from the table `flock`. It changes with a deletion, another server or run of it, and a restored dump.
    static let stamp = "concat_ws(' ', deletions, extract(epoch FROM pg_postmaster_start_time()), tableoid, xmin)"

    func align(stamp: String) { if exchange(&self.stamp, with: stamp) != stamp { forget() } }

    func align(stepsCount: Int) { if exchange(&self.stepsCount, with: stepsCount) != stepsCount { forget() } }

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

    /// Also call this after a rollback, which may have undone cached inserts.
    func forget() {
        series.removeAll()
        models.removeAll()
    }
}
