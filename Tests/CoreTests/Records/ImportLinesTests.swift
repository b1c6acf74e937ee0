import Ports
import Telemetry
import Testing

struct ImportLinesTests {
    private static let day = 86_400
    private var lines = ImportLines()

    private func time(_ second: Int) -> Instant { Instant(microseconds: Int64(20_000 * Self.day + second) * 1_000_000) }

    private mutating func send(
        _ device: String, _ seconds: [Int], at now: Int, by name: String = "Anna", isHistory: Bool = true
    ) {
        let series = Series(device: DeviceID(unchecked: device), metric: Metric(unchecked: "t"))
        let batch = ReadingBatch(
            receivedAt: time(now), readings: seconds.map { Reading(series: series, time: time($0), value: 1) })
        guard case let spans = ImportedSpans(pastIn: isHistory ? batch.markedAsHistory() : batch), !spans.parts.isEmpty
        else {
            return
        }
        lines.note(spans, by: name, at: time(now)) { "\(name) \(now)" }
    }

    private mutating func write() -> [JournalEntry] {
        let due = lines.unwritten
        for (entry, revision) in due { lines.noteWritten(entry.id, revision: revision) }
        return due.map(\.entry).sorted { $0.id < $1.id }
    }

    @Test mutating func historyAndOldReadingsGetALineButABacklogNone() {
        send("a", [-60], at: 0)
        send("a", [-Self.day + 60], at: 0, isHistory: false)
        #expect(write().isEmpty)
        send("a", [-5_000, -4_000, -60], at: 0)
        send("b", [-2 * Self.day, -5_000], at: 0, by: "Bo", isHistory: false)
        #expect(
            write().map { [$0.span.lowerBound, $0.span.upperBound.advanced(byMicroseconds: -1)] } == [
                [time(-5_000), time(-4_000)], [time(-2 * Self.day), time(-2 * Self.day)],
            ])
    }

    @Test mutating func theRequestsOfAnHourWidenOneEntryWithEachDevicesOwnTimes() {
        send("a", [-9_000], at: 0)
        let first = write()
        send("b", [-90_000], at: 10)
        send("a", [-8_000], at: 20)
        send("a", [-7_000], at: 3_600)
        let (later, none) = (write(), write())
        #expect(later.map(\.id) == first.map(\.id) + ["Anna 3600"] && none.isEmpty)
        let lengths = later[0].importedSpans.parts.map { "\($0) \($1[0].span.length / 1_000_000)" }
        #expect(lengths.sorted() == ["a 1000", "b 0"])
    }

    @Test mutating func readingsThatLieOrArriveApartAreParts() {
        send("a", [-70 * Self.day, -9_000], at: 0)
        send("a", [-8_000], at: 61)
        #expect(write()[0].importedSpans.parts.values.joined().map(\.at) == [0, 0, 61].map(time))
        send("a", (1...30).map { -2 * $0 * Self.day }, at: 70)
        let all = write()[0].importedSpans
        #expect(all.parts.values.joined().count == 12)
        let oldest = time(-60 * Self.day)
        #expect(all.covers(ImportedSpans.Part(oldest..<oldest, at: time(70)), of: DeviceID(unchecked: "a")))
    }

    @Test mutating func whileTheStoreIsAwayTheEntriesStopGrowingInNumberAndLoseNothing() {
        for hour in 0..<1_500 { send("d\(hour)", [-9_000], at: 3_600 * hour, by: "key \(hour % 1_200)") }
        let all = write()
        #expect(all.count == 1_001 && all.reduce(0) { $0 + $1.importedSpans.parts.count } == 1_500)
    }
}
