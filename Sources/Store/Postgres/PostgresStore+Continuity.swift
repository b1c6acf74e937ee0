package import Ports
import SQL
import Synchronization
import Telemetry

extension PostgresStore: ContinuingStore {
    package var continuity: (any ContinuityStore)? { SQLContinuity(self) }
    package var plant: any PlantStore { SQLPlant(self) }

    func forgetCaches() {
        stepsCount.add(1, ordering: .relaxed)
        chunks.forgetAll()
    }

    static func stopCommits(_ link: Link) throws { try DeletionSQL.takeTurn(link) }

    static func entomb(_ tombstone: Tombstone, ifItHas readings: UInt64?, _ link: Link) throws {
        let device = tombstone.device
        if let readings, try PostgresDeviceListing.one(device, link)?.readings == readings,
            let id = try link.int64("SELECT id FROM devices WHERE name = $1", [.text(device.text)])
        {
            try DeletionSQL.forget([(id, device)], link)
        }
        _ = try DeletionSQL.leave([tombstone], link)
    }
}
