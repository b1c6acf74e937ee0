import Blocks
import Ports
import SQL

/// For each series, a time that none of its stored readings is after. A later reading cannot be a duplicate.
///
/// A writer learns these times from its own searches, and keeps them right by reading the runs of other nodes' commits.
struct NewestTimes {
    /// By the series' number; `.max` where unknown.
    private var times: [Int64] = []
    /// The last commit that `times` covers.
    var commit: Int64 = -1

    subscript(series: Int64) -> Int64 {
        get { series >= 0 && series < times.count ? times[Int(series)] : .max }
        set {
            guard (0..<SQLiteLimits.newestTimesMax).contains(series) else { return }
            if series >= times.count { times += repeatElement(.max, count: Int(series) + 1 - times.count) }
            times[Int(series)] = newValue
        }
    }

    /// Covers the commits up to `newest`. If one is not there as a whole run, all times become unknown.
    mutating func catchUp(with newest: Int64, _ tables: ReadingTables) throws(StoreError) {
        defer { commit = newest }
        guard commit != newest, !times.isEmpty else { return }
        let missed = try tables.runs().filter { $0.commit ?? .min > commit && $0.target == nil }
        guard missed.count == newest &- commit else { return times.removeAll(keepingCapacity: true) }
        for run in missed {
            for part in try tables.places(BlockTable.parts.places(where: "run = $1"), [.int64(run.id)]) {
                for reading in try tables.readings(at: part) ?? [] where reading.time > self[reading.series] {
                    self[reading.series] = reading.time
                }
            }
        }
    }
}

extension ReadingTables {
    /// Finds the readings that the store has already, and notes the others in `newest`.
    /// - Parameters:
    ///   - readings: In order, without duplicates among themselves.
    ///   - withRows: Whether to search the table `readings` too.
    /// - Returns: Their indices, in order.
    func duplicates(among readings: [StoredReading], newest: inout NewestTimes, withRows: Bool) throws(StoreError)
        -> [Int]
    {
        var found: [Int] = []
        for segment in readings[...].segments {
            let (series, last) = (readings[segment.lowerBound].series, readings[segment.upperBound - 1].time)
            let known = newest[series]
            guard readings[segment.lowerBound].time <= known else {
                newest[series] = last
                continue
            }
            var suspects = readings[segment].within(Int64.min...known)
            var isNewest = last > known
            while !suspects.isEmpty, !(try search(&suspects, withRows: withRows, &found)) {}
            isNewest = isNewest || !suspects.isEmpty
            if isNewest { newest[series] = last }
        }
        return found
    }

    /// Compares suspects with the stored readings from the first one's time on, and drops those that it has passed. It stops
    /// where a stretch of stored readings holds no suspect, so that the next search can skip to the next one.
    /// - Returns: Whether it came to the end of the series. The suspects that remain are then after all stored readings.
    private func search(
        _ suspects: inout ArraySlice<StoredReading>, withRows: Bool, _ found: inout [Int]
    ) throws(StoreError) -> Bool {
        guard let first = suspects.first else { return true }
        var (isAtEnd, next) = (true, suspects.startIndex)
        try scan(first.series, first.time...Int64.max, withRows: withRows) { [suspects] stored in
            let before = next
            var index = stored.startIndex
            while index < stored.endIndex, next < suspects.endIndex {
                if stored[index].precedes(suspects[next]) {
                    index += 1
                } else {
                    if !suspects[next].precedes(stored[index]) { found.append(next) }
                    next += 1
                }
            }
            isAtEnd = next < suspects.endIndex && (next > before || suspects[next].time == first.time)
            return isAtEnd
        }
        suspects = suspects[next...]
        return isAtEnd
    }
}
