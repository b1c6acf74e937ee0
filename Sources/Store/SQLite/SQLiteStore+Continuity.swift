package import Ports
import SQL
import Telemetry

extension SQLiteStore: ContinuingStore {
    package var continuity: (any ContinuityStore)? { SQLContinuity(self) }
    package var plant: any PlantStore { SQLPlant(self) }

    /// A file is restored only while no node has it open, so the caches are younger than any step back.
    func forgetCaches() {}

    /// A write transaction already has the whole file to itself.
    static func stopCommits(_ connection: SQLiteConnection) {}

    static func entomb(_ tombstone: Tombstone, ifItHas readings: UInt64?, _ connection: SQLiteConnection) throws {
        let device = tombstone.device
        if let readings, try SQLiteDeviceListing.one(device, connection)?.readings == readings,
            let id = try connection.int64("SELECT id FROM devices WHERE name = $1", [.text(device.text)])
        {
            try Writer.forget(device, id: id, connection)
        }
        _ = try Writer.leave(tombstone, connection)
    }
}
