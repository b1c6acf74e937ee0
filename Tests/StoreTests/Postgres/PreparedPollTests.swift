import Harness
import Ports
import Store
import Telemetry
import Testing

@testable import StoreKit

@Suite(.enabled(if: Server.isInstalled, .noPostgres)) struct PreparedPollTests {
    /// The server refuses a prepared statement whose result has changed its type.
    @Test func aPollSeesChangesAndOutlivesAMigration() async throws {
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        let work = PostgresWork()
        _ = try await work.register(store)
        for name in ["a", "b"] {
            _ = try server.run("UPDATE checkpoints SET node = '\(name)'", in: database)
            #expect(try await store.checkpoint(of: work.log)?.node == name)
        }
        _ = try server.run("ALTER TABLE checkpoints ALTER node TYPE varchar(200)", in: database)
        await #expect(throws: StoreError.self) { try await store.checkpoint(of: work.log) }
        #expect(try await store.checkpoint(of: work.log)?.node == "b")
        await store.close()
    }
}
