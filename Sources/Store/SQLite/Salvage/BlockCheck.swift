import Blocks
import Ports

/// Finds the blocks whose bytes have changed. SQLite's own check sees only the structure of pages.
enum BlockCheck {
    /// Includes the blocks that were set aside earlier.
    static func damaged(in connection: SQLiteConnection) throws(StoreError) -> [BlockPlace] {
        var found = try connection.select("SELECT \(BlockPlace.columns) FROM damaged_blocks", [], BlockPlace.init)
        for table in BlockTable.allCases {
            found += try connection.select("SELECT \(BlockPlace.columns), data FROM \(table.rawValue)", []) { row in
                (try? BlockCodec.Sections(row.blob(8))) == nil ? BlockPlace(row) : nil
            }
        }
        return found
    }
}
