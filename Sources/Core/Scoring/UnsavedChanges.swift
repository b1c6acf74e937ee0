/// What has changed in a series' state since it was last saved, and whether saving it can wait.
///
/// Saving a state costs as much as storing ten readings. A series that reports several times between two flushes
/// replaces its saved state at once, so it may skip a few flushes (docs/develop/decisions/0047).
struct UnsavedChanges: Hashable, Sendable {
    /// Whether anything changed that the next reading does not repair, such as an alarm or a new series.
    private var hasNews = false
    /// The readings since the last flush, up to `busyReadingsMin`.
    private var readingsCount: UInt8 = 0
    private var skipsCount: UInt8 = 0

    private static let busyReadingsMin: UInt8 = 2
    static let skipsMax: UInt8 = 4

    var isEmpty: Bool { !hasNews && readingsCount == 0 && skipsCount == 0 }

    mutating func noteNews() { hasNews = true }

    mutating func noteReading() { readingsCount = min(readingsCount + 1, Self.busyReadingsMin) }

    /// Lets a flush pass, if saving can wait.
    /// - Returns: false if the state must be saved now.
    mutating func skip() -> Bool {
        guard !hasNews, readingsCount >= Self.busyReadingsMin, skipsCount < Self.skipsMax else { return false }
        (readingsCount, skipsCount) = (0, skipsCount + 1)
        return true
    }
}
