import Telemetry

/// Caches recently used series IDs. IDs are never reused, so an entry is valid until its series is deleted. The writer
/// clears the cache when the database's deletion counter changes.
struct SeriesCache {
    private var ids: [Series: Int64] = [:]
    private var deletions: Int64 = -1

    /// Clears the caches if any process has deleted a device since the last transaction.
    mutating func align(deletions: Int64) {
        if deletions != self.deletions { ids.removeAll(keepingCapacity: true) }
        self.deletions = deletions
    }

    subscript(series: Series) -> Int64? { ids[series] }

    mutating func insert(_ id: Int64, for series: Series) {
        // Bounds memory. A fleet larger than the cache causes extra lookups.
        if ids.count >= SQLLimits.seriesCacheCountMax { ids.removeAll(keepingCapacity: true) }
        ids[series] = id
    }

    mutating func removeAll() {
        ids.removeAll()
        deletions = -1
    }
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
