import Ports
import Telemetry

/// Resolves names to IDs from the cache, from the tables or by inserting, in a transaction that blocks deletions.
///
/// Every node inserts in name order, first devices, then series, then models. Concurrent inserts of the same names
/// therefore wait for each other without deadlock.
struct NameDirectory {
    let link: Link

    /// The ids of series, which are added if they are new; so are their devices.
    /// - Parameter wanted: names that can be stored.
    func ids(of wanted: Set<Series>) throws(Failure) -> [Series: Int64] {
        let sorted = wanted.sorted()
        var found = try known(sorted)
        let fresh = sorted.indices.filter { found[$0] == nil }
        if !fresh.isEmpty {
            let names = fresh.map { sorted[$0] }
            try add(names)
            for (index, ids) in zip(fresh, try known(names)) { found[index] = ids }
        }
        var ids = [Series: Int64](minimumCapacity: sorted.count)
        for (series, one) in zip(sorted, found) {
            guard let one else {
                throw .store(StoreError(.unusable, "a series that was just added is not there: restore a backup"))
            }
            ids[series] = one.series
        }
        return ids
    }

    /// The ids of each series; nil for one that the store does not have.
    func known(_ series: [Series]) throws(Failure) -> [NameCache.IDs?] {
        var found = series.map { link.names[$0] }
        let missing = found.indices.filter { found[$0] == nil }
        guard !missing.isEmpty else { return found }
        let rows = try link.query(Self.lookUp, Self.names(missing.map { series[$0] }))
        for row in rows.indices {
            let place = Int(rows.int64(row, 0)) &- 1
            guard missing.indices.contains(place) else { continue }
            let ids = NameCache.IDs(series: rows.int64(row, 1), device: rows.int64(row, 2))
            found[missing[place]] = ids
            link.names.insert(ids, for: series[missing[place]])
        }
        return found
    }

    private func add(_ series: [Series]) throws(Failure) {
        let devices = Set(series.map(\.device)).sorted()
        _ = try link.pipeline([
            .init(
                """
                INSERT INTO devices (name, slot, first_seen, last_heard)
                SELECT name, slot, now(), now() FROM unnest($1, $2) AS fresh (name, slot)
                ON CONFLICT (name) DO NOTHING
                """,
                [
                    .texts(devices.map(\.text)), .int32s(devices.map { Int32(Slot(of: $0).number) }),
                ]),
            .init(
                """
                INSERT INTO series (device, metric)
                SELECT devices.id, fresh.metric
                FROM unnest($1, $2) WITH ORDINALITY AS fresh (device, metric, number)
                JOIN devices ON devices.name = fresh.device
                ORDER BY fresh.number
                ON CONFLICT (device, metric) DO NOTHING
                """, Self.names(series)),
        ])
    }

    /// The numeric IDs by which rows refer to models.
    func numbers(of models: Set<ModelID>) throws(Failure) -> [ModelID: Int32] {
        var numbers: [ModelID: Int32] = [:]
        for model in models.sorted() {
            if let number = link.names[model] {
                numbers[model] = number
                continue
            }
            let names: [Parameter] = [.text(model.name), .int64(Int64(model.version))]
            let select = Link.Statement("SELECT id FROM model_ids WHERE name = $1 AND version = $2", names)
            var rows = try link.query(select.sql, names)
            if rows.count == 0 {
                try link.query("INSERT INTO model_ids (name, version) VALUES ($1, $2) ON CONFLICT DO NOTHING", names)
                rows = try link.query(select.sql, names)
            }
            guard rows.count > 0 else {
                throw .store(StoreError(.unusable, "a model that was just added is not there: restore a backup"))
            }
            numbers[model] = rows.int32(0, 0)
            link.names.insert(rows.int32(0, 0), for: model)
        }
        return numbers
    }

    static func names(_ series: [Series]) -> [Parameter] {
        [.texts(series.map(\.device.text)), .texts(series.map(\.metric.text))]
    }

    /// Selects the one-based input index, the series ID and the device ID.
    static let lookUp = """
        SELECT wanted.number, series.id, devices.id
        FROM unnest($1, $2) WITH ORDINALITY AS wanted (device, metric, number)
        JOIN devices ON devices.name = wanted.device
        JOIN series ON series.device = devices.id AND series.metric = wanted.metric
        """
}
