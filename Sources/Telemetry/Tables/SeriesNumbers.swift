/// Numbers series from 0, in the order in which they are added. The caller keeps their values in an array.
///
/// A `Dictionary` leaves up to five eighths of its places empty, which is much memory if the values are large.
package struct SeriesNumbers: Sendable {
    package private(set) var series: [Series] = []
    private var places = OpenTable()

    package init() {}

    package var count: Int { series.count }

    package func number(of one: Series) -> Int? {
        series.withUnsafeBufferPointer { all in places.find(one.key.hash) { all[$0] == one } }
    }

    /// Adds a series that has no number. It gets the next one.
    package mutating func append(_ one: Series) {
        series.appendSparingly(one)
        places.insert(series.count - 1, hash: one.key.hash) { series[$0].key.hash }
    }
}

extension Array {
    /// Appends to an array that is kept for long. If it is full, it grows by a quarter instead of doubling.
    @inlinable package mutating func appendSparingly(_ element: consuming Element) {
        if count == capacity { reserveCapacity(count + count / 4 + 1) }
        append(element)
    }
}
