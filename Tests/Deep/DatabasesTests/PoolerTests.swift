import Harness
import Ports
import Store
import Telemetry
import Testing

@testable import StoreKit

/// The store behind PgBouncer, whose clients share a few server connections.
@Suite(
    "A PostgreSQL store behind a pooler", .enabled(if: Server.isInstalled, .noPostgres),
    .enabled(if: PoolerServer.program != nil, .init(rawValue: PoolerServer.advice)))
struct PoolerTests {
    private func activity(_ server: PostgresServer, _ database: String, _ condition: String) throws -> String {
        try server.run("SELECT count(*) FROM pg_stat_activity WHERE datname = '\(database)' AND \(condition)")
    }

    @Test(arguments: PoolerServer.Mode.allCases) func storesAllAndLeavesNoSetting(mode: PoolerServer.Mode) async throws
    {
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        let pooler = try PoolerServer(to: server, mode)
        let database = try server.database()
        let address = server.address(database, port: pooler.port)
        let stores = try [Server.store(address), Server.store(address)]
        for store in stores { _ = try await store.prepare() }
        let works = [PostgresWork(1), PostgresWork(2)]
        async let other = works[1].store(until: LogPosition(4_000), step: 400, on: stores[1])
        let rows = try await [works[0].store(until: LogPosition(4_000), step: 400, on: stores[0]), other]
        for (work, row) in zip(works, rows) {
            #expect(row.stored == 4_000 && row.duplicates == 0)
            #expect(try await work.storedCount(stores[0]) == 4_000)
        }
        #expect(try await stores[0].delete(works[0].series(0).device) != nil)
        // The next client of the pooled connections sees the server's default settings.
        let settings = "SELECT current_setting('statement_timeout') || current_setting('jit')"
        let expected = try server.run(settings, in: database)
        for _ in 0..<(mode == .transaction ? 10 : 0) {
            let seen = try ChildProcess.run(server.programs.path("psql"), ["-X", "-A", "-t", "-c", settings, address])
            #expect(seen.output == expected + "\n", "\(seen.errors)")
        }
        for store in stores { await store.close() }
    }

    @Test func thePoolerEndsWithItsTest() throws {
        let server = try Server.shared()
        let port = try PoolerServer(to: server, .session).port
        let deadline = Deadline(in: .seconds(30))
        while (try? HTTPConnection(port: port)) != nil { try #require(!deadline.isPast, "pgbouncer still listens") }
    }

    /// The settings apply to every transaction on any pooled connection: a lock wait times out after ten seconds.
    @Test func aLockIsGivenUp() async throws {
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        let pooler = try PoolerServer(to: server, .transaction)
        let database = try server.database()
        let store = try Server.store(server.address(database, port: pooler.port))
        _ = try await store.prepare()
        let work = PostgresWork()
        let row = try await work.store(until: LogPosition(400), step: 400, on: store)
        let held = try await server.hold(database, "LOCK TABLE readings IN EXCLUSIVE MODE")
        let failure = await #expect(throws: StoreError.self) {
            _ = try await store.commit(work.transaction(at: row.position))
        }
        #expect(failure?.message.contains("pg_locks") == true, "\(failure?.message ?? "")")
        try server.end(held, database)
        #expect(try await work.store(until: LogPosition(800), step: 400, on: store).stored == 800)
        await store.close()
    }

    /// After a connection breaks, its backend may already be serving another client.
    @Test(arguments: PoolerServer.Mode.allCases) func noOtherClientIsEnded(mode: PoolerServer.Mode) async throws {
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        let pooler = try PoolerServer(to: server, mode, connections: 12)
        let database = try server.database()
        let line = try FaultyProxy(to: pooler.port) { nil }
        defer { line.end() }
        let store = try Server.store(server.address(database, port: line.port))
        _ = try await store.prepare()
        let work = PostgresWork()
        let row = try await work.store(until: LogPosition(400), step: 400, on: store)
        line.cut()
        // Occupy all of the pooler's connections with another program's clients.
        let others = try (0..<10).map { _ in
            try ChildProcess(
                server.programs.path("psql"),
                ["-X", "-q", "-c", "BEGIN", "-c", "SELECT pg_sleep(600)", server.address(database, port: pooler.port)],
                output: "/dev/null")
        }
        let deadline = Deadline(in: .seconds(60))
        while try activity(server, database, "wait_event = 'PgSleep'") != "10" { try #require(!deadline.isPast) }
        #expect(try await work.store(until: row.position + 800, step: 400, on: store).stored == 1_200)
        #expect(try await work.storedCount(store) == 1_200)
        #expect(try activity(server, database, "wait_event = 'PgSleep'") == "10")
        for other in others { #expect(other.isRunning) }
        await store.close()
        others.forEach { $0.kill() }
    }

    /// An orphaned backend ends by itself, because the server checks whether its client is still connected.
    @Test func whatABrokenLineLeftBehindEnds() async throws {
        let server = try PostgresServer(try #require(PostgresPrograms.found))
        let pooler = try PoolerServer(to: server, .transaction)
        let database = try server.database()
        let line = try FaultyProxy(to: pooler.port) { nil }
        defer { line.end() }
        let store = try Server.store(server.address(database, port: line.port))
        _ = try await store.prepare()
        let work = PostgresWork()
        let row = try await work.store(until: LogPosition(400), step: 400, on: store)
        let held = try await server.hold(database, "LOCK TABLE readings IN SHARE MODE")
        async let failed = code { _ = try await store.commit(work.transaction(at: row.position)) }
        try await server.wait("wait_event_type = 'Lock' AND query LIKE '%COPY readings%' AND datname = '\(database)'")
        line.cut()
        #expect(try await failed == .unavailable)
        let limit = ContinuousClock.now + .seconds(8)
        while try activity(server, database, "query LIKE '%COPY readings%' AND state <> 'idle'") != "0" {
            try #require(ContinuousClock.now < limit, "it waits for its lock without a client")
        }
        try server.end(held, database)
        #expect(try await work.store(until: row.position + 800, step: 400, on: store).stored == 1_200)
        await store.close()
    }
}
