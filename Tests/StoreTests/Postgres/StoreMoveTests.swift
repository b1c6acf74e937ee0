import Depth
import Harness
import Ports
import SQL
import Telemetry
import Testing

@testable import Store
@testable import StoreKit

@Suite(
    "Moving an embedded store to PostgreSQL", .serialized, .enabled(if: Server.isInstalled, .noPostgres), .tags(.seeded)
)
struct StoreMoveTests {
    private static let series = [Make.series("tank \"é\""), Make.series("pump"), Make.series("gone")]

    private func filled(_ folder: DatabaseFolder) async throws -> SQLiteStore {
        let store = try await folder.prepared()
        let years = (0..<3_000).map { Make.reading(Self.series[0], Int64(-$0) * 86_400, Double($0) / 7) }
        let verdicts = years.indices.map {
            Verdict(
                result: $0 % 100 == 0 ? .anomaly : .normal, score: 1 / 3, model: ModelID(name: "m", version: 2),
                isLate: false, reason: $0 % 100 == 0 ? "too warm" : nil)
        }
        try await store.append(years, verdicts: verdicts)
        try await store.append(Make.readings(Self.series[1], -45_000..<0) + Make.readings(Self.series[2], 0..<5))
        try await store.append([Make.reading(Self.series[1], 1)])
        _ = try await store.flush(latest: [Make.latest(Self.series[1], 1, state: [0, 92, 255])])
        _ = try await store.delete(Self.series[2].device)
        _ = try await store.elect("n0")
        return store
    }

    @Test(arguments: Mode.atThisDepth) func everyAnswerIsTheSameAfterwards(_ mode: Mode) async throws {
        let (folder, server) = (try DatabaseFolder(), try Server.shared(mode))
        let (source, database) = (try await filled(folder), try server.database())
        func open() throws -> PostgresStore {
            PostgresStore(url: try PostgresURL(server.address(database)), logger: Server.silent)
        }
        // The first run is cut off before its last step, as by a node that was started too early.
        let (first, second, moved) = (try open(), try open(), try open())
        let file = try RawDatabase(folder.database)
        await #expect(throws: StoreError.self) {
            try await StoreMove(from: source, to: first).run { _ in
                try? file.execute("UPDATE checkpoints SET accepted = accepted + 1")
            }
        }
        let early = await #expect(throws: StoreError.self) { try await moved.prepare() }
        #expect(early?.message.contains("unfinished") == true)
        #expect(try await StoreMove(from: source, to: second).run() == 48_001)
        #expect(try await moved.prepare() == source.prepare())
        for series in Self.series {
            let isSame = try await moved.historyIfKnown(of: series) == source.historyIfKnown(of: series)
            #expect(isSame)
        }
        let query = AnomalyQuery(from: .distantPast, to: .distantFuture, limit: 100)
        #expect(try await moved.anomalies(query) == source.anomalies(query))
        #expect(try await moved.devices(after: nil, limit: 9) == source.devices(after: nil, limit: 9))
        #expect(try await moved.saved(in: Make.allSlots).rows == source.saved(in: Make.allSlots).rows)
        #expect(try await moved.checkpoints() == source.checkpoints())
        #expect(try await moved.audit(limit: 9) == source.audit(limit: 9))
        #expect(try await moved.append([Make.reading(Make.series("new"), 2)]).isBalanced)
        let error = await #expect(throws: StoreError.self) { try await StoreMove(from: source, to: moved).run() }
        #expect(error?.message.contains("name an empty one") == true)
        for store in [first, second, moved] { await store.close() }
        try server.drop(database)
    }

    @Test func theMoveKnowsEveryTableAndColumn() async throws {
        let (folder, server) = (try DatabaseFolder(), try Server.shared(.plain))
        let database = try server.database()
        let target = PostgresStore(url: try PostgresURL(server.address(database)), logger: Server.silent)
        _ = (try await target.prepare(), try await folder.prepared())
        let columns = try RawDatabase(folder.database).texts(
            """
            SELECT t.name || '.' || c.name FROM sqlite_master AS t, pragma_table_info(t.name) AS c
            WHERE t.type = 'table' AND t.name NOT IN
                ('sqlite_sequence', 'blocks', 'run_parts', 'runs', 'damaged_blocks', 'layout', 'reading_counts')
            """)
        let tables = (PostgresMigrations.tables + ["flock"]).joined(separator: ",")
        let copied = try server.run(
            "SELECT table_name || '.' || column_name FROM information_schema.columns WHERE table_name = ANY ('{\(tables)}')",
            in: database)
        #expect(
            Set(columns).subtracting(copied.split(separator: "\n").map(String.init)) == ["checkpoints.block_writer"])
        await target.close()
        try server.drop(database)
    }
}
