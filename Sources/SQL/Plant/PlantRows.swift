import Plant
import Ports
import Telemetry

/// The tables `plant_head` and `plant_facts`.
struct PlantRows<Connection: SQLConnection> {
    let connection: Connection
    private(set) var head = PlantHead()

    init(_ connection: Connection) { self.connection = connection }

    /// Keeps other writers of the plant out until the transaction ends. Nodes of 0.3 wait at the two rows that they lock.
    init(locking connection: Connection) throws {
        self.connection = connection
        try connection.run("INSERT INTO plant_head VALUES (1, 0, 0, 0, 0) ON CONFLICT DO NOTHING", [])
        let lock = connection.dialect.forUpdate
        head =
            try connection.select("SELECT clock, digest, sequence FROM plant_head \(lock)", []) { Self.head($0, 0) }
            .first ?? head
        guard connection.dialect.locksRows else { return }
        for table in ["name_stamp", "setup"] { _ = try connection.int64("SELECT revision FROM \(table) \(lock)") }
    }

    func hasReleasedWrites() throws -> Bool { try connection.hasRows(in: "released_writes") }

    /// One statement reads the head and the facts, so that they agree.
    /// - Returns: nil while the writes of an earlier release wait.
    func news(after sequence: Int64) throws -> (PlantHead, PlantParcel)? {
        let settled = "SELECT clock, digest, sequence FROM plant_head WHERE NOT EXISTS (SELECT 1 FROM released_writes)"
        if let head = try connection.poll(settled, [], { Self.head($0, 0) }).first, head.sequence == sequence {
            return (head, PlantParcel([], changes: []))
        }
        guard try !hasReleasedWrites() else { return nil }
        var head = PlantHead()
        let facts: [Fact] = try connection.select(
            """
            SELECT \(PlantSchema.key), value, version, digest, sequence FROM plant_facts WHERE sequence > $1
            UNION ALL SELECT NULL, NULL, NULL, NULL, NULL, clock, digest, sequence FROM plant_head
            """, [.int64(sequence)]
        ) { row in
            guard row.isNull(0) else { return row.fact }
            head = Self.head(row, 5)
            return nil
        }
        let changes = head.sequence > sequence ? try ChangeRows(connection: connection).recent(after: sequence) : []
        return (head, PlantParcel(facts, changes: changes))
    }

    func facts(_ keys: [FactKey]) throws -> FactTable {
        var table = FactTable()
        for part in SQLValue.parts(of: keys.map(\.texts)) {
            let sql = """
                SELECT \(PlantSchema.key), value, version FROM (\(connection.dialect.rows("$1", 4))) AS given
                CROSS JOIN plant_facts WHERE kind = c0 AND subject = c1 AND metric = c2 AND field = c3
                """
            table.merge(try connection.select(sql, [part]) { $0.fact })
        }
        return table
    }

    private var isOfSetup: String {
        "kind IN (\(SetupKind.allCases.map { "'\($0.rawValue)'" }.joined(separator: ", ")))"
    }

    mutating func forgetSetup() throws {
        try connection.run("DELETE FROM plant_facts WHERE \(isOfSetup)", [])
        try recount()
    }

    func factsOfSetup() throws -> [Fact] {
        let sql = "SELECT \(PlantSchema.key), value, version FROM plant_facts WHERE \(isOfSetup) ORDER BY 1, 2"
        return try connection.select(sql, []) { $0.fact }
    }

    /// - Parameter old: What the store has of the parcel's keys.
    mutating func write(_ parcel: PlantParcel, over old: FactTable) throws {
        guard !parcel.isEmpty else { return }
        head.sequence &+= 1
        head.clock = parcel.changes.reduce(head.clock) { max($0, $1.id) }
        let rows = parcel.facts.map { fact in
            let (key, digest) = (fact.key, fact.digest)
            head.digest &+= digest - (old[key]?.digest ?? 0)
            return [
                key.kind, key.subject, key.metric, key.field, fact.value.text, String(fact.version), String(digest),
            ]
        }
        for part in SQLValue.parts(of: rows) {
            // Without a WHERE, SQLite would take the ON for that of a join.
            try connection.run(
                """
                INSERT INTO plant_facts SELECT c0, c1, c2, c3, c4, CAST(c5 AS bigint), CAST(c6 AS bigint), $2
                FROM (\(connection.dialect.rows("$1", 7))) AS given WHERE true
                ON CONFLICT (\(PlantSchema.key)) DO UPDATE SET value = excluded.value, version = excluded.version,
                    digest = excluded.digest, sequence = excluded.sequence
                """, [part, .int64(head.sequence)])
        }
        for change in parcel.changes { try ChangeRows(connection: connection).add(change, sequence: head.sequence) }
        guard parcel.facts.contains(where: { $0.key == .sweep }) else { return try saveHead() }
        try connection.run("DELETE FROM plant_facts WHERE kind = '\(NameEntry.kind)' AND value = ''", [])
        try recount()
    }

    mutating func recount() throws {
        head.digest = try connection.int64("SELECT CAST(sum(digest) AS bigint) FROM plant_facts") ?? 0
        head.sequence = max(head.sequence, try connection.int64("SELECT max(sequence) FROM plant_facts") ?? 0)
        head.clock = max(head.clock, try connection.int64("SELECT max(id) FROM plant_changes") ?? 0)
        try saveHead()
    }

    private func saveHead() throws {
        try connection.run(
            "UPDATE plant_head SET sequence = $1, clock = $2, digest = $3",
            [.int64(head.sequence), .int64(head.clock), .int64(head.digest)])
    }

    private static func head(_ row: some SQLRow, _ first: Int32) -> PlantHead {
        var head = PlantHead()
        (head.clock, head.digest, head.sequence) = (row.int64(first), row.int64(first + 1), row.int64(first + 2))
        return head
    }
}

extension SQLRow {
    /// From the first four columns.
    var factKey: FactKey { FactKey(text(0), text(1), metric: text(2), field: text(3)) }
    fileprivate var fact: Fact { Fact(factKey, FactValue(unchecked: text(4)), version: int64(5)) }
}
