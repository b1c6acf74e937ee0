import Harness
import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

@Suite("Rows that PostgreSQL refuses", .enabled(if: Server.isInstalled, .noPostgres))
struct RefusedRowTests {
    /// Bisection isolates exactly the rows that the server refuses.
    @Test func rowsThatTheServerRefusesAreSetAside() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        try server.run("ALTER TABLE readings ADD CONSTRAINT unlucky CHECK (value <> 13)", in: database)
        let log = LogID(high: 1, low: 1)
        let series = PostgresWork().series(1)
        _ = try await store.register(log: log, node: "n0", by: PostgresWork.writer, replacing: nil)
        let readings = (0..<1_000).map {
            Reading(series: series, time: Instant(microseconds: Int64($0 % 990)), value: $0 % 100 == 7 ? 13 : 1)
        }
        let batch = ScoredBatch(
            position: .start, readings: ReadingBatch(receivedAt: .epoch, readings: readings),
            verdicts: VerdictBatch(repeating: .learning, count: readings.count))
        let row = try await store.commit(
            StoreTransaction(
                log: log, writer: PostgresWork.writer, start: .start, end: batch.end, batches: [batch], damaged: 0,
                accepted: batch.end))
        #expect(row.discarded == 10 && row.duplicates == 9 && row.stored == 981)
        let why = try server.run("SELECT DISTINCT value, reason LIKE '%unlucky%23514%' FROM quarantine", in: database)
        #expect(why == "13.0|t")
        #expect(try server.run("SELECT min(position), max(position) FROM quarantine", in: database) == "7|907")
        await store.close()
    }

    /// An added NOT NULL column rejects every row. No reading is at fault, so none is quarantined.
    @Test func aTableThatTakesNoRowSetsNoneAside() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        let log = LogID(high: 1, low: 1)
        let before = try await store.register(log: log, node: "n0", by: PostgresWork.writer, replacing: nil)
        try server.run("ALTER TABLE readings ADD COLUMN site text NOT NULL", in: database)
        let readings = (0..<10).map {
            Reading(series: PostgresWork().series(1), time: Instant(microseconds: $0), value: 1)
        }
        let batch = ScoredBatch(
            position: .start, readings: ReadingBatch(receivedAt: .epoch, readings: readings),
            verdicts: VerdictBatch(repeating: .learning, count: readings.count))
        let transaction = StoreTransaction(
            log: log, writer: PostgresWork.writer, start: .start, end: batch.end, batches: [batch], damaged: 0,
            accepted: batch.end)
        func code(_ ask: () async throws -> Void) async -> StoreError.Code? {
            do { try await ask() } catch { return (error as? StoreError)?.code }
            return nil
        }
        #expect(await code { _ = try await store.commit(transaction) } == .refused)
        #expect(await code { _ = try await store.rehearse([batch]) } == .refused)
        #expect(try await store.checkpoint(of: log) == before)
        #expect(try server.run("SELECT count(*) FROM quarantine", in: database) == "0")
        try server.run("ALTER TABLE readings DROP COLUMN site", in: database)
        #expect(try await store.commit(transaction).stored == 10)
        await store.close()
    }

    /// An invalid device name, which only a bug could produce, does not block other readings.
    @Test func aNameWithANulIsSetAside() async throws {
        let server = try Server.shared()
        let database = try server.database()
        let store = try Server.store(server.address(database))
        _ = try await store.prepare()
        let log = LogID(high: 1, low: 1)
        _ = try await store.register(log: log, node: "n\u{0}0", by: PostgresWork.writer, replacing: nil)
        let bad = Series(device: DeviceID(unchecked: "a\u{0}b"), metric: Metric(unchecked: "m"))
        let readings = [bad, PostgresWork().series(0), bad].map { Reading(series: $0, time: .epoch, value: 1) }
        let batch = ScoredBatch(
            position: .start, readings: ReadingBatch(receivedAt: .epoch, readings: readings),
            verdicts: VerdictBatch(repeating: .learning, count: readings.count))
        let row = try await store.commit(
            StoreTransaction(
                log: log, writer: PostgresWork.writer, start: .start, end: batch.end, batches: [batch], damaged: 0,
                accepted: batch.end))
        #expect(row.stored == 1 && row.discarded == 2)
        await #expect(throws: StoreError.self) {
            _ = try await store.history(of: bad, from: .epoch, to: .distantFuture, after: nil, limit: 1)
        }
        #expect(try await store.device(bad.device) == nil)
        await store.close()
    }
}
