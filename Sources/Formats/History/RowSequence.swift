/// Tells one recording whose rows carry changing labels from the recordings of several sensors.
struct RowSequence: Sendable {
    private var last: HistoryReading?
    /// Steps forward in time, less steps back.
    private var direction: Int64 = 0
    private var changesCount: Int64 = 0
    private var directionAtChanges: Int64 = 0

    @inline(__always)
    mutating func see(_ reading: HistoryReading) {
        guard let before = exchange(&last, with: reading) else { return }
        let step = (reading.microseconds - before.microseconds).signum()
        direction += step
        guard reading.series != before.series else { return }
        changesCount += 1
        directionAtChanges += step
    }

    /// Whether the series have values in a common range, and time goes on whenever one follows another.
    func takeTurns(_ extents: [SeriesCatalog.Extent]) -> Bool {
        guard let low = extents.map(\.low).max(), let high = extents.map(\.high).min() else { return false }
        return low <= high && directionAtChanges * direction.signum() == changesCount
    }

    /// Whether each series ends before the next begins, as when a device was renamed.
    static func areSuccessive(_ extents: [SeriesCatalog.Extent]) -> Bool {
        let sorted = extents.sorted { $0.first < $1.first }
        return zip(sorted, sorted.dropFirst()).allSatisfy { $0.last < $1.first }
    }
}
