import Harness
import Ports
import Store
import Testing

@testable import StoreKit

@Suite(.enabled(if: Server.isInstalled, .noPostgres)) struct PostgresCauseTests {
    @Test func aFullDiskKeepsItsCause() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        try server.run(
            """
            CREATE FUNCTION no_room() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
            CREATE TRIGGER no_room BEFORE INSERT ON devices EXECUTE FUNCTION no_room()
            """, in: database)
        let error = await #expect(throws: StoreError.self) {
            try await store.append([Make.reading(Make.series("d"), 0)])
        }
        #expect(error?.cause == .diskFull)
        await store.close()
    }
}
