import Plant
import Ports
import Telemetry

/// The tables `plant_changes` and `plant_edits`.
struct ChangeRows<Connection: SQLConnection> {
    let connection: Connection

    private var listedIDs: String { "SELECT CAST(c0 AS bigint) FROM (\(connection.dialect.rows("$1", 1))) AS given" }

    func add(_ change: PlantChange, sequence: Int64) throws {
        try connection.run(
            "INSERT INTO plant_changes VALUES ($1, $2, $3, $4, $5, $6, $7, $8)",
            [
                .int64(change.id), .time(change.at), .text(change.by), .time(change.since), .text(change.reason),
                .int64(change.undoes), .int64(Int64(change.edits.count)), .int64(sequence),
            ])
        for part in SQLValue.parts(of: change.edits.map { $0.key.texts + [$0.old.text, $0.new.text] }) {
            try connection.run(
                """
                INSERT INTO plant_edits SELECT given.*, $2 FROM (\(connection.dialect.rows("$1", 6))) AS given WHERE true
                ON CONFLICT DO NOTHING
                """, [part, .int64(change.id)])
        }
    }

    func lacking(_ changes: [PlantChange]) throws -> [PlantChange] {
        let sql = "SELECT id FROM plant_changes WHERE id IN (\(listedIDs))"
        let known = Set(try connection.select(sql, [.rows(changes.map { ["\($0.id)"] })]) { $0.int64(0) })
        return changes.filter { !known.contains($0.id) }
    }

    /// No more than a node keeps.
    func recent(after sequence: Int64) throws -> [PlantChange] {
        var room = Int64(PlantCopy.editsMax)
        let found: [PlantChange] = try connection.select(
            "SELECT * FROM plant_changes WHERE sequence > $1 ORDER BY sequence DESC LIMIT $2",
            [.int64(sequence), .limit(PlantCopy.changesMax)]
        ) { row in
            guard (0...room).contains(row.int64(6)) else { return nil }
            room -= row.int64(6)
            return Self.change(row)
        }
        return try withEdits(found)
    }

    func read(_ query: ChangeQuery) throws -> [PlantChange] {
        var values: [SQLValue] = [.int64(query.ids.lowerBound), .int64(query.ids.upperBound), .limit(query.limit)]
        let chosen = query.subjects.map { "id IN (SELECT change FROM plant_edits WHERE \(among($0, &values)))" }
        let sql = "SELECT * FROM plant_changes WHERE \(chosen ?? "id >= $1 AND id <= $2") ORDER BY id DESC LIMIT $3"
        let found = try connection.select(sql, values) {
            (change: Self.change($0), isLong: $0.int64(6) > query.namesMax)
        }
        guard let oldest = found.last?.change else { return [] }
        if let subjects = query.subjects {
            values = [.int64(oldest.id), .int64(query.ids.upperBound)]
            let edits = "SELECT * FROM plant_edits WHERE \(among(subjects, &values))"
            return try fill(found.map(\.change), from: edits, values)
        }
        let long = try found.filter(\.isLong).flatMap { try withEdits($0.change, namesMax: query.namesMax) }
        return try (long + withEdits(found.filter { !$0.isLong }.map(\.change))).sorted { $0.id > $1.id }
    }

    private func withEdits(_ changes: [PlantChange]) throws -> [PlantChange] {
        let sql = "SELECT * FROM plant_edits WHERE change IN (\(listedIDs))"
        return changes.isEmpty ? [] : try fill(changes, from: sql, [.rows(changes.map { ["\($0.id)"] })])
    }

    /// The column `edits` cannot give the count, because a deleted device takes its edits along.
    private func withEdits(_ change: PlantChange, namesMax: Int) throws -> [PlantChange] {
        func edits(_ relation: String) -> String {
            "FROM plant_edits WHERE change = $1 AND kind \(relation) '\(NameEntry.kind)'"
        }
        var change = change
        let count = try connection.select("SELECT count(*) \(edits("="))", [.int64(change.id)]) { $0.int64(0) }.first
        change.unreadCount = max(0, Int(count ?? 0) - namesMax)
        // Unlike `<>`, two ranges skip the names in the index.
        let sql = """
            SELECT * \(edits("<")) UNION ALL SELECT * \(edits(">"))
            UNION ALL SELECT * FROM (SELECT * \(edits("=")) ORDER BY \(PlantSchema.key) LIMIT $2) AS first_names
            """
        return try fill([change], from: sql, [.int64(change.id), .limit(namesMax)])
    }

    private func fill(_ changes: [PlantChange], from sql: String, _ values: [SQLValue]) throws -> [PlantChange] {
        let rows = try connection.select("\(sql) ORDER BY \(PlantSchema.key)", values) { row in
            let (old, new) = (FactValue(unchecked: row.text(4)), FactValue(unchecked: row.text(5)))
            return (id: row.int64(6), edit: PlantChange.Edit(row.factKey, from: old, to: new))
        }
        let edits = Dictionary(grouping: rows, by: \.id)
        return changes.map { change in
            var change = change
            change.edits = edits[change.id]?.map(\.edit) ?? []
            return change
        }
    }

    /// The first two values are the range of the changes.
    private func among(_ subjects: [String], _ values: inout [SQLValue]) -> String {
        "change >= $1 AND change <= $2 AND subject IN (\(connection.dialect.rows(values.add(.rows(subjects.map { [$0] })), 1)))"
    }

    private static func change(_ row: some SQLRow) -> PlantChange {
        var change = PlantChange(row.int64(0), at: row.time(1), by: row.text(2))
        (change.since, change.reason, change.undoes) = (row.time(3), row.text(4), row.int64IfAny(5))
        return change
    }
}
