import Platform
import Ports
import SQL

/// Gives the room of deleted rows back to the disk (https://www.sqlite.org/pragma.html#pragma_incremental_vacuum).
///
/// SQLite moves pages from the end of the file into free ones, and cuts the file at the next checkpoint. That needs a map
/// of pages, which a file gets only when it is created or written anew.
struct FreeRoom {
    /// The setting for a file that is still empty.
    static let keepingMap = "PRAGMA auto_vacuum = INCREMENTAL"

    private let pages: Int64
    private let free: Int64
    private let pageBytes: Int64
    private let hasMap: Bool

    init(_ connection: SQLiteConnection) throws(StoreError) {
        pages = try connection.int64("PRAGMA page_count") ?? 0
        free = try connection.int64("PRAGMA freelist_count") ?? 0
        pageBytes = max(1, try connection.int64("PRAGMA page_size") ?? 0)
        hasMap = try connection.int64("SELECT auto_vacuum FROM pragma_auto_vacuum") != 0
    }

    var usedBytes: Int64 { (pages - free) * pageBytes }

    /// The free pages beyond those that the next readings will fill anyway.
    private var spare: Int64 { free - pages / SQLiteLimits.freeShareKept }
    private var isWorthIt: Bool { spare * pageBytes >= SQLiteLimits.returnedBytesMin }

    /// Whether the file is of a release without the map, mostly free, and quick to write anew.
    var needsRewrite: Bool {
        !hasMap && isWorthIt && 2 * free >= pages && usedBytes <= SQLiteLimits.rewrittenBytesMax
    }

    var canGiveBack: Bool { hasMap && isWorthIt }

    /// Gives back one transaction's part.
    /// - Returns: false if there was nothing to give.
    func giveBack(_ connection: SQLiteConnection) throws(StoreError) -> Bool {
        guard canGiveBack else { return false }
        let count = min(spare, SQLiteLimits.returnedBytesPerTransaction / pageBytes)
        try connection.execute("PRAGMA incremental_vacuum(\(count))")
        return true
    }

    /// Writes the file anew, with the map. It is one atomic step, and must run outside a transaction. The copy is made in
    /// memory, because a node may have no temporary folder.
    static func rewrite(_ connection: SQLiteConnection) throws(StoreError) {
        defer { try? connection.execute("PRAGMA temp_store = DEFAULT") }
        try connection.execute("PRAGMA temp_store = MEMORY; \(keepingMap); VACUUM")
    }

    /// Empties the write-ahead log on a full disk, where each write would otherwise lengthen it. A checkpoint that does not fit
    /// would only use up the last room.
    static func cutIfItFits(_ connection: SQLiteConnection, at place: DatabaseLocation) {
        guard let room = try? FreeRoom(connection), let disk = FileSystem(of: place.turnPath),
            room.pages * room.pageBytes - FileSystem.bytes(of: place.path) <= disk.free
        else { return }
        cut(connection)
    }

    /// Cuts the file and empties the write-ahead log. If a reader is in the way, a later checkpoint cuts the file.
    static func cut(_ connection: SQLiteConnection) {
        try? connection.execute("PRAGMA busy_timeout = 0; PRAGMA wal_checkpoint(TRUNCATE)")
        try? connection.execute("PRAGMA busy_timeout = \(SQLiteLimits.busyMilliseconds)")
    }
}
