import Ports
import Telemetry

/// The table `import_claims`, with the marks that a part of an import will add to a series (docs/develop/decisions/0062).
package enum ImportClaims {
    /// The time that an import has to store its readings, in microseconds.
    private static let keptFor: Int64 = 6 * 3_600_000_000

    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let script = """
            CREATE TABLE import_claims (
                part text NOT NULL,
                device text NOT NULL,
                metric text NOT NULL,
                start \(dialect.timeType) NOT NULL,
                finish \(dialect.timeType) NOT NULL,
                deed bigint NOT NULL,
                marks \(dialect == .sqlite ? "BLOB" : "bytea"),
                PRIMARY KEY (part, device, metric)
            );
            CREATE INDEX import_claims_by_series ON import_claims (device, metric, finish);
            CREATE INDEX import_claims_by_age ON import_claims (deed);
            """
        return ("import_claims", "marks", script)
    }

    /// See `ImportNotes.claim`.
    static func claim(
        _ marks: [Series: Set<UInt64>], for row: ImportRow, erased: (ReadingChoice) -> Set<UInt64>,
        _ connection: some SQLConnection
    ) throws
        -> Set<UInt64>
    {
        if connection.dialect.locksRows { try connection.run("LOCK TABLE import_claims IN EXCLUSIVE MODE", []) }
        try forgetOld(at: Deed.note(row).time, connection)
        var taken: Set<UInt64> = []
        for (series, wanted) in marks where !wanted.isEmpty {
            let key: [SQLValue] = [
                .text(row.part), .text(series.device.text), .text(series.metric.text), .time(row.span.lowerBound),
                .time(row.span.upperBound),
            ]
            let rivals = try connection.select(
                """
                SELECT marks, deed FROM import_claims
                WHERE part <> $1 AND device = $2 AND metric = $3 AND finish >= $4 AND start <= $5
                """, key
            ) {
                (marks: wanted.intersection($0.hashes(0)), deed: $0.int64(1))
            }
            let shared = try rivals.filter { !$0.marks.isEmpty }.flatMap { rival in
                try deletions(in: series, after: rival.deed, connection).reduce(rival.marks) {
                    $0.subtracting(erased($1))
                }
            }
            taken.formUnion(shared)
            try connection.run(
                """
                INSERT INTO import_claims (part, device, metric, start, finish, deed, marks)
                VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (part, device, metric) DO UPDATE SET deed = $6, marks = $7
                """, key + [.int64(row.id), .hashes(wanted.subtracting(shared))])
        }
        return taken
    }

    private static func deletions(in series: Series, after deed: Deed.ID, _ connection: some SQLConnection) throws
        -> [ReadingChoice]
    {
        try connection.select(
            "SELECT body FROM deeds WHERE id > $1 AND device = $2", [.int64(deed), .text(series.device.text)]
        ) { row -> ReadingChoice? in
            DeedTable.row(row)?.asErasure.map {
                $0.choice ?? ReadingChoice(series, in: .distantPast ..< .distantFuture)
            }
        }.filter { $0.series == series }
    }

    static func release(_ undone: ImportRow, _ connection: some SQLConnection) throws {
        try connection.run(
            "DELETE FROM import_claims WHERE part = $1 AND deed <= $2", [.text(undone.part), .int64(undone.id)])
    }

    static func forgetOld(at time: Instant, _ connection: some SQLConnection) throws {
        let oldest = Deed.id(at: time.advanced(byMicroseconds: -keptFor), salt: 0)
        try connection.run("DELETE FROM import_claims WHERE deed < $1", [.int64(oldest)])
    }
}
