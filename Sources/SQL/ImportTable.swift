package import Ports
import Telemetry

/// The table `imports`, with a row for each part of an import.
///
/// The table `unnoted_series` holds the id of the last series that is older than `imports`.
package enum ImportTable {
    /// The marks of all rows, at eight bytes each.
    package static let marksMax = 10_000_000

    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let bytes = dialect == .sqlite ? "BLOB" : "bytea"
        let script = """
            CREATE TABLE imports (
                part text PRIMARY KEY,
                start \(dialect.timeType) NOT NULL,
                finish \(dialect.timeType) NOT NULL,
                deed bigint NOT NULL,
                closed bigint NOT NULL,
                marks bigint NOT NULL,
                series \(bytes),
                found \(bytes)
            );
            CREATE INDEX imports_with_marks ON imports (deed) WHERE marks > 0;
            CREATE TABLE unnoted_series (last_id bigint PRIMARY KEY);
            INSERT INTO unnoted_series SELECT id FROM series ORDER BY id DESC LIMIT 1;
            """
        return ("imports", "found", script)
    }

    /// - Returns: nil for a store that is no database.
    package static func notes(in store: any ReadingStore, marksMax: Int = marksMax) -> (any ImportNotes)? {
        func rows(_ store: some SQLStore) -> any ImportNotes { ImportRows(store: store, marksMax: marksMax) }
        guard let store = store as? any SQLStore else { return nil }
        return rows(store)
    }

    /// Writes the row and its deed. A later version of the row stays.
    static func write(_ row: ImportRow, marksMax: Int = marksMax, _ connection: some SQLConnection) throws {
        _ = try DeedTable.insert(.note(row), isFinished: true, connection)
        try connection.run(
            """
            INSERT INTO imports (part, start, finish, deed, closed, marks, series, found)
            VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT (part)
            DO UPDATE SET deed = $4, closed = $5, marks = $6, series = $7, found = $8 WHERE imports.deed < $4
            """,
            [
                .text(row.part), .time(row.span.lowerBound), .time(row.span.upperBound), .int64(row.id),
                .int64(row.series.isEmpty ? 1 : 0), .int64(Int64(row.found.count)), .hashes(row.series),
                .hashes(row.found),
            ])
        if row.series.isEmpty { try ImportClaims.release(row, connection) }
        guard !row.found.isEmpty else { return }
        try connection.run(
            """
            UPDATE imports SET closed = 1, marks = 0, found = NULL WHERE part IN (SELECT part FROM (
                SELECT part, sum(marks) OVER (ORDER BY part = $2 DESC, deed DESC, part) AS total FROM imports WHERE marks > 0
            ) AS newest WHERE total > $1)
            """, [.int64(Int64(marksMax)), .text(row.part)])
    }
}

extension SQLValue {
    static func hashes(_ hashes: Set<UInt64>) -> SQLValue {
        var writer = ByteWriter()
        for hash in hashes { writer.write(hash) }
        return .bytes(writer.bytes)
    }
}

private struct ImportRows<Database: SQLStore>: ImportNotes {
    let store: Database
    let marksMax: Int

    func put(_ row: ImportRow) async throws(StoreError) -> ImportRow {
        try await store.write("noting an import") { connection in
            var row = row
            if case .open(let before)? = try Self.note(of: row.part, connection) { row.found.formIntersection(before) }
            // The node that wrote the last version may have a clock that is ahead.
            let last = try connection.int64("SELECT deed FROM imports WHERE part = $1", [.text(row.part)])
            row.id = max(row.id, (last ?? 0) &+ 1)
            try ImportTable.write(row, marksMax: marksMax, connection)
            return row
        }
    }

    func claim(
        _ marks: [Series: Set<UInt64>], for row: ImportRow, erased: @escaping @Sendable (ReadingChoice) -> Set<UInt64>
    ) async throws(StoreError) -> Set<UInt64> {
        guard marks.values.contains(where: { !$0.isEmpty }) else { return [] }
        return try await store.write("claiming an import's readings") {
            try ImportClaims.claim(marks, for: row, erased: erased, $0)
        }
    }

    func note(of part: String, span: ClosedRange<Instant>, series: [Series: UInt64]) async throws(StoreError)
        -> ImportNote
    {
        try await store.read("reading the note of an import", on: .search) { connection in
            if let note = try Self.note(of: part, connection) { return note }
            let lists = try connection.select(
                "SELECT DISTINCT series FROM imports WHERE finish >= $1 AND start <= $2",
                [.time(span.lowerBound), .time(span.upperBound)]
            ) { $0.hashes(0) }
            let noted = Set(lists.joined())
            var firstHeard: [Series: Instant] = [:]
            for (one, hash) in series where !noted.contains(hash) {
                firstHeard[one] = try connection.select(
                    """
                    SELECT first_seen FROM devices JOIN series ON series.device = devices.id
                    WHERE name = $1 AND metric = $2 AND series.id <= (SELECT min(last_id) FROM unnoted_series)
                    """, [.text(one.device.text), .text(one.metric.text)]
                ) { $0.time(0) }.first
            }
            return .unknown(firstHeard: firstHeard)
        }
    }

    func rows(finding marks: Set<UInt64>, within span: ClosedRange<Instant>) async throws(StoreError) -> [ImportRow] {
        try await store.read("reading the notes of other imports", on: .search) { connection in
            try connection.select(
                """
                SELECT found, series, deed, part, start, finish FROM imports
                WHERE marks > 0 AND closed = 0 AND finish >= $1 AND start <= $2 ORDER BY deed
                """, [.time(span.lowerBound), .time(span.upperBound)]
            ) { stored -> ImportRow? in
                let (found, start) = (stored.hashes(0), stored.time(4))
                guard found.contains(where: marks.contains) else { return nil }
                var row = ImportRow(id: stored.int64(2), part: stored.text(3), span: start...max(start, stored.time(5)))
                (row.series, row.found) = (Set(stored.hashes(1)), Set(found))
                return row
            }.compactMap(\.self)
        }
    }

    private static func note(of part: String, _ connection: Database.Connection) throws -> ImportNote? {
        try connection.select("SELECT found, closed FROM imports WHERE part = $1", [.text(part)]) {
            $0.bool(1) ? ImportNote.closed : .open(found: Set($0.hashes(0)))
        }.first
    }
}

extension SQLRow {
    func hashes(_ column: Int32) -> [UInt64] {
        (isNull(column) ? [] : bytes(column)).withUnsafeBytes { bytes in
            (0..<bytes.count / 8).map {
                UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self))
            }
        }
    }
}
