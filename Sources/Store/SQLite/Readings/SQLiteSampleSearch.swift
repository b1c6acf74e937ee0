import Blocks
import Ports
import SQL
import Telemetry

/// Fetches the readings of a seeded random sample of a metric's series.
struct SQLiteSampleSearch: Sendable {
    let query: SampleQuery

    func run(_ tables: ReadingTables) throws(StoreError) -> [SampledSeries] {
        var samples: [SampledSeries] = []
        for (id, series) in try drawn(tables.connection) {
            var sample = SampledSeries(series)
            for reading in try tables.newest(max(0, query.readings), of: id) {
                sample.append(reading.value, at: Instant(microseconds: reading.time))
            }
            if !sample.values.isEmpty { samples.append(sample) }
        }
        return samples
    }

    /// Picks series by a multiplicative hash of ID plus seed (Knuth, "The Art of Computer Programming", 6.4).
    private func drawn(_ connection: SQLiteConnection) throws(StoreError) -> [(Int64, Series)] {
        let select = try connection.prepare(
            """
            SELECT series.id, devices.name, series.metric FROM series JOIN devices ON devices.id = series.device
            WHERE \(FamilySQL.contains("?1"))
            ORDER BY (((series.id + ?2) & 0x7FFFFFFF) * 2654435761) % 4294967296, series.id LIMIT ?3
            """)
        try select.bind(query.metric.text, 1)
        try select.bind(Int64(query.seed), 2)
        try select.bind(Int64(query.series), 3)
        var found: [(Int64, Series)] = []
        while try select.step() {
            let series = Series(device: DeviceID(unchecked: select.text(1)), metric: Metric(unchecked: select.text(2)))
            found.append((select.int64(0), series))
        }
        return found
    }
}
