import Harness
import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

/// With default server settings, readings spanning years are stored fully and promptly without blocking others.
@Suite(
    "Old readings in a PostgreSQL store", .enabled(if: Server.isInstalled, .noPostgres))
struct OldReadingsTests {
    private static let day: Int64 = 86_400_000_000

    private static func prepared(_ mode: Mode) async throws -> (PostgresServer, String, PostgresStore) {
        let server = try Server.shared(mode)
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        return (server, database, store)
    }

    /// One value a day since 2000 in one transaction, as a client may post them.
    @Test(arguments: Mode.here) func aValueADaySince2000GoesInAtOnce(_ mode: Mode) async throws {
        let (server, database, store) = try await Self.prepared(mode)
        let log = OldLog(store)
        let now = Instant.now
        let days = (0..<9_800).map { now.advanced(byMicroseconds: -Int64($0) * Self.day) }
        #expect(try await log.add(days, of: "old") == 1, "one transaction")
        #expect(try await log.add((0..<1_000).map { now.advanced(byMicroseconds: -Int64($0)) }, of: "new") == 1)
        #expect(try await log.row().stored == 10_800)
        let found = try await store.history(
            of: OldLog.series("old"), from: .distantPast, to: .distantFuture, after: nil, limit: .max)
        #expect(found.map(\.time) == days.reversed())
        if mode != .plain {
            let chunks = "FROM timescaledb_information.chunks WHERE hypertable_name = 'readings'"
            #expect(try #require(Int(try server.run("SELECT count(*) \(chunks)", in: database))) < 200)
            // Current readings still use one-day chunks.
            let width = "SELECT max(range_end) - max(range_start) \(chunks) AND range_end > now() - interval '1 day'"
            #expect(try server.run(width, in: database) == "1 day")
            let usual =
                "SELECT time_interval FROM timescaledb_information.dimensions WHERE hypertable_name = 'readings'"
            #expect(try server.run(usual, in: database) == "1 day")
            #expect(try server.run("SELECT count(*) FROM readings WHERE series = 0", in: database) == "0")
        }
        await store.close()
    }

    @Test(arguments: Mode.here) func tenYearsOfHourlyValuesGoIn(_ mode: Mode) async throws {
        let (_, _, store) = try await Self.prepared(mode)
        let log = OldLog(store)
        let now = Instant.now
        for device in ["a", "b", "c"] {
            for part in 0..<5 {
                let hours = (part * 17_520..<(part + 1) * 17_520).map {
                    now.advanced(byMicroseconds: -Int64($0) * Self.day / 24)
                }
                #expect(try await log.add(hours, of: device) == 1)
            }
        }
        #expect(try await log.row().stored == 3 * 87_600)
        await store.close()
    }

    /// A device with a broken clock may send valid timestamps that span thousands of years.
    @Test(arguments: Mode.here) func aValueAYearSinceTheYearOneGoesIn(_ mode: Mode) async throws {
        let (_, _, store) = try await Self.prepared(mode)
        let log = OldLog(store)
        let years = (0..<2_020).map { Instant.now.advanced(byMicroseconds: -Int64($0) * 365 * Self.day) }
        _ = try await log.add(years, of: "old")
        #expect(try await log.row().stored == 2_020)
        await store.close()
    }

    /// Readings that a node set aside are counted and quarantined, however many chunks they span.
    @Test(arguments: Mode.here) func whatIsSetAsideNeedsNoChunks(_ mode: Mode) async throws {
        let (server, database, store) = try await Self.prepared(mode)
        let row = try await OldLog(store).row()
        let readings = (0..<3_000).map {
            Reading(series: OldLog.series("d"), time: .now.advanced(byMicroseconds: -Int64($0) * Self.day), value: 1)
        }
        let batch = ScoredBatch(
            position: row.position, readings: ReadingBatch(receivedAt: .distantFuture, readings: readings),
            verdicts: VerdictBatch(repeating: .learning, count: readings.count))
        let done = try await store.commit(
            StoreTransaction(
                log: row.log, writer: PostgresWork.writer, start: row.position, end: batch.end, batches: [batch],
                damaged: 0,
                accepted: batch.end, aside: [SetAside(positions: row.position..<batch.end, reason: "r")]))
        #expect(done.discarded == 3_000 && done.stored == 0)
        if mode != .plain {
            let chunks = "SELECT count(*) FROM timescaledb_information.chunks WHERE hypertable_name = 'readings'"
            #expect(try server.run(chunks, in: database) == "0")
        }
        await store.close()
    }

    /// Two nodes store old readings and one stores new ones. Each chunk is created once, and no node waits long.
    @Test(arguments: Mode.here) func nodesMayBringOldReadingsAtOnce(_ mode: Mode) async throws {
        let (server, database, first) = try await Self.prepared(mode)
        let address = server.address(database)
        let now = Instant.now
        try await withThrowingTaskGroup(of: UInt64.self) { group in
            for node in 0..<3 {
                group.addTask {
                    let store = try Server.store(address)
                    _ = try await store.prepare()
                    let log = OldLog(store, number: UInt64(node + 1))
                    for step in 0..<4 {
                        let times = (0..<900).map { index in
                            let age = node == 2 ? 0 : Int64(index * 4 + step)
                            return now.advanced(byMicroseconds: -age * Self.day - Int64(step * 900 + index))
                        }
                        _ = try await log.add(times, of: "d\(node)")
                    }
                    let stored = try await log.row().stored
                    await store.close()
                    return stored
                }
            }
            for try await stored in group { #expect(stored == 3_600) }
        }
        await first.close()
    }
}

/// A log of readings with arbitrary times. Like a node, it halves a transaction that the store refuses.
final class OldLog {
    private let store: PostgresStore
    private let log: LogID

    init(_ store: PostgresStore, number: UInt64 = 1) {
        self.store = store
        log = LogID(high: 26, low: number)
    }

    static func series(_ device: String) -> Series {
        Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: "t"))
    }

    func row() async throws(StoreError) -> Checkpoint {
        try await store.register(log: log, node: "n", by: PostgresWork.writer, replacing: nil)
    }

    /// - Returns: the number of transactions that stored the readings.
    func add(_ readings: [Reading]) async throws -> Int {
        let start = try await row().position
        while true {
            do throws(StoreError) {
                try await commit(readings)
                return 1
            } catch {
                switch error.code {
                case .refused where readings.count > 1:
                    let half = readings.count / 2
                    return try await add(Array(readings.prefix(half))) + add(Array(readings.dropFirst(half)))
                case .unavailable:
                    // The server timed out on a busy machine. Check whether the commit succeeded.
                    let position = try await Pause.until { () async throws(StoreError) in try await self.row().position
                    }
                    if position > start { return 1 }
                default: throw error
                }
            }
        }
    }

    private func commit(_ readings: [Reading]) async throws(StoreError) {
        let row = try await row()
        let batch = ScoredBatch(
            position: row.position, readings: ReadingBatch(receivedAt: .distantFuture, readings: readings),
            verdicts: VerdictBatch(repeating: .learning, count: readings.count))
        _ = try await store.commit(
            StoreTransaction(
                log: log, writer: PostgresWork.writer, start: row.position, end: batch.end, batches: [batch],
                damaged: 0,
                accepted: batch.end))
    }

    func add(_ times: [Instant], of device: String) async throws -> Int {
        try await add(times.map { Reading(series: Self.series(device), time: $0, value: 1) })
    }
}
