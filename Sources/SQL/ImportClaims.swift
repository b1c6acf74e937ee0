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

    /// See `ImportNotes.claim`. A later deletion in its span ends a claim, because it may have taken the claimed readings.
    static func claim(_ marks: [Series: Set<UInt64>], for row: ImportRow, _ connection: some SQLConnection) throws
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
                SELECT marks, deed, start, finish FROM import_claims
                WHERE part <> $1 AND device = $2 AND metric = $3 AND finish >= $4 AND start <= $5
                """, key
            ) {
                (
                    marks: $0.hashes(0).filter(wanted.contains), deed: $0.int64(1),
                    span: $0.time(2)...max($0.time(2), $0.time(3))
                )
            }
            let shared = try rivals.filter {
                try !$0.marks.isEmpty && !isErased(series, in: $0.span, after: $0.deed, connection)
            }.flatMap(\.marks)
            taken.formUnion(shared)
            try connection.run(
                """
                INSERT INTO import_claims (part, device, metric, start, finish, deed, marks)
                VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (part, device, metric) DO UPDATE SET deed = $6, marks = $7
                """, key + [.int64(row.id), .hashes(wanted.subtracting(shared))])
        }
        return taken
    }

    private static func isErased(
        _ series: Series, in span: ClosedRange<Instant>, after deed: Deed.ID, _ connection: some SQLConnection
    ) throws -> Bool {
        try connection.select(
            "SELECT body FROM deeds WHERE id > $1 AND device = $2", [.int64(deed), .text(series.device.text)]
        ) { row -> Bool in
            guard let erasure = DeedTable.row(row)?.asErasure else { return false }
            return erasure.choice.map { $0.series == series && $0.range.overlaps(span) } ?? true
        }.contains(true)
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
