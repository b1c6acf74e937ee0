import Blocks
import CDatabases
import Harness
import Telemetry

/// Reads or locks a node's SQLite file from outside the node, without the code of the store.
final class Database {
    private var connection: OpaquePointer?

    init(_ path: String) throws {
        guard sqlite3_open_v2(path, &connection, SQLITE_OPEN_READWRITE, nil) == SQLITE_OK else {
            throw HarnessError("cannot open \(path): \(String(cString: sqlite3_errmsg(connection)))")
        }
        sqlite3_busy_timeout(connection, 10_000)
    }

    deinit {
        sqlite3_close(connection)
    }

    func execute(_ sql: String) throws {
        guard sqlite3_exec(connection, sql, nil, nil, nil) == SQLITE_OK else { throw failure(sql) }
    }

    private func failure(_ sql: String) -> HarnessError {
        HarnessError("\(sql): \(String(cString: sqlite3_errmsg(connection)))")
    }

    private func rows(_ sql: String, _ body: (OpaquePointer?) -> Void) throws {
        var statement: OpaquePointer?
        guard sqlite3_prepare_v2(connection, sql, -1, &statement, nil) == SQLITE_OK else { throw failure(sql) }
        defer { sqlite3_finalize(statement) }
        while true {
            switch sqlite3_step(statement) {
            case SQLITE_ROW: body(statement)
            case SQLITE_DONE: return
            default: throw failure(sql)
            }
        }
    }

    func int(_ sql: String) throws -> Int {
        var value = 0
        try rows(sql) { value = Int(sqlite3_column_int64($0, 0)) }
        return value
    }

    /// Every reading in rows, blocks and runs, with the names of its series.
    func readings() throws -> [(device: String, metric: String, stored: StoredReading)] {
        try execute("SAVEPOINT look")
        defer { try? execute("RELEASE look") }
        var all: [StoredReading] = []
        try rows("SELECT series, time, value, score, result FROM readings") { row in
            all.append(
                StoredReading(
                    series: sqlite3_column_int64(row, 0), time: sqlite3_column_int64(row, 1),
                    value: sqlite3_column_double(row, 2), score: sqlite3_column_double(row, 3),
                    result: ScoreResult(rawValue: UInt8(sqlite3_column_int(row, 4))) ?? .unscored))
        }
        var blocks: [(data: [UInt8], merged: Int64)] = []
        try rows(
            "SELECT data, 0 FROM blocks UNION ALL SELECT data, merged_through FROM run_parts JOIN runs ON runs.id = run"
        ) { row in
            let data = UnsafeRawBufferPointer(
                start: sqlite3_column_blob(row, 0), count: Int(sqlite3_column_bytes(row, 0)))
            blocks.append((Array(data), sqlite3_column_int64(row, 1)))
        }
        let codec = BlockCodec()
        for block in blocks { all += try codec.readings(of: block.data).filter { $0.series > block.merged } }
        var names: [Int64: (String, String)] = [:]
        try rows("SELECT series.id, name, metric FROM series JOIN devices ON devices.id = series.device") {
            names[sqlite3_column_int64($0, 0)] = (Self.text($0, 1), Self.text($0, 2))
        }
        return all.compactMap { stored in names[stored.series].map { ($0, $1, stored) } }
    }

    /// A checksum of all stored readings. One that is stored twice counts twice.
    func keys() throws -> KeySum {
        var sum = KeySum()
        for (device, metric, stored) in try readings() {
            sum.add(device: device, metric: metric, time: stored.time, value: stored.value)
        }
        return sum
    }

    /// Every reading's score and result, keyed by device and time.
    func verdicts() throws -> [String: String] {
        var verdicts: [String: String] = [:]
        for (device, _, stored) in try readings() {
            verdicts["\(device) \(stored.time)"] = "\(stored.score) \(stored.result.rawValue)"
        }
        return verdicts
    }

    private static func text(_ row: OpaquePointer?, _ column: Int32) -> String {
        guard let bytes = sqlite3_column_text(row, column) else { return "" }
        return String(
            decoding: UnsafeBufferPointer(start: bytes, count: Int(sqlite3_column_bytes(row, column))), as: UTF8.self)
    }
}
