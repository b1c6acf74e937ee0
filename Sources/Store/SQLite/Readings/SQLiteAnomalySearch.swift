import Blocks
import Ports
import SQL
import Telemetry

/// Anomalous readings, newest first, each with the next normal reading of its series.
final class SQLiteAnomalySearch {
    private let query: AnomalyQuery
    private let tables: ReadingTables
    private let limit: Int
    private var found: [StoredReading] = []
    /// Once `found` has been full, older anomalies are of no use.
    private var floor: Int64
    /// Nil for a series that the query leaves out, or that is deleted and not swept yet.
    private var names: [Int64: Series?] = [:]
    private let among: SQLiteSelection

    private var connection: SQLiteConnection { tables.connection }

    init(_ query: AnomalyQuery, _ tables: ReadingTables) {
        (self.query, self.tables, floor) = (query, tables, query.from.microseconds)
        limit = min(query.limit, SQLLimits.answerRowsMax)
        among = SQLiteSelection(query.among, from: 4)
    }

    func run() throws(StoreError) -> [AnomalyRow] {
        guard limit > 0, let times = ClosedRange(from: query.from, to: query.to) else { return [] }
        let naming = try namingStatement()
        if let device = query.device {
            // A device has few series, and other devices may have many anomalies.
            let sql = "SELECT series.id FROM devices JOIN series ON series.device = devices.id WHERE devices.name = $1"
            for id in try connection.select(sql, [.text(device.text)], { $0.int64(0) }) {
                guard try name(of: id, naming) != nil else { continue }
                for part in try tables.parts(of: id, times) { add(try tables.anomalies(at: part).of(id)) }
                try search(.blocks, "blocks_by_series_anomaly", "last_series = \(id)", naming)
                try searchRows("anomalies_by_series", "series = \(id)", naming)
            }
        } else {
            for table in BlockTable.allCases.reversed() {
                try search(table, "\(table.rawValue)_by_anomaly", "1", naming)
            }
            try searchRows("anomalies_by_time", "(time >= \(query.lateFrom.microseconds) OR NOT late)", naming)
        }
        keepNewest()
        return try rows()
    }

    private func search(
        _ table: BlockTable, _ index: String, _ condition: String, _ naming: PreparedStatement
    ) throws(StoreError) {
        let select = try connection.prepare(
            """
            SELECT \(BlockPlace.columns), last_anomaly FROM \(table.rawValue) INDEXED BY \(index)
            WHERE \(condition) AND last_anomaly >= ?1 AND first_anomaly < ?2 ORDER BY last_anomaly DESC
            """)
        try select.bind(floor, 1)
        try select.bind(query.to.microseconds, 2)
        while try select.step(), select.int64(8) >= floor {
            let place = BlockPlace(select)
            if table == .blocks, try name(of: place.lastSeries, naming) == nil { continue }
            let anomalies = try tables.anomalies(at: place)
            for segment in anomalies.segments where try name(of: anomalies[segment.lowerBound].series, naming) != nil {
                add(anomalies[segment])
            }
        }
    }

    private func searchRows(_ index: String, _ condition: String, _ naming: PreparedStatement) throws(StoreError) {
        let select = try connection.prepare(
            """
            SELECT \(ReadingTables.rowColumns) FROM readings INDEXED BY \(index)
            WHERE result = 1 AND \(condition) AND time >= ?1 AND time < ?2 ORDER BY time DESC
            """)
        try select.bind(floor, 1)
        try select.bind(query.to.microseconds, 2)
        while try select.step(), select.int64(1) >= floor {
            if try name(of: select.int64(0), naming) != nil { add([ReadingTables.reading(select)]) }
        }
    }

    private func add(_ anomalies: ArraySlice<StoredReading>) {
        let lateFrom = query.device == nil ? query.lateFrom.microseconds : .min
        found += anomalies.lazy.filter { [floor, end = query.to.microseconds] in
            $0.time >= floor && $0.time < end && ($0.time >= lateFrom || !$0.isLate)
        }
        if found.count >= 2 * limit { keepNewest() }
    }

    private func keepNewest() {
        found.sort { ($0.time, $1.series, $0.value) > ($1.time, $0.series, $1.value) }
        guard found.count >= limit else { return }
        found.removeLast(found.count - limit)
        floor = found[limit - 1].time
    }

    private func namingStatement() throws(StoreError) -> PreparedStatement {
        let select = try connection.prepare(
            """
            SELECT devices.name, series.metric FROM series CROSS JOIN devices ON devices.id = series.device
            WHERE series.id = ?1 AND (?2 OR series.metric = ?3)\(among.condition)
            """)
        try select.bind(query.metric == nil ? 1 : 0 as Int64, 2)
        try select.bind(query.metric?.text ?? "", 3)
        try among.bind(to: select)
        return select
    }

    private func name(of id: Int64, _ naming: PreparedStatement) throws(StoreError) -> Series? {
        if let known = names[id] { return known }
        defer { naming.reset() }
        try naming.bind(id, 1)
        let series = try naming.step() ? naming.series(0, 1) : nil
        names[id] = .some(series)
        return series
    }

    /// Goes through the anomalies in the store's order, so that those of one episode share one search for its end.
    private func rows() throws(StoreError) -> [AnomalyRow] {
        var normalAfter = [Instant?](repeating: nil, count: found.count)
        var last: (series: Int64, normal: Instant?)?
        for index in found.indices.sorted(by: { found[$0].precedes(found[$1]) }) {
            let one = found[index]
            if last?.series != one.series || last?.normal?.microseconds ?? .max <= one.time {
                last = (one.series, try tables.first(of: one.series, after: one.time) { $0.result == .normal })
            }
            normalAfter[index] = last?.normal
        }
        var models: [Int64: ModelID] = [:]
        for id in Set(found.map(\.model)) {
            let sql = "SELECT name, version FROM model_ids WHERE id = $1"
            models[id] = try connection.selectOften(sql, [.int64(id)]) { $0.model(0, 1) }.first
        }
        return zip(found, normalAfter).compactMap { one, normal in
            guard case let series?? = names[one.series] else { return nil }
            return AnomalyRow(
                series: series, time: one.point.time, value: one.value, score: one.score,
                model: models[one.model] ?? .none, normalAfter: normal, reason: one.reason)
        }
    }
}
