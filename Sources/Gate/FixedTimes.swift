package import Formats
package import Telemetry

/// Finds the series whose values change while the time beside them stays, so that it cannot be the time of measuring.
package struct FixedTimes: Sendable {
    private struct Last {
        let time: Instant
        let since: Instant
        var value: Double
        var isFixed = false
    }

    /// Maximum number of series in each of the two generations.
    private static let seriesMax = 100_000
    /// A clock that counts whole seconds gives one time to values that arrive within so many microseconds.
    private static let tickMax: Int64 = 2_000_000

    private var recent: [Series: Last] = [:]
    private var older: [Series: Last] = [:]

    package init() {}

    /// - Parameter wasFixed: Whether any node has found this time of the series fixed.
    package mutating func take(_ reading: Reading, receivedAt: Instant, wasFixed: Bool) -> TimeStanding {
        let known = (recent[reading.series] ?? older[reading.series]).flatMap { $0.time == reading.time ? $0 : nil }
        var last = known ?? Last(time: reading.time, since: receivedAt, value: reading.value)
        let stays = receivedAt.microseconds(since: last.since) > Self.tickMax
        if wasFixed || (stays && last.value != reading.value) { last.isFixed = true }
        last.value = reading.value
        if recent.count >= Self.seriesMax { older = exchange(&recent, with: [:]) }
        recent[reading.series] = last
        if last.isFixed { return .fixed }
        return stays && receivedAt.microseconds(since: reading.time) > ReadingBatch.historyAge ? .repeated : .believable
    }
}
