import Blocks
import Ports
import SQL
import Telemetry

/// Reads one series in order, from all places that hold its readings.
extension ReadingTables {
    /// - Parameters:
    ///   - withRows: Whether to read the table `readings` too.
    ///   - whole: Is offered each block that lies within `times` and among no other readings. If it returns true, the
    ///     block is not unpacked.
    ///   - take: Receives the next readings, and returns whether it wants more.
    func scan(
        _ series: Int64, _ times: ClosedRange<Int64>, withRows: Bool = true,
        whole: ((BlockPlace, BlockCodec.Sections) throws(FormatError) -> Bool)? = nil,
        take: (ArraySlice<StoredReading>) -> Bool
    ) throws(StoreError) {
        var parts = try parts(of: series, times).sorted { $0.firstTime > $1.firstTime }
        var blocks = blockPages(of: series, times)
        var rows = withRows ? rowPages(of: series, times) : nil
        var pending: ArraySlice<StoredReading> = []
        while true {
            let (block, row) = (try blocks.first(), try rows?.first())
            let looseFrom = [parts.last?.firstTime, row?.time].compactMap(\.self).min()
            let next = [block?.firstTime, looseFrom].compactMap(\.self).min()
            let ready = next.map { next in pending.firstIndex(past: { $0.time < next }) } ?? pending.endIndex
            if ready > pending.startIndex, !take(pending[..<ready]) { return }
            pending = pending[ready...]
            guard let next else { return }
            var more: ArraySlice<StoredReading>
            if let block, block.firstTime == next {
                blocks.dropFirst()
                let isAlone = block.lastTime < min(looseFrom ?? .max, pending.first?.time ?? .max)
                if let whole, isAlone, block.lies(within: times),
                    try open(block, { sections throws(FormatError) in try whole(block, sections) }) ?? true
                {
                    continue
                }
                more = try readings(at: block) ?? []
            } else if let part = parts.last, part.firstTime == next {
                more = try readings(at: parts.removeLast())?.of(series) ?? []
            } else {
                more = rows?.takePage() ?? []
            }
            more = more.within(times)
            if !more.isEmpty { pending = pending.isEmpty ? more : pending.merged(with: more)[...] }
        }
    }

    /// The first reading of a series after a time that `matches`.
    func first(of series: Int64, after time: Int64, matches: (StoredReading) -> Bool) throws(StoreError) -> Instant? {
        guard time < .max else { return nil }
        var found: StoredReading?
        try scan(series, (time + 1)...Int64.max) { readings in
            found = readings.first(where: matches)
            return found == nil
        }
        return found.map { Instant(microseconds: $0.time) }
    }

    /// The newest readings of a series, oldest first.
    func newest(_ count: Int, of series: Int64) throws(StoreError) -> [StoredReading] {
        let values: [SQLValue] = [.int64(series), .int64(Int64(count))]
        var from = try connection.int64(
            "SELECT time FROM readings WHERE series = $1 ORDER BY time DESC LIMIT 1 OFFSET $2", values)
        var missing = count
        let newestFirst = "run = 0 AND last_series = $1 ORDER BY last_time DESC, last_value DESC LIMIT $2"
        for block in try places(BlockTable.blocks.places(where: newestFirst), values) where missing > 0 {
            missing -= block.count
            if missing <= 0 { from = max(from ?? .min, block.firstTime) }
        }
        var all: [StoredReading] = []
        try scan(series, (from ?? .min)...Int64.max) { readings in
            all += readings
            return true
        }
        return Array(all.suffix(count))
    }

    /// The blocks of a series that overlap a span of time, in order.
    func blockPages(of series: Int64, _ times: ClosedRange<Int64>) -> Pages<BlockPlace> {
        Pages { last, count throws(StoreError) in
            let values: [SQLValue] = [
                .int64(series), .int64(last?.lastTime ?? times.lowerBound), .double(last?.lastValue ?? -.infinity),
                .int64(Int64(count)),
            ]
            return try self.places(Self.nextBlocks, values).filter { $0.firstTime <= times.upperBound }
        }
    }

    private func rowPages(of series: Int64, _ times: ClosedRange<Int64>) -> Pages<StoredReading> {
        Pages { last, count throws(StoreError) in
            let values: [SQLValue] = [
                .int64(series), .int64(last?.time ?? times.lowerBound), .double(last?.value ?? -.infinity),
                .int64(times.upperBound), .int64(Int64(count)),
            ]
            return try self.connection.selectOften(Self.nextRows, values, Self.reading)
        }
    }

    private static let nextBlocks = BlockTable.blocks.places(
        where: """
            run = 0 AND last_series = $1 AND (last_time, last_value) > ($2, $3) ORDER BY last_time, last_value LIMIT $4
            """)
    private static let nextRows = """
        SELECT \(rowColumns) FROM readings WHERE series = $1 AND (time, value) > ($2, $3) AND time <= $4
        ORDER BY time, value LIMIT $5
        """
}

/// The rows of a query, fetched as they are needed. Pages begin small, because many callers want only the first row.
struct Pages<Row> {
    private let fetch: (_ after: Row?, _ count: Int) throws(StoreError) -> [Row]
    private var page: ArraySlice<Row> = []
    private var last: Row?
    /// The size of the next page; nil after the last.
    private var count: Int? = SQLiteLimits.pageRowsMin

    init(_ fetch: @escaping (_ after: Row?, _ count: Int) throws(StoreError) -> [Row]) { self.fetch = fetch }

    mutating func first() throws(StoreError) -> Row? {
        if page.isEmpty, let asked = count {
            page = try fetch(last, asked)[...]
            (last, count) = (page.last, page.count < asked ? nil : min(4 * asked, SQLiteLimits.pageRowsMax))
        }
        return page.first
    }

    mutating func dropFirst() { page = page.dropFirst() }

    mutating func takePage() -> ArraySlice<Row> { exchange(&page, with: []) }
}
