import Harness
import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

/// Pruning a large fleet in a PostgreSQL store.
@Suite(.timeLimit(.minutes(3)), .enabled(if: Server.isInstalled, .noPostgres)) struct PostgresFleetTests {
    /// Most of the fleet is active, and a hundred devices are pruned.
    @Test func aHundredOfAHundredThousandDevices() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        var work = PostgresWork()
        work.devices = 100_000
        _ = try await work.store(until: LogPosition(100_000), step: 100_000, on: store)
        try server.run(
            "UPDATE devices SET last_heard = last_heard - interval '1 hour' - id * interval '1 ms' WHERE id % 1000 = 7",
            in: database)
        let token = try await store.elect("n0")
        let heard = try #require(try await store.device(work.series(0).device)).lastHeard
        let old = heard.advanced(byMicroseconds: -600_000_000)
        let census = try await store.census(after: old, old: .distantPast)
        let hidden = try await store.hide(heardThrough: old, grace: nil, limit: 1_000, reason: "silent", token)
        let silent = try await store.silentDevices(heardThrough: old, limit: 1_000)
        var gone: [Tombstone] = []
        for part in [silent.prefix(50), silent.dropFirst(50)] {
            gone += try await store.delete(Array(part), reason: "silent", token)
        }
        #expect(census == Census(heard: 99_900, fellSilent: 100))
        #expect(hidden.count == 100 && silent.count == 100 && gone.count == 100)
        #expect(silent.map(\.lastHeard) == silent.map(\.lastHeard).sorted())
        await store.close()
        try server.drop(database)
    }
}
