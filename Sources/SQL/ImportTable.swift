package import Ports
import Telemetry

/// The table `imports`, with a row for each part of an import.
package enum ImportTable {
    /// The marks of all rows, at eight bytes each.
    package static let marksMax = 10_000_000

    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let script = """
            CREATE TABLE imports (
                part text PRIMARY KEY,
                start \(dialect.timeType) NOT NULL,
                finish \(dialect.timeType) NOT NULL,
                written \(dialect.timeType) NOT NULL,
                closed bigint NOT NULL,
                marks bigint NOT NULL,
                found \(dialect == .sqlite ? "BLOB" : "bytea")
            );
            CREATE INDEX imports_with_marks ON imports (written) WHERE marks > 0;
            """
        return ("imports", "found", script)
    }

    /// - Returns: nil for a store that is no database.
    package static func notes(in store: any ReadingStore, marksMax: Int = marksMax) -> (any ImportNotes)? {
        func rows(_ store: some SQLStore) -> any ImportNotes { ImportRows(store: store, marksMax: marksMax) }
        guard let store = store as? any SQLStore else { return nil }
        return rows(store)
    }
}

private struct ImportRows<Database: SQLStore>: ImportNotes {
    let store: Database
    let marksMax: Int

    func open(_ part: String, span: ClosedRange<Instant>, found: Set<UInt64>) async throws(StoreError) {
        try await store.write("noting an import") { connection in
            var (found, bytes) = (found, ByteWriter())
            if case .open(let before)? = try Self.note(of: part, connection) { found.formIntersection(before) }
            for mark in found { bytes.write(mark) }
            try connection.run(
                """
                INSERT INTO imports (part, start, finish, marks, found, closed, written)
                VALUES ($1, $2, $3, $4, $5, 0, \(connection.dialect.now)) ON CONFLICT (part)
                DO UPDATE SET marks = excluded.marks, found = excluded.found, closed = 0, written = excluded.written
                """,
                [
                    .text(part), .time(span.lowerBound), .time(span.upperBound), .int64(Int64(found.count)),
                    .bytes(bytes.bytes),
                ])
            guard !found.isEmpty else { return }
            try connection.run(
                """
                UPDATE imports SET closed = 1, marks = 0, found = NULL WHERE part IN (SELECT part FROM (
                    SELECT part, sum(marks) OVER (ORDER BY part = $2 DESC, written DESC, part) AS total FROM imports WHERE marks > 0
                ) AS newest WHERE total > $1)
                """, [.int64(Int64(marksMax)), .text(part)])
        }
    }

    func note(of part: String, span: ClosedRange<Instant>, marks: Set<UInt64>) async throws(StoreError) -> ImportNote {
        try await store.read("reading the note of an import", on: .search) { connection in
            if let note = try Self.note(of: part, connection) { return note }
            let found = try connection.select(
                "SELECT found FROM imports WHERE marks > 0 AND finish >= $1 AND start <= $2",
                [.time(span.lowerBound), .time(span.upperBound)]
            ) { Self.marks(in: $0).filter(marks.contains) }
            return .unknown(found: Set(found.joined()))
        }
    }

    func close(_ part: String) async throws(StoreError) {
        try await store.write("noting an undo") { connection in
            _ = try connection.run("UPDATE imports SET closed = 1 WHERE part = $1", [.text(part)])
        }
    }

    private static func note(of part: String, _ connection: Database.Connection) throws -> ImportNote? {
        try connection.select("SELECT found, closed FROM imports WHERE part = $1", [.text(part)]) {
            $0.bool(1) ? ImportNote.closed : .open(found: Set(marks(in: $0)))
        }.first
    }

    private static func marks(in row: some SQLRow) -> [UInt64] {
        (row.isNull(0) ? [] : row.bytes(0)).withUnsafeBytes { bytes in
            (0..<bytes.count / 8).map {
                UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self))
            }
        }
    }
}
