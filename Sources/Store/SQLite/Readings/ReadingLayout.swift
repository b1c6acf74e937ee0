import Ports
import SQL
import Telemetry

/// Whether a file's readings go into blocks, or into the rows that 0.1 and 0.2 can read.
struct ReadingLayout {
    /// Whether the file has the schema version that keeps 0.1 and 0.2 out. It has that as long as it may hold blocks.
    let isClosedToOlder: Bool
    /// Set by an operator who wants to go back to 0.1 or 0.2.
    let keepsRows: Bool
    /// The number of the newest commit of blocks.
    let commits: Int64

    var writesBlocks: Bool { isClosedToOlder && !keepsRows }

    init(_ connection: SQLiteConnection) throws(StoreError) {
        let rows = try connection.selectOften("SELECT schema_version, keeps_rows, commits FROM flock, layout") {
            (version: $0.int64(0), keepsRows: $0.bool(1), commits: $0.int64(2))
        }
        guard let row = rows.first else { throw .damaged("the table flock or layout is empty") }
        (isClosedToOlder, keepsRows, commits) = (row.version == SQLiteMigrations.withBlocks, row.keepsRows, row.commits)
    }

    /// From now on, commits write blocks. The outlines of 0.2 go, and it makes them again if it returns.
    static func beginBlocks(_ connection: SQLiteConnection) throws(StoreError) {
        try connection.execute(
            """
            UPDATE flock SET schema_version = \(SQLiteMigrations.withBlocks);
            UPDATE layout SET keeps_rows = 0, commits = commits + 1;
            DROP TABLE IF EXISTS outline_points; DROP TABLE IF EXISTS outlined; DROP TABLE IF EXISTS outline_state
            """)
    }

    /// Tells 0.2, should it open the file again, that its outlines may show deleted readings.
    static func voidOlderOutlines(_ connection: SQLiteConnection) throws(StoreError) {
        guard try connection.int64("SELECT 1 FROM sqlite_master WHERE name = 'outline_state'") != nil else { return }
        try connection.execute("UPDATE outline_state SET stored = -1")
    }
}

/// Which nodes of a file can read blocks. Such a node copies its writer's id to `checkpoints.block_writer` when it claims
/// its log, so the two differ once 0.1 or 0.2 has claimed it.
struct NodeReleases: Hashable, Sendable {
    private var current: Set<String> = []
    /// The writer and the position of each node of 0.1 or 0.2. They change when it starts or stores.
    private var older: [String: [Int64]] = [:]

    init(_ connection: SQLiteConnection) throws(StoreError) {
        let logs = try connection.selectOften(
            "SELECT node, block_writer IS writer, writer, position FROM checkpoints WHERE writer <> $1 ORDER BY rowid",
            [.bits(WriterID.retired.number)]
        ) { (node: $0.text(0), isCurrent: $0.bool(1), sign: [$0.int64(2), $0.int64(3)]) }
        // A node's last log is the one that it uses.
        for log in logs { older[log.node] = log.isCurrent ? nil : log.sign }
        current = Set(logs.map(\.node)).subtracting(older.keys)
    }

    /// Whether a node was of 0.1 or 0.2 when it last used the file.
    var hasOlder: Bool { !older.isEmpty }

    func areCurrent(_ members: [String]) -> Bool { members.allSatisfy(current.contains) }

    /// Call this when a node of this release has claimed or registered a log.
    /// - Parameter before: The log's row until then.
    static func note(_ row: Checkpoint, after before: Checkpoint?, _ connection: SQLiteConnection) throws(StoreError) {
        guard row.writer != before?.writer else { return }
        let isMarked = "SELECT block_writer IS $2 FROM checkpoints WHERE log = $1"
        // An upgrade ends the operator's wish to keep rows: the release that they were kept for has come and gone.
        if let before, try connection.int64(isMarked, [.log(row.log), .bits(before.writer.number)]) == 0 {
            try connection.run("UPDATE layout SET keeps_rows = 0", [])
        }
        try connection.run("UPDATE checkpoints SET block_writer = writer WHERE log = $1", [.log(row.log)])
    }
}

/// Decides when 0.1 and 0.2 have left a file for good. The flock refuses such a node, but it may still store readings.
struct ConversionWait: Sendable {
    private var since: (moment: Moment, releases: NodeReleases)?

    /// - Parameter members: The names of the flock's members that have not left.
    mutating func isOver(_ releases: NodeReleases, members: [String], now: Moment) -> Bool {
        guard releases.areCurrent(members), let since, since.releases == releases else {
            since = releases.areCurrent(members) ? (now, releases) : nil
            return false
        }
        let wait = releases.hasOlder ? SQLiteLimits.olderNodeAwaitedFor : SQLiteLimits.convertedAfter
        return now.microseconds(since: since.moment) >= wait
    }
}
