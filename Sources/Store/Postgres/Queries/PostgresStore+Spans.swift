package import Ports
import SQL
import Telemetry

extension PostgresStore {
    package func deletePart(of choice: ReadingChoice) async throws(StoreError) -> DeletedPart? {
        guard let found = try await SpanDeletion(choice, in: self) else { return nil }
        let chunks = chunks
        return try await write("deleting readings") { link in
            guard try DeedTable.isUnfinished(choice.erasure, link) else { return nil }
            var part = found
            let start = part.span.lowerBound
            let end = try chunks.map(link).end(ofChunks: PostgresLimits.sweptChunksMax, from: start)
            part.span = start..<min(end, part.span.upperBound)
            let id = try SeriesLookUp.id(of: part.series, link)
            if chunks.server.limitsUnpacking { try link.script(chunks.server.settings) }
            var count = 0
            for table in try part.tables(of: id, chunks.server, link) {
                count += try part.delete(from: table, id, link)
            }
            _ = try part.delete(from: "shadow_scores", id, link)
            if choice.includesLatest { try link.run("DELETE FROM saved_rows \(SpanDeletion.rows)", part.values(id)) }
            _ = try link.pipeline([Outline.turn])
            try link.run(
                "DELETE FROM outlines WHERE series = $1 AND stretch >= $2 AND stretch < $3", part.stretches(id))
            try link.run(
                "DELETE FROM packed_days WHERE series = $1 AND day >= $2 AND day < $3",
                [.int64(id), .time(PackedDay.start(holding: start)), .time(part.span.upperBound)])
            _ = try link.pipeline(ReadingCounts.statements([id: -Int64(count)]))
            return DeletedPart(count: count, end: part.span.upperBound)
        }
    }
}

extension SpanDeletion {
    /// The span's chunks if the server can delete in them, because a statement on the hypertable locks all chunks.
    fileprivate func tables(of id: Int64, _ server: TimescaleServer, _ link: Link) throws(Failure) -> [String] {
        guard server.deletesInChunks else { return ["readings"] }
        let sql = """
            SELECT place::regclass::text FROM (SELECT tableoid AS place FROM readings \(Self.rows)) AS part
            GROUP BY place ORDER BY place
            """
        return try link.select(sql, values(id)) { $0.text(0) }
    }

    fileprivate func delete(from table: String, _ id: Int64, _ link: Link) throws(Failure) -> Int {
        guard let keys else { return try link.run("DELETE FROM \(table) \(Self.rows)", values(id)) }
        let gone = try link.query(
            """
            WITH gone AS (
                DELETE FROM \(table) \(Self.rows) AND (time, value) IN (SELECT * FROM unnest($4, $5)) RETURNING 1)
            SELECT count(*) FROM gone
            """,
            [
                .int64(id), .time(span.lowerBound), .time(span.upperBound), .times(keys.map(\.time)),
                .doubles(keys.map(\.value)),
            ])
        return Int(gone.int64(0, 0))
    }
}
