import Harness
import Ports
import Store
import Telemetry
import Testing

@testable import StoreKit

/// The store detects and reports changes to its TimescaleDB server.
@Suite("A server with TimescaleDB that changes", .enabled(if: Server.hasTimescale, .noTimescale))
struct TimescaleServerTests {
    private static func recorded(
        _ server: PostgresServer, _ database: String
    ) async throws -> (PostgresStore, Recorder) {
        let recorder = Recorder()
        let store = PostgresStore(url: try PostgresURL(server.address(database)), logger: recorder.logger)
        _ = try await store.prepare()
        return (store, recorder)
    }

    /// Switches to the Apache edition and back. That edition refuses every row while continuous aggregates exist.
    @Test func aLicenceThatIsTakenAwayStopsNoStoring() async throws {
        let programs = try #require(PostgresPrograms.withTimescale)
        let server = try PostgresServer(programs, settings: Mode.community.settings)
        let database = try server.database()
        let (store, recorder) = try await Self.recorded(server, database)
        try server.addReleasedAverages(in: database)
        let work = PostgresWork()
        _ = try await work.store(until: LogPosition(800), step: 400, on: store)
        try server.compress(in: database)
        func restart(_ license: String) throws {
            server.stop()
            try server.start(["timescaledb.license": license])
        }
        /// Each of the store's sessions detects the server restart separately.
        func isThere() async throws {
            _ = try await Pause.until { () async throws(StoreError) in try await store.deletions() }
            _ = try await Pause.until { () async throws(StoreError) in try await store.rehearse([]) }
            for _ in 0..<2 { await store.lookAtServer() }
        }
        try restart("apache")
        // Use today's readings, whose chunks are not compressed.
        let log = OldLog(store)
        try await isThere()
        let times = (0..<500).map { Instant.now.advanced(byMicroseconds: -Int64($0)) }
        #expect(try await log.add(times, of: "new") == 1)
        await store.lookAtServer()
        #expect(store.kind.timescale == .apache)
        #expect(store.troubles.map(\.cause) == [.license])
        #expect(store.troubles.first?.advice.contains("set it to timescale") == true)
        #expect(recorder.lines.contains { $0.contains("readings_by_hour are dropped") })
        // Compressed chunks reject inserts. Only those readings are refused, and storing continues.
        #expect(try await code { _ = try await log.add([.epoch], of: "old") } == .refused)
        #expect(try await log.add(times, of: "newer") == 1)
        try restart("timescale")
        try await isThere()
        #expect(store.kind.timescale == .community)
        #expect(!store.troubles.contains { $0.cause == .license })
        let views = "SELECT count(*) FROM timescaledb_information.continuous_aggregates"
        #expect(try server.run(views, in: database) == "0")
        #expect(try await log.add([.epoch], of: "old") == 1)
        #expect(try await work.storedCount(store) == 800)
        await store.close()
    }

    /// A failure is logged once when it begins and once when it ends, however often it is polled.
    @Test func jobsThatFailAreTold() async throws {
        let server = try Server.shared(.community)
        let database = try server.database()
        let (store, recorder) = try await Self.recorded(server, database)
        try server.addReleasedAverages(in: database)
        try server.run("SELECT _timescaledb_functions.stop_background_workers()", in: database)
        func setJobs(succeeded: Bool) throws {
            try server.run(
                """
                INSERT INTO _timescaledb_internal.bgw_job_stat (job_id, last_start, last_finish, next_start,
                    last_successful_finish, last_run_success, total_runs, total_duration, total_duration_failures,
                    total_successes, total_failures, total_crashes, consecutive_failures, consecutive_crashes)
                SELECT job_id, now(), now(), 'infinity', now(), \(succeeded), 1, '0', '0', 0, 1, 0, 1, 0
                FROM timescaledb_information.jobs WHERE hypertable_name IS NOT NULL
                ON CONFLICT (job_id) DO UPDATE SET last_run_success = \(succeeded), last_finish = now()
                """, in: database)
        }
        try setJobs(succeeded: true)
        await store.lookAtServer()
        #expect(store.troubles.isEmpty)
        let begun = recorder.lines.count { $0.contains("needs attention") }
        try setJobs(succeeded: false)
        for _ in 0..<3 { await store.lookAtServer() }
        #expect(store.troubles.map(\.cause) == [.jobs])
        #expect(store.troubles.first?.advice.contains("Refresh Continuous Aggregate Policy") == true)
        #expect(recorder.lines.count { $0.contains("needs attention") } == begun + 1)
        let over = recorder.lines.count { $0.contains("is healthy again") }
        try setJobs(succeeded: true)
        for _ in 0..<3 { await store.lookAtServer() }
        #expect(store.troubles.isEmpty)
        #expect(recorder.lines.count { $0.contains("is healthy again") } == over + 1)
        await store.close()
    }

    /// Starling no longer compresses on TimescaleDB before 2.16. Chunks that an older version compressed still accept
    /// readings, even beyond the server's default decompression limit.
    @Test func whatIsCompressedTakesLateReadingsWithoutLimit() async throws {
        let server = try Server.shared(.community)
        let database = try server.database()
        let (store, recorder) = try await Self.recorded(server, database)
        let isOld = recorder.lines.contains { $0.contains("readings are not compressed: TimescaleDB before 2.16") }
        #expect(try isOld == !server.compressesReadings(database))
        // The policy's job starts soon after the schema. Of two sessions that compress one chunk, the later one fails.
        try server.run("SELECT _timescaledb_functions.stop_background_workers()", in: database)
        if isOld {
            // Recreate the older version's setup.
            try server.run(
                """
                ALTER TABLE readings SET (timescaledb.compress, timescaledb.compress_segmentby = 'series',
                    timescaledb.compress_orderby = 'time, value')
                """, in: database)
            try server.run("SELECT add_compression_policy('readings', INTERVAL '7 days')", in: database)
        }
        // A thousand readings of each of 150 devices are compressed, and each gets one that lies between them.
        let (log, start) = (OldLog(store), Instant(microseconds: 1_700_006_400_000_000))
        func atOnce(after seconds: Int64) -> [Reading] {
            let time = start.advanced(byMicroseconds: seconds * 1_000_000)
            return (0..<150).map { Reading(series: OldLog.series("d\($0)"), time: time, value: 1) }
        }
        _ = try await log.add(atOnce(after: 0))
        try server.run(
            """
            INSERT INTO readings SELECT to_timestamp(1700006400 + 60 * minute), id, 1, 0, 1, 0, false
            FROM generate_series(1, 1000) AS minute CROSS JOIN series
            """, in: database)
        try server.compress(in: database)
        #expect(try await log.add(atOnce(after: 30_030)) == 1)
        // Duplicates of compressed readings are detected.
        #expect(try await log.add(atOnce(after: 30_000)) == 1)
        #expect(try await log.row().duplicates == 150)
        #expect(try server.run("SELECT count(*) FROM readings", in: database) == "\(150 * 1_002)")
        await store.close()
        let again = try await Self.recorded(server, database)
        let scheduled = try server.run(
            "SELECT scheduled FROM timescaledb_information.jobs WHERE proc_name = 'policy_compression'", in: database)
        #expect(scheduled == (isOld ? "f" : "t"))
        await again.0.close()
    }
}
