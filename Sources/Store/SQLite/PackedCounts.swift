import Ports

/// The number of readings that each series received in one transaction, encoded as LEB128 pairs of an ascending ID
/// delta and a count.
///
/// A transaction writes this one row instead of updating a thousand counters, which would cost half as much as its
/// inserts. `Writer` folds the rows into `series.readings` once enough have accumulated.
struct PackedCounts {
    private(set) var series: [(id: Int64, readings: Int64)] = []

    var isEmpty: Bool { series.isEmpty }

    /// - Precondition: ids come in ascending order, as the sorted rows do.
    mutating func append(_ readings: Int64, to id: Int64) {
        precondition(series.last.map { $0.id <= id } ?? true, "series \(id) after \(series.last?.id ?? 0)")
        if series.last?.id == id {
            series[series.count - 1].readings += readings
        } else {
            series.append((id, readings))
        }
    }

    var bytes: [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(series.count * 3)
        var last: Int64 = 0
        for one in series {
            Self.append(UInt64(bitPattern: one.id &- last), to: &bytes)
            Self.append(UInt64(bitPattern: one.readings), to: &bytes)
            last = one.id
        }
        return bytes
    }

    /// Decodes `bytes` and adds the counts to `sums`, stopping at malformed data.
    /// - Parameter wanted: The ids to add, ascending; nil for all.
    static func add(_ bytes: [UInt8], of wanted: [Int64]? = nil, to sums: inout [Int64: Int64]) {
        var (position, next) = (bytes.startIndex, 0)
        var id: Int64 = 0
        while let step = number(bytes, &position), let readings = number(bytes, &position) {
            id &+= Int64(bitPattern: step)
            if let wanted {
                while next < wanted.count, wanted[next] < id { next += 1 }
                guard next < wanted.count else { return }
                guard wanted[next] == id else { continue }
            }
            sums[id, default: 0] &+= Int64(bitPattern: readings)
        }
    }

    private static func append(_ number: UInt64, to bytes: inout [UInt8]) {
        var rest = number
        while rest >= 0x80 {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(truncatingIfNeeded: rest))
    }

    private static func number(_ bytes: [UInt8], _ position: inout Int) -> UInt64? {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while position < bytes.endIndex, shift < 64 {
            let byte = bytes[position]
            position += 1
            value |= UInt64(byte & 0x7F) << shift
            if byte & 0x80 == 0 { return value }
            shift += 7
        }
        return nil
    }
}

/// The table of counts that are not in `series.readings` yet.
enum PendingCounts {
    /// The sums by series.
    /// - Parameter wanted: The ids of those series, ascending; nil for all.
    static func sums(of wanted: [Int64]? = nil, _ connection: SQLiteConnection) throws(StoreError) -> [Int64: Int64] {
        let select = try connection.prepare("SELECT counts FROM reading_counts")
        var sums: [Int64: Int64] = [:]
        while try select.step() { PackedCounts.add(select.bytes(0), of: wanted, to: &sums) }
        return sums
    }

    /// Records a transaction's counts, and folds all pending counts once there are enough.
    static func write(_ counts: PackedCounts, _ connection: SQLiteConnection) throws(StoreError) {
        guard !counts.isEmpty else { return }
        let insert = try connection.statement("INSERT INTO reading_counts (series, counts) VALUES (?, ?)")
        try insert.bind(Int64(counts.series.count), 1)
        try insert.bind(counts.bytes, 2)
        try insert.run()
        let total = try connection.statement(
            "SELECT COUNT(*), SUM(series), (SELECT MAX(id) FROM series) FROM reading_counts")
        _ = try total.step()
        let factor = min(max(1, total.int64(2) / SQLiteLimits.pendingCountsFleet), SQLiteLimits.pendingCountsFactorMax)
        let isMuch =
            total.int64(0) >= factor * SQLiteLimits.pendingCountsMax
            || total.int64(1) >= factor * SQLiteLimits.pendingCountedSeriesMax
        total.reset()
        if isMuch { try settle(connection) }
    }

    /// Folds all pending counts into `series.readings`. Counts of series deleted in the meantime are dropped.
    static func settle(_ connection: SQLiteConnection) throws(StoreError) {
        let sums = try sums(connection).sorted { $0.key < $1.key }
        guard !sums.isEmpty else { return }
        let update = try connection.statement("UPDATE series SET readings = readings + ? WHERE id = ?")
        for (id, readings) in sums {
            try update.bind(readings, 1)
            try update.bind(id, 2)
            try update.run()
        }
        try connection.statement("DELETE FROM reading_counts").run()
    }
}
