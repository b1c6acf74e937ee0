import CDatabases
import Ports
import SQL
import Telemetry

/// Resolves names to IDs within a transaction: from the cache, from the tables, or by inserting.
struct SeriesDirectory {
    let session: WriteSession
    let connection: SQLiteConnection

    init(session: WriteSession, connection: SQLiteConnection) {
        self.session = session
        self.connection = connection
    }

    /// Drops the cache if devices were deleted since it was filled.
    func align() throws(StoreError) {
        let select = try connection.statement("SELECT deletions FROM flock WHERE id = 1")
        defer { select.reset() }
        guard try select.step() else { throw StoreError(.unusable, "the flock row is gone: the file is damaged") }
        session.series.align(deletions: select.int64(0))
    }

    /// Inserts a series that is not known, and its device if that is new too.
    /// - Returns: The id of the series.
    func add(_ series: Series, now: Instant) throws(StoreError) -> Int64 {
        let device = try deviceID(of: series.device, now: now)
        let insert = try connection.statement("INSERT INTO series (device, metric) VALUES (?, ?)")
        try insert.bind(device, 1)
        try insert.bind(series.metric.text, 2)
        try insert.run()
        let id = sqlite3_last_insert_rowid(connection.pointer)
        session.series.insert(id, for: series)
        return id
    }

    func knownID(of series: Series) throws(StoreError) -> Int64? {
        if let id = session.series[series] { return id }
        let select = try connection.statement(SeriesLookUp.sql)
        try select.bind(series.device.text, 1)
        try select.bind(series.metric.text, 2)
        defer { select.reset() }
        guard try select.step() else { return nil }
        let id = select.int64(0)
        session.series.insert(id, for: series)
        return id
    }

    /// The numeric ID by which rows refer to a model.
    func number(of model: ModelID) throws(StoreError) -> Int64 {
        if let number = session.models[model] { return number }
        let insert = try connection.statement(
            "INSERT INTO model_ids (name, version) VALUES (?, ?) ON CONFLICT (name, version) DO NOTHING")
        let select = try connection.statement("SELECT id FROM model_ids WHERE name = ? AND version = ?")
        for statement in [insert, select] {
            try statement.bind(model.name, 1)
            try statement.bind(Int64(model.version), 2)
        }
        try insert.run()
        defer { select.reset() }
        guard try select.step() else { throw StoreError(.unusable, "a model id is gone: the file is damaged") }
        session.models.insert(select.int64(0), for: model)
        return select.int64(0)
    }

    private func deviceID(of device: DeviceID, now: Instant) throws(StoreError) -> Int64 {
        let insert = try connection.statement(
            """
            INSERT INTO devices (name, slot, first_seen, last_heard) VALUES (?, ?, ?, ?)
            ON CONFLICT (name) DO NOTHING
            """)
        try insert.bind(device.text, 1)
        try insert.bind(Int64(Slot(of: device).number), 2)
        try insert.bind(now.microseconds, 3)
        try insert.bind(now.microseconds, 4)
        try insert.run()
        if sqlite3_changes(connection.pointer) > 0 { return sqlite3_last_insert_rowid(connection.pointer) }
        let select = try connection.statement("SELECT id FROM devices WHERE name = ?")
        try select.bind(device.text, 1)
        defer { select.reset() }
        guard try select.step() else { throw StoreError(.unusable, "a device row is gone: the file is damaged") }
        return select.int64(0)
    }
}
