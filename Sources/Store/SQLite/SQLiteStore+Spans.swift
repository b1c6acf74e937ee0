package import Ports
import Telemetry

extension SQLiteStore {
    package func deletePart(of choice: ReadingChoice) async throws(StoreError) -> DeletedPart? {
        guard let part = try await SpanDeletion(choice, in: self) else { return nil }
        let count = try await write("deleting readings") { connection in
            let id = try SeriesLookUp.id(of: part.series, connection)
            func delete(from table: String) throws(StoreError) -> Int {
                guard let keys = part.keys else {
                    return try connection.run("DELETE FROM \(table) \(SpanDeletion.rows)", part.values(id))
                }
                let sql = "DELETE FROM \(table) WHERE series = $1 AND time = $2 AND value = $3"
                var count = 0
                for key in keys { count += try connection.run(sql, [.int64(id), .time(key.time), .double(key.value)]) }
                return count
            }
            let count = try delete(from: "readings")
            _ = try delete(from: "shadow_scores")
            try connection.run("DELETE FROM outline_points \(SpanDeletion.rows)", part.stretches(id))
            try connection.run(
                "UPDATE outlined SET through = $2 WHERE series = $1 AND through > $2",
                Array(part.stretches(id).prefix(2)))
            try connection.run(
                "UPDATE series SET readings = readings - $2 WHERE id = $1", [.int64(id), .int64(Int64(count))])
            return count
        }
        return DeletedPart(count: count, end: part.span.upperBound)
    }
}
