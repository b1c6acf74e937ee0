/// The fragments of shared statements that the two databases write differently.
package enum SQLDialect {
    case sqlite
    case postgres

    /// The store's clock at the moment the statement runs. `SQLiteConnection` binds `:now` itself.
    package var now: String { self == .sqlite ? ":now" : "clock_timestamp()" }

    /// The type of a column that holds a time.
    var timeType: String { self == .sqlite ? "INTEGER" : "timestamptz" }

    /// A span that can be added to a time.
    func span(microseconds: Int64) -> String {
        self == .sqlite ? "\(microseconds)" : "interval '\(microseconds / 1_000_000) seconds'"
    }

    /// When a device was last heard. The pruner treats a restore as activity of the device.
    /// On PostgreSQL an owner may also have vouched for it (`SteadyDevices`).
    package var heard: String {
        self == .sqlite
            ? "MAX(devices.last_heard, IFNULL(devices.restored, devices.last_heard))"
            : """
            greatest(devices.last_heard, devices.restored, (
                SELECT max(witnesses.heard) FROM steady_devices JOIN witnesses ON witnesses.id = steady_devices.witness
                WHERE steady_devices.device = devices.id))
            """
    }

    /// The rows that owners have saved, under the name `latest`. On PostgreSQL that name may belong to a slower view.
    package var savedRows: String { self == .sqlite ? "latest" : "saved_rows AS latest" }

    /// SQLite has no row locks and needs none: a write transaction locks the whole file.
    var locksRows: Bool { self == .postgres }

    /// Where rows are locked, a writer runs this first. A deletion then waits for the end of its transaction.
    package static let keepDeletionsOut = "LOCK TABLE flock IN ROW SHARE MODE"

    /// Ends a `SELECT` whose rows stay locked until the transaction ends.
    var forUpdate: String { locksRows ? "FOR UPDATE" : "" }

    /// SQLite uses a partial index only if the query spells the value as the index does.
    func literal(_ value: Bool) -> String { self == .postgres ? "\(value)" : value ? "1" : "0" }

    /// Names the index for SQLite, whose planner has no statistics here.
    func indexed(by index: String) -> String { self == .sqlite ? "INDEXED BY \(index)" : "" }

    /// Joins conditions with OR. SQLite searches each through its own index and unites the `id`s.
    func any(of parts: [(index: String, condition: String)], in table: String) -> String {
        guard self == .sqlite else { return "(\(parts.map(\.condition).joined(separator: " OR ")))" }
        let searches = parts.map { "SELECT id FROM \(table) INDEXED BY \($0.index) WHERE \($0.condition)" }
        return "id IN (\(searches.joined(separator: " UNION ")))"
    }
}
