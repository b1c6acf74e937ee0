import Harness

extension PostgresServer {
    private static let compressionRacesMax = 200

    /// Compresses chunks of `readings` immediately. Starling does not enable compression before TimescaleDB 2.16, so
    /// there this first enables it as an older Starling version did.
    /// - Parameter chunks: a FROM clause with a column `c`.
    /// - Returns: the number of chunks.
    @discardableResult
    func compress(_ chunks: String = "show_chunks('readings') AS c", in database: String) throws -> String {
        let isOn = try run(
            "SELECT compression_enabled FROM timescaledb_information.hypertables WHERE hypertable_name = 'readings'",
            in: database)
        if isOn == "f" {
            try run(
                """
                ALTER TABLE readings SET (timescaledb.compress, timescaledb.compress_segmentby = 'series',
                    timescaledb.compress_orderby = 'time, value')
                """, in: database)
        }
        let sql = "SELECT count(compress_chunk(c, if_not_compressed => true)) FROM \(chunks)"
        // The policy's own job may finish a chunk while this statement waits for it.
        for _ in 0..<Self.compressionRacesMax {
            do { return try run(sql, in: database) } catch  where "\(error)".contains("is already compressed") {}
        }
        return try run(sql, in: database)
    }

    /// Whether Starling compresses old readings, which it does from TimescaleDB 2.16 on.
    func compressesReadings(_ database: String) throws -> Bool {
        let version = try run("SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'", in: database)
        let numbers = version.split(separator: ".").compactMap { Int($0) }
        return !numbers.lexicographicallyPrecedes([2, 16])
    }
}
