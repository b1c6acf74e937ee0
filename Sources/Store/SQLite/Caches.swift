import SQL
import Telemetry

/// Caches recently used series IDs. IDs are never reused, so an entry is valid until its series is deleted. The writer
/// clears the cache when the database's deletion counter changes.
struct SeriesCache {
    private var numbers = SeriesNumbers()
    private var ids: [Int64] = []
    private var deletions: Int64 = -1

    /// Clears the caches if any process has deleted a device since the last transaction.
    mutating func align(deletions: Int64) {
        if deletions != self.deletions { removeAll() }
        self.deletions = deletions
    }

    subscript(series: Series) -> Int64? { numbers.number(of: series).map { ids[$0] } }

    /// The same for a batch, which takes a fraction of the time.
    func ids(of series: [Series]) -> [Int64?] {
        let found = numbers.numbers(of: series)
        return found.map { $0.map { ids[$0] } }
    }

    /// Adds a series that is not in the cache.
    mutating func insert(_ id: Int64, for series: Series) {
        // Bounds memory. A fleet larger than the cache causes extra lookups.
        if ids.count >= SQLLimits.seriesCacheCountMax { (numbers, ids) = (SeriesNumbers(), []) }
        numbers.append(series)
        ids.appendSparingly(id)
    }

    mutating func removeAll() { self = SeriesCache() }
}

/// Caches the numeric IDs of models. There are few: one per metric and version.
struct ModelIDCache {
    private static let countMax = 10_000
    private var numbers: [ModelID: Int64] = [:]

    subscript(model: ModelID) -> Int64? { numbers[model] }

    mutating func insert(_ number: Int64, for model: ModelID) {
        if numbers.count >= Self.countMax { numbers.removeAll() }
        numbers[model] = number
    }

    mutating func removeAll() {
        numbers.removeAll()
    }
}
