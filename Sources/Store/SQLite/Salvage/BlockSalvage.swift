import Blocks
import Ports
import SQL
import Telemetry

/// Copies the readable blocks and runs of a damaged file, as blocks.
///
/// A table and its index each list all blocks. One that the table cannot deliver is searched on the file's pages, and its
/// entry in the index says what is missing otherwise.
struct BlockSalvage {
    /// The blocks and parts that could not be read.
    private(set) var lost: [BlockPlace] = []
    /// Whether a table and its index are both damaged, so that `lost` may be incomplete.
    private(set) var isUnsure = false
    private let source: SQLiteConnection
    private let target: ReadingTables
    /// The series that exist. The others are deleted and not swept yet.
    private let series: Set<Int64>
    private let mergedThrough: [Int64: Int64]

    init(from source: SQLiteConnection, path: String, to target: ReadingTables, series: Set<Int64>) throws(StoreError) {
        (self.source, self.target, self.series) = (source, target, series)
        let runs = try? source.select("SELECT id, merged_through FROM runs", []) { ($0.int64(0), $0.int64(1)) }
        mergedThrough = Dictionary(runs ?? [], uniquingKeysWith: max)
        var missing: [Int64: [BlockPlace]] = [:]
        for table in BlockTable.allCases {
            for place in places(in: table) where !(try copy(place, data: data(at: place, in: table))) {
                missing[place.id, default: []].append(place)
            }
        }
        if !missing.isEmpty {
            let pageBytes = Int(try source.int64("PRAGMA page_size") ?? 4_096)
            let found = LooseBlocks(path, pageBytes: pageBytes)
            try found?.scan(for: Set(missing.keys)) { id, data throws(StoreError) in
                for (index, place) in missing[id, default: []].enumerated() where try copy(place, data: data) {
                    missing[id]?.remove(at: index)
                    break
                }
            }
        }
        let aside = try? source.select("SELECT \(BlockPlace.columns) FROM damaged_blocks", [], BlockPlace.init)
        lost = missing.values.joined() + (aside ?? [])
    }

    /// The blocks that the index or the table lists, in order.
    private mutating func places(in table: BlockTable) -> [BlockPlace] {
        var places: [Int64: BlockPlace] = [:]
        func collect(_ sql: String) -> Bool {
            guard let select = try? source.prepare(sql) else { return false }
            while let hasRow = try? select.step() {
                guard hasRow else { return true }
                places[select.int64(0)] = BlockPlace(select)
            }
            return false
        }
        let rows = "SELECT \(BlockPlace.columns) FROM \(table.rawValue) NOT INDEXED ORDER BY id"
        let index = table.places(where: "run >= 0 ORDER BY run")
        if ![index, rows, index + " DESC", rows + " DESC"].contains(where: collect) { isUnsure = true }
        return places.values.sorted { ($0.lastSeries, $0.lastTime) < ($1.lastSeries, $1.lastTime) }
    }

    private func data(at place: BlockPlace, in table: BlockTable) -> [UInt8] {
        let sql = "SELECT data FROM \(table.rawValue) WHERE id = $1"
        return (try? source.selectOften(sql, [.int64(place.id)]) { $0.bytes(0) }.first) ?? []
    }

    /// - Returns: Whether `data` is the block of this place. Free pages may hold an earlier one with the same id.
    private func copy(_ place: BlockPlace, data: [UInt8]) throws(StoreError) -> Bool {
        guard let all = try? source.codec.readings(of: data), all.count == place.count,
            all.last?.series == place.lastSeries, all.map(\.time).max() == place.lastTime
        else { return false }
        for segment in all[...].segments {
            let id = all[segment.lowerBound].series
            if series.contains(id), id > mergedThrough[place.run] ?? 0 { try target.settle(all[segment]) }
        }
        return true
    }
}
