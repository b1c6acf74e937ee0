import Ports
import Telemetry
import Testing

@testable import Pipeline

struct InheritedImportsTests {
    private let store = MemoryStore()
    private let now = Instant(microseconds: 100 * CalendarUnit.day.length)

    private func day(_ number: Int64) -> Instant { Instant(microseconds: number * CalendarUnit.day.length) }

    private func batch(_ device: String, days: Int64...) -> ReadingBatch {
        let series = Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: "t"))
        return ReadingBatch(receivedAt: now, readings: days.map { Reading(series: series, time: day($0), value: 1) })
    }

    private func lines(after batches: ReadingBatch...) async throws -> [String] {
        try await InheritedImports.note(batches, of: LogID(high: 1, low: 2), in: store)
        return try await store.journal(JournalQuery(.import)).flatMap { entry in
            entry.importedSpans.parts.map {
                "\(entry.remark.by) \($0.text) \($1[0].span.length / CalendarUnit.day.length)"
            }
        }.sorted()
    }

    @Test func readingsWithoutALineGetOneThatGrows() async throws {
        #expect(try await lines(after: batch("live", days: 100)) == [])
        #expect(try await lines(after: batch("a", days: 1, 2, 3)) == ["anybody a 2"])
        #expect(try await lines(after: batch("a", days: 4), batch("b", days: 4, 5)) == ["anybody a 3", "anybody b 1"])
    }

    @Test func theSendersOwnLineIsEnough() async throws {
        var own = JournalEntry(.import, Alarm.Remark(by: "anna", at: now, note: ""))
        own.importedSpans = ImportedSpans(pastIn: batch("a", days: 1, 2, 3))
        _ = try await store.add(own)
        #expect(try await lines(after: batch("a", days: 2, 3)) == ["anna a 2"])
        #expect(try await lines(after: batch("a", days: 3, 4)) == ["anna a 2", "anybody a 1"])
    }
}
