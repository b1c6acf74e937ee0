import Harness
import Logging
import Ports
import Store
import Telemetry
import Testing

@testable import StoreKit

/// A server that an operator switches to read-only in order to copy its data.
@Suite("A PostgreSQL server switched to read-only", .enabled(if: Server.isInstalled, .noPostgres))
struct ReadOnlyTests {
    /// Statements that turn read-only mode on and off. `DATABASE` is a placeholder for the database's name.
    static let ways = [
        ("ALTER SYSTEM SET default_transaction_read_only = on", "ALTER SYSTEM RESET default_transaction_read_only"),
        (
            "ALTER DATABASE DATABASE SET default_transaction_read_only = on",
            "ALTER DATABASE DATABASE RESET default_transaction_read_only"
        ),
        (
            "ALTER ROLE starling IN DATABASE DATABASE SET default_transaction_read_only = true",
            "ALTER ROLE starling IN DATABASE DATABASE SET default_transaction_read_only = off"
        ),
    ]

    @Test(arguments: ways) func isNotWrittenToUntilItIsSwitchedBack(off: String, on: String) async throws {
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        let database = try server.database()
        let recorder = Recorder()
        let store = PostgresStore(url: try PostgresURL(server.address(database)), logger: recorder.logger)
        _ = try await store.prepare()
        let work = PostgresWork()
        var row = try await work.store(until: LogPosition(800), step: 400, on: store)
        func `switch`(_ statement: String) throws {
            // ALTER SYSTEM must be sent on its own. The session that switches the mode must itself be writable.
            let writable = "SET default_transaction_read_only = off"
            try server.script(
                "\(writable);\n\(statement.replacing("DATABASE DATABASE", with: "DATABASE \(database)"));\n"
                    + "SELECT pg_reload_conf();\n", in: "postgres")
        }
        try `switch`(off)
        // The store's session takes up to a second to notice.
        var failure: StoreError?
        let deadline = Deadline(in: .seconds(60))
        while failure == nil {
            try #require(!deadline.isPast, "it is still written to")
            do throws(StoreError) {
                row = try await store.commit(work.transaction(at: row.position, count: 10))
            } catch {
                failure = error
            }
        }
        #expect(failure?.code == .unavailable, "the log keeps them, and they are tried again")
        let stored = try server.run("SELECT count(*) FROM readings", in: database)
        #expect(stored == "\(row.position.readings)")
        let again = await #expect(throws: StoreError.self) {
            _ = try await store.commit(work.transaction(at: row.position))
        }
        #expect(again?.message.contains("default_transaction_read_only is on") == true, "\(again?.message ?? "")")
        #expect(recorder.lines.contains { $0.contains("is read-only:") && $0.contains("point --store at") })
        #expect(try await work.storedCount(store) == Int(row.position.readings), "reading goes on")
        #expect(try server.run("SELECT count(*) FROM readings", in: database) == stored)
        // A new session is refused as well.
        let fresh = try Server.store(server.address(database))
        let refused = await #expect(throws: StoreError.self) { _ = try await fresh.prepare() }
        #expect(refused?.code == .unavailable && refused?.message.contains("is read-only:") == true)
        await fresh.close()
        try `switch`(on)
        row = try await work.store(until: row.position + 800, step: 400, on: store)
        #expect(row.stored == row.position.readings && row.duplicates == 0)
        #expect(try await work.storedCount(store) == Int(row.position.readings))
        await store.close()
    }
}
