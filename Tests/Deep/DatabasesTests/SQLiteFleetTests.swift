import Ports
import SQL
import Store
import Telemetry
import Testing

@testable import StoreKit

/// Pruning a large fleet in a SQLite store.
@Suite(.timeLimit(.minutes(3))) struct SQLiteFleetTests {
    private let folder: DatabaseFolder

    init() throws {
        folder = try DatabaseFolder()
    }

    @Test func aFullJournalMarksItsOverflowAndTakesAStrikeWhole() async throws {
        let store = try await folder.prepared()
        try RawDatabase(folder.database).execute(
            """
            WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < \(JournalEntry.countMax) - 1)
            INSERT INTO journal (id, kind, start, finish, author, written, words)
            SELECT kind || n, kind, 0, 0, '', 0, '' FROM numbers, (SELECT 'note' AS kind UNION SELECT 'deletion')
            """)
        func entry(_ kind: JournalEntry.Kind, _ id: String, at time: Int64, link: String? = nil) -> JournalEntry {
            var entry = JournalEntry(kind, Alarm.Remark(by: "Bo", at: Instant(microseconds: time), note: ""))
            (entry.id, entry.link) = (id, link)
            return entry
        }
        let lines = [5, 7, 9].map { entry(.deletion, "line \($0)", at: $0) }
        _ = try await store.delete(DeviceID(unchecked: "d"), isKnown: true, leaving: lines)
        let marks = try await store.journal(JournalQuery(.import))
        #expect(marks.map(\.span) == [Instant(microseconds: 7)..<Instant(microseconds: 9)] && marks[0].body.isEmpty)
        #expect(try await store.add(entry(.strike, "last", at: 1)))
        #expect(try await store.add(entry(.strike, "copy", at: 1, link: "last")))
        #expect(try await !store.add(entry(.strike, "next", at: 1)))
    }

    /// Most of the fleet is active, and a hundred devices are pruned.
    @Test func aHundredOfAHundredThousandDevices() async throws {
        let store = try await folder.prepared()
        var row = try await SQLiteWork.register(store)
        let series = (0..<100_000).map {
            Series(device: DeviceID(unchecked: "device-\($0)"), metric: Metric(unchecked: "temperature"))
        }
        for part in 0..<10 {
            let readings = series[(part * 10_000)..<(part * 10_000 + 10_000)].map {
                Reading(series: $0, time: .epoch, value: 1)
            }
            let batch = ScoredBatch(
                position: row.position, readings: ReadingBatch(receivedAt: .epoch, readings: readings),
                verdicts: VerdictBatch(repeating: .learning, count: readings.count))
            row = try await store.commit(
                StoreTransaction(
                    log: SQLiteWork.log, writer: SQLiteWork.writer, start: row.position, end: batch.end,
                    batches: [batch],
                    damaged: 0, accepted: batch.end))
        }
        try RawDatabase(folder.database).execute(
            "UPDATE devices SET last_heard = last_heard - 1000000000 - id WHERE id % 1000 = 7")
        let token = try await store.elect("n0")
        let heard = try #require(try await store.device(series[0].device)).lastHeard
        let old = heard.advanced(byMicroseconds: -500_000_000)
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
    }
}
