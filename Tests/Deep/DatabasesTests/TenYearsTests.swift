import Harness
import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

/// A database with ten years of daily chunks on a server with default settings, where a statement that touches all
/// chunks exhausts the lock table.
@Suite("Ten years of daily chunks", .enabled(if: Server.hasTimescale, .noTimescale))
struct TenYearsTests {
    private static let days = 3_650
    private static let devices = 4
    private static let day: Int64 = 86_400_000_000

    private static func series(_ number: Int) -> Series { OldLog.series("old-\(number)") }

    /// A reading a day of each device; every tenth is an anomaly.
    private static func fill(_ server: PostgresServer, _ database: String, _ store: PostgresStore) async throws {
        for device in 0..<devices { _ = try await OldLog(store).add([.now], of: series(device).device.text) }
        for first in stride(from: 1, through: days, by: 73) {
            try server.run(
                """
                INSERT INTO readings (series, time, value, score, model, result, late)
                SELECT series.id, date_trunc('day', now()) - day * interval '1 day' + series.id * interval '1 second', day,
                    0, 1, (day % 10 = 0)::integer, false
                FROM generate_series(\(first), \(min(first + 72, days))) AS day CROSS JOIN series
                """, in: database)
        }
    }

    /// A single test, because building the database is slow.
    @Test func everyQuestionIsAnsweredUntuned() async throws {
        let programs = try #require(PostgresPrograms.withTimescale)
        var settings = Mode.community.settings
        settings["max_connections"] = "100"
        let server = try PostgresServer(programs, settings: settings)
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        // The server's background jobs would take locks at unpredictable times.
        try server.run("SELECT _timescaledb_functions.stop_background_workers()", in: database)
        try await Self.fill(server, database, store)
        let chunks = "FROM timescaledb_information.chunks WHERE hypertable_name = 'readings'"
        #expect(try #require(Int(try server.run("SELECT count(*) \(chunks)", in: database))) >= Self.days)
        let half = "SELECT c FROM show_chunks('readings', older_than => interval '3 years') AS c LIMIT 400"
        try server.compress("(\(half)) AS old", in: database)
        let address = server.address(database)
        try await Self.askAtOnce(address)
        try await Self.askForAllElse(store)
        try await Self.storeScattered(store)
        try await Self.delete(store, server, database)
        await store.close()
    }

    private static func askAtOnce(_ address: String) async throws {
        let query = AnomalyQuery(from: .distantPast, to: .distantFuture, device: nil, metric: nil, limit: 100_000)
        try await withThrowingTaskGroup(of: [AnomalyRow].self) { group in
            for _ in 0..<8 {
                group.addTask {
                    let store = try Server.store(address)
                    _ = try await store.prepare()
                    let rows = try await store.anomalies(query)
                    await store.close()
                    return rows
                }
            }
            for try await rows in group {
                #expect(rows.count == days / 10 * devices)
                #expect(zip(rows, rows.dropFirst()).allSatisfy { $0.time >= $1.time })
                // The next normal reading is the following day's, even if a different statement found it.
                #expect(rows.allSatisfy { $0.normalAfter == $0.time.advanced(byMicroseconds: day) })
            }
        }
    }

    private static func askForAllElse(_ store: PostgresStore) async throws {
        let newest = try await store.anomalies(
            AnomalyQuery(from: .distantPast, to: .distantFuture, device: series(1).device, metric: nil, limit: 7))
        #expect(newest.count == 7 && newest.allSatisfy { $0.series == series(1) })
        let all = try await store.history(
            of: series(2), from: .distantPast, to: .distantFuture, after: nil, limit: .max)
        #expect(all.count == days + 1 && zip(all, all.dropFirst()).allSatisfy { $0.time < $1.time })
        let page = try await store.history(
            of: series(2), from: .distantPast, to: .distantFuture, after: all[1_000], limit: 500)
        #expect(page == Array(all[1_001..<1_501]))
        // A chart from outlines can span at most three years.
        let year = Instant.now.advanced(byMicroseconds: -365 * day)
        let chart = try await store.outline(of: series(0), from: year, to: .distantFuture, points: 300)
        #expect((chart?.count ?? 0) >= 365)
        let sample = try await store.sample(SampleQuery(metric: series(0).metric, series: 3, readings: 2_000, seed: 1))
        #expect(sample.count == 3 && sample.allSatisfy { $0.times.count == 2_000 })
        let row = try await store.elect("n0")
        let part = try await store.dropReadings(
            before: .now.advanced(byMicroseconds: -Int64(days - 10) * day), after: nil, row)
        #expect(part.dropped > 0)
    }

    /// Stores a reading in each of thousands of existing chunks, more than one transaction may touch.
    private static func storeScattered(_ store: PostgresStore) async throws {
        let log = OldLog(store, number: 2)
        let times = (1...2_000).map { Instant.now.advanced(byMicroseconds: -Int64($0) * day) }
        #expect(try await log.add(times, of: "scattered") > 1)
        #expect(try await log.row().stored == 2_000)
    }

    private static func delete(_ store: PostgresStore, _ server: PostgresServer, _ database: String) async throws {
        let id = try server.run(
            "SELECT series.id FROM series JOIN devices ON devices.id = device WHERE name = 'old-3'", in: database)
        #expect(try await store.delete(series(3).device) != nil)
        await store.sweep(for: 60_000_000)
        #expect(try server.run("SELECT count(*) FROM deleted_series", in: database) == "0")
        // Use constant bounds, or the statement would lock all chunks.
        let now = Instant.now.microseconds / 1_000_000
        for month in 0..<122 {
            let end = Int(now) - month * 30 * 86_400
            let left = try server.run(
                """
                SELECT count(*) FROM readings WHERE series = \(id)
                    AND time >= to_timestamp(\(end - 30 * 86_400)) AND time < to_timestamp(\(end))
                """, in: database)
            #expect(left == "0", "\(month) months ago")
        }
    }
}
