/// Numbers series from 0, in the order in which they are added. The caller keeps their values in an array.
///
/// A `Dictionary` leaves up to five eighths of its places empty, which is much memory if the values are large.
@usableFromInline package struct SeriesNumbers: Sendable {
    @usableFromInline package private(set) var series: [Series] = []
    @usableFromInline var places = OpenTable()

    package init() {}

    package var count: Int { series.count }

    package func number(of one: Series) -> Int? {
        series.withUnsafeBufferPointer { all in places.find(one.key.hash) { all[$0] == one } }
    }

    /// The same for many series, whose waits for memory then overlap.
    package func numbers(of many: [Series]) -> [Int?] {
        many.indices.map { index in
            let left = many.count - index
            if left > 2 * Prefetch.lead { prefetchNumber(of: many[index + 2 * Prefetch.lead].key) }
            if left > Prefetch.lead, let likely = likelyNumber(of: many[index + Prefetch.lead].key) {
                prefetchSeries(likely)
            }
            return number(of: many[index])
        }
    }

    /// Compares no names, and so is only good for a `Prefetch`.
    @inlinable package func likelyNumber(of key: SeriesKey) -> Int? { places.find(key.hash) { _ in true } }

    @inlinable package func prefetchNumber(of key: SeriesKey) { places.prefetch(key.hash) }

    @inlinable package func prefetchSeries(_ number: Int) {
        series.prefetchHead()
        series.prefetch(number)
    }

    /// Adds a series that has no number. It gets the next one.
    package mutating func append(_ one: Series) {
        series.appendSparingly(one)
        places.insert(series.count - 1, hash: one.key.hash)
    }
}

extension Array {
    /// Appends to an array that is kept for long. If it is full, it grows by a quarter instead of doubling.
    @inlinable package mutating func appendSparingly(_ element: consuming Element) {
        if count == capacity { reserveCapacity(count + count / 4 + 1) }
        append(element)
    }
}
