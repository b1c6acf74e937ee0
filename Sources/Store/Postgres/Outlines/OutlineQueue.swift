import SQL
import Telemetry

/// The series with so many readings not yet outlined, or packed, that their first chart or log would be slow.
struct OutlineQueue {
    /// The number of new readings after which a series is due.
    private let every: Int64
    /// Readings stored since the series was last outlined.
    private var counts: [Int64: Int64] = [:]
    private var waiting: [Int64] = []
    private var lateAt: [Int64: Moment] = [:]
    private var isAtWork = false

    init(every: Int64 = PostgresLimits.outlinedEvery) { self.every = every }

    /// - Parameter late: The series that received old readings. They are deferred, because the next commit would
    ///   probably invalidate their new outlines.
    mutating func note(_ stored: [Int64: Int64], late: Set<Int64>, now: Moment) {
        // Bounds memory, at the cost of slower first charts.
        if counts.count > SQLLimits.seriesCacheCountMax { forget() }
        for (series, count) in stored {
            let sum = counts[series, default: 0] + count
            counts[series] = sum
            let isDue = sum >= every && sum - count < every
            if isDue { waiting.append(series) }
        }
        for series in late where (counts[series] ?? 0) >= every { lateAt[series] = now }
    }

    private mutating func forget() {
        counts = [:]
        waiting = []
        lateAt = [:]
    }

    /// - Returns: true if the caller must start a worker: series are queued and none is running.
    mutating func beginRound() -> Bool {
        guard !isAtWork, !waiting.isEmpty else { return false }
        isAtWork = true
        return true
    }

    enum Next: Hashable {
        case series(Int64)
        /// All queued series have just received old readings.
        case later
    }

    /// The next series that has received no old readings for a while, or very many. Nil ends the round.
    mutating func next(now: Moment) -> Next? {
        guard !waiting.isEmpty else {
            isAtWork = false
            return nil
        }
        guard let place = waiting.firstIndex(where: { isQuiet($0, now: now) }) else { return .later }
        let series = waiting.remove(at: place)
        counts[series] = 0
        lateAt[series] = nil
        return .series(series)
    }

    func hasDue(now: Moment) -> Bool { waiting.contains { isQuiet($0, now: now) } }

    private func isQuiet(_ series: Int64, now: Moment) -> Bool {
        guard counts[series] ?? 0 < PostgresLimits.outlinedAtLatest else { return true }
        return lateAt[series].map { now >= $0.advanced(byMicroseconds: PostgresLimits.outlinedWhenQuiet) } ?? true
    }

    /// Requeues a series whose time slice ended before it was done.
    mutating func putBack(_ series: Int64) {
        if counts[series] ?? 0 < every { waiting.append(series) }
        counts[series, default: 0] += PostgresLimits.outlinedAtLatest
    }
}
