package import Ports
package import Telemetry

/// The table `journal`.
package enum JournalTable {
    static let columns = "\(plainColumns), body"
    private static let plainColumns = """
        id, kind, device, metric, place, link, start, finish, readings, low, high, author, written, words, withdrawn_by, withdrawn
        """

    package static func addition(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        let time = dialect.timeType
        let script = """
            CREATE TABLE journal (
                id text PRIMARY KEY,
                kind text NOT NULL,
                device text,
                metric text,
                place text,
                link text,
                start \(time) NOT NULL,
                finish \(time) NOT NULL,
                readings bigint,
                low double precision,
                high double precision,
                author text NOT NULL,
                written \(time) NOT NULL,
                words text NOT NULL,
                withdrawn_by text,
                withdrawn \(time)
            );
            CREATE INDEX journal_by_device ON journal (device, kind, finish);
            CREATE INDEX journal_by_kind ON journal (kind, finish);
            """
        return ("journal", "withdrawn", script)
    }

    package static func bodies(_ dialect: SQLDialect) -> (table: String, column: String, script: String) {
        ("journal", "body", "ALTER TABLE journal ADD COLUMN body \(dialect == .sqlite ? "BLOB" : "bytea");")
    }

    static func insert<Connection: SQLConnection>(_ entry: JournalEntry, _ connection: Connection) throws(Connection
        .Fault)
    {
        let (readings, remark) = (entry.readings, entry.remark)
        try connection.run(
            """
            INSERT INTO journal (\(columns))
            VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17) ON CONFLICT DO NOTHING
            """,
            [
                .text(entry.id), .text(entry.kind.rawValue), .text(entry.device?.text), .text(entry.metric?.text),
                .text(entry.place), .text(entry.link), .time(entry.span.lowerBound), .time(entry.span.upperBound),
                .int64(readings.map { Int64($0.count) }), .double(readings?.low), .double(readings?.high),
                .text(remark.by), .time(remark.at), .text(remark.note), .text(entry.withdrawal?.by),
                .time(entry.withdrawal?.at), .bytes(entry.body),
            ])
    }

    /// - Returns: Whether the table has the entry.
    static func widen<Connection: SQLConnection>(_ entry: JournalEntry, _ connection: Connection) throws(Connection
        .Fault) -> Bool
    {
        try connection.run(
            """
            UPDATE journal SET start = CASE WHEN start < $2 THEN start ELSE $2 END,
                finish = CASE WHEN finish > $3 THEN finish ELSE $3 END, body = $5
            WHERE id = $1 AND kind = $4
            """,
            [
                .text(entry.id), .time(entry.span.lowerBound), .time(entry.span.upperBound), .text(entry.kind.rawValue),
                .bytes(entry.body),
            ]) > 0
    }

    /// Widens the one entry that tells the logs how far the pruner has dropped readings.
    package static func noteDrop<Connection: SQLConnection>(before time: Instant, _ connection: Connection)
        throws(Connection.Fault)
    {
        try connection.run(
            """
            INSERT INTO journal (id, kind, start, finish, author, written, words)
            VALUES ('retention', 'retention', $1, $2, 'Starling', \(connection.dialect.now), '')
            ON CONFLICT (id) DO UPDATE SET finish = excluded.finish, written = excluded.written
            WHERE journal.finish < excluded.finish
            """, [.time(.epoch), .time(time)])
    }

    /// Those that find no room widen one import without devices, so that the logs of their times say that they are cut.
    /// - Returns: false if one has found none.
    @discardableResult
    package static func add<Connection: SQLConnection>(traces: [JournalEntry], _ connection: Connection)
        throws(Connection.Fault) -> Bool
    {
        var (room, isWhole) = (Int64?.none, true)
        for entry in traces where try !widen(entry, connection) {
            if room == nil { room = try Self.room(forTraces: true, connection) }
            if let left = room, left > 0 {
                room = left - 1
                try insert(entry, connection)
                continue
            }
            var overflow = JournalEntry(.import, entry.remark)
            (overflow.id, overflow.span, isWhole) = ("overflow", entry.span, false)
            if try !widen(overflow, connection) { try insert(overflow, connection) }
        }
        return isWhole
    }

    /// The copies of a strike always find room, or a full journal would apply only a part of it.
    /// - Returns: false if the entry has found none.
    fileprivate static func add(_ entry: JournalEntry, _ connection: some SQLConnection) throws -> Bool {
        if JournalEntry.Kind.traces.contains(entry.kind) { return try add(traces: [entry], connection) }
        if entry.kind.widens, try widen(entry, connection) { return true }
        let isCopy = entry.kind == .strike && entry.link != nil
        guard try isCopy || room(forTraces: false, connection) > 0 else { return false }
        try insert(entry, connection)
        return true
    }

    private static func room<Connection: SQLConnection>(forTraces: Bool, _ connection: Connection)
        throws(Connection.Fault) -> Int64
    {
        let count = try connection.int64(
            "SELECT count(*) FROM journal WHERE kind \(forTraces ? "IN" : "NOT IN") (\(list(JournalEntry.Kind.traces)))"
        )
        return Int64(JournalEntry.countMax) - (count ?? 0)
    }

    private static func list(_ kinds: Set<JournalEntry.Kind>) -> String {
        kinds.map { "'\($0.rawValue)'" }.sorted().joined(separator: ", ")
    }

    static func selection(_ query: JournalQuery) -> (text: String, values: [SQLValue]) {
        var values: [SQLValue] = [.time(query.from), .time(query.to), .limit(query.limit), .int64(Int64(query.offset))]
        var filters = values.add(filters: ["device": query.device?.text, "id": query.id, "author": query.author])
        if let metric = query.metric {
            values.append(.text(metric.text))
            filters += " AND (metric = $\(values.count) OR metric IS NULL AND kind = 'strike')"
        }
        let body = query.id == nil ? "CASE WHEN kind <> 'signature' THEN body END" : "body"
        let text = """
            SELECT \(plainColumns), \(body) FROM journal WHERE kind IN (\(list(query.kinds))) AND finish >= $1 AND start < $2\(filters)
            \(query.withWithdrawn ? "" : "AND withdrawn IS NULL") ORDER BY start DESC, written DESC, id LIMIT $3 OFFSET $4
            """
        return (text, values)
    }

    static func row(_ row: some SQLRow) -> JournalEntry? {
        guard let kind = JournalEntry.Kind(rawValue: row.text(1)) else { return nil }
        var entry = JournalEntry(kind, Alarm.Remark(by: row.text(11), at: row.time(12), note: row.text(13)))
        (entry.id, entry.place, entry.link) = (row.text(0), row.textIfAny(4), row.textIfAny(5))
        entry.device = row.textIfAny(2).map(DeviceID.init(unchecked:))
        entry.metric = row.textIfAny(3).map(Metric.init(unchecked:))
        entry.span = row.time(6)..<max(row.time(6), row.time(7))
        if let count = row.int64IfAny(8) {
            var readings = JournalEntry.Readings()
            (readings.count, readings.low, readings.high) = (Int(clamping: count), row.double(9), row.double(10))
            entry.readings = readings
        }
        entry.withdrawal = row.timeIfAny(15).map { Alarm.Remark(by: row.textIfAny(14) ?? "", at: $0, note: "") }
        entry.body = row.isNull(16) ? [] : row.bytes(16)
        return entry
    }
}

extension SQLStore {
    package func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry] {
        try await read("reading the journal") { connection in
            guard !query.kinds.isEmpty else { return [] }
            let (text, values) = JournalTable.selection(query)
            return try connection.select(text, values, JournalTable.row)
        }
    }

    package func add(_ entry: JournalEntry) async throws(StoreError) -> Bool {
        try await write("writing into the journal") { try JournalTable.add(entry, $0) }
    }

    package func withdraw(_ id: String, _ remark: Alarm.Remark) async throws(StoreError) {
        try await write("withdrawing from the journal") { connection in
            _ = try connection.run(
                "UPDATE journal SET withdrawn_by = $2, withdrawn = $3 WHERE id = $1 AND withdrawn IS NULL",
                [.text(id), .text(remark.by), .time(remark.at)])
        }
    }
}
