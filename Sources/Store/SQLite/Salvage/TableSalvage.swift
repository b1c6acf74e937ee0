import CDatabases
import Ports
import SQL
import Telemetry

/// Copies the readable rows of one table of a damaged file.
///
/// A scan ends at the first bad page. With a number as its key, the copy then searches for the next key that SQLite can
/// reach. With a text as its key, it reads from the other end.
final class TableSalvage {
    /// The keys between which rows may be missing. Nil stands for the table's start or end.
    struct Gap {
        let after: Int64?
        let before: Int64?
    }

    /// Whether the rows are stored series by series, and then by time.
    let isBySeries: Bool
    private let source: SQLiteConnection
    private let table: String
    private let columns: [String]
    private let key: String
    private let hasNumberKey: Bool
    private let insert: PreparedStatement

    /// The places within a gap that are tried for rows between two bad pages.
    private static let probesPerGap: Int64 = 64

    /// - Returns: nil if the source lacks the table, as the store of 0.1 or 0.2 may.
    init?(_ table: String, from source: SQLiteConnection, to target: SQLiteConnection) throws(StoreError) {
        let info = "SELECT name FROM pragma_table_info('\(table)')"
        let theirs = try source.select(info, []) { $0.text(0) }
        columns = try target.select(info, []) { $0.text(0) }.filter(theirs.contains)
        guard !columns.isEmpty else { return nil }
        let keys = try target.select(info + " WHERE pk > 0 ORDER BY pk", []) { $0.text(0) }
        let hasRowID = (try? target.prepare("SELECT rowid FROM \(table)")) != nil
        isBySeries = !hasRowID && keys.first == "series" && keys.count > 1
        hasNumberKey = hasRowID || isBySeries
        key = hasRowID ? "rowid" : keys[isBySeries ? 1 : 0]
        (self.source, self.table) = (source, table)
        let places = columns.map { _ in "?" }.joined(separator: ", ")
        insert = try target.prepare(
            "INSERT OR REPLACE INTO \(table) (\(columns.joined(separator: ", "))) VALUES (\(places))")
    }

    /// - Parameter series: required if `isBySeries`.
    func copy(series: Int64? = nil) throws(StoreError) -> [Gap] {
        guard hasNumberKey else {
            guard try !scan("ORDER BY \(key)").isWhole else { return [] }
            _ = try scan("ORDER BY \(key) DESC")
            return [Gap(after: nil, before: nil)]
        }
        let chosen = "WHERE " + (series.map { "series = \($0) AND " } ?? "") + key
        var (gaps, from): ([Gap], Int64?) = ([], 0)
        while let start = from {
            let (last, isWhole) = try scan("\(chosen) >= \(start) ORDER BY \(key)")
            guard !isWhole else { break }
            from = nextKey(after: max(last ?? start, start), chosen)
            gaps.append(Gap(after: last ?? (gaps.isEmpty ? nil : start), before: from))
        }
        return gaps
    }

    /// - Returns: the last key that was copied, and whether the scan came to its end.
    private func scan(_ rest: String) throws(StoreError) -> (last: Int64?, isWhole: Bool) {
        let select = try source.prepare(
            "SELECT \(columns.joined(separator: ", ")), \(key) FROM \(table) NOT INDEXED \(rest)")
        var last: Int64?
        while let hasRow = try? select.step() {
            guard hasRow else { return (last, true) }
            for index in 0..<Int32(columns.count) {
                sqlite3_bind_value(insert.pointer, index + 1, sqlite3_column_value(select.pointer, index))
            }
            do throws(StoreError) { try insert.run() } catch {
                // A row that breaks a constraint is garbage from a bad page.
                guard error.code == .refused else { throw error }
                break
            }
            last = select.int64(Int32(columns.count))
        }
        return (last, false)
    }

    /// The first key after the bad place that follows `key`; nil if no row follows.
    private func nextKey(after known: Int64, _ chosen: String) -> Int64? {
        func probe(_ at: Int64) -> [Int64]? {
            let sql = "SELECT \(key) FROM \(table) NOT INDEXED \(chosen) >= $1 ORDER BY \(key) LIMIT 1"
            return try? source.select(sql, [.int64(at)]) { $0.int64(0) }
        }
        var (bad, step) = (known, Int64(1))
        while step < 1 << 62, known < 1 << 62, probe(known + step) == nil { (bad, step) = (known + step, step * 2) }
        guard step < 1 << 62, known < 1 << 62 else { return nil }
        var good = known + step
        while true {
            while good - bad > 1 {
                let middle = bad + (good - bad) / 2
                if probe(middle) == nil { bad = middle } else { good = middle }
            }
            let stride = (good - known) / Self.probesPerGap
            let places = stride > 0 ? (1..<Self.probesPerGap).map { known + $0 * stride } : []
            guard let island = places.first(where: { probe($0) != nil }) else { break }
            (bad, good) = (island - stride, island)
        }
        return probe(good)?.first.map { max($0, good) }
    }
}
