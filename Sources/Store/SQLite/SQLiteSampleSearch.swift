import Ports
import Telemetry

/// Fetches the readings of a seeded random sample of a metric's series.
struct SQLiteSampleSearch: Sendable {
    let query: SampleQuery

    func run(_ connection: SQLiteConnection) throws(StoreError) -> [SampledSeries] {
        let select = try connection.prepare(
            """
            SELECT time, value FROM (
                SELECT time, value FROM readings WHERE series = ?1 ORDER BY time DESC, value DESC LIMIT ?2)
            ORDER BY time, value
            """)
        var samples: [SampledSeries] = []
        for (id, series) in try drawn(connection) {
            try select.bind(id, 1)
            try select.bind(Int64(query.readings), 2)
            var sample = SampledSeries(series)
            while try select.step() {
                sample.append(select.double(1), at: Instant(microseconds: select.int64(0)))
            }
            select.reset()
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
