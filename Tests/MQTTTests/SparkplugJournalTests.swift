import Ports
import Telemetry
import Testing

@testable import MQTT

struct SparkplugJournalTests {
    private actor Journal: JournalService {
        /// How many entries other devices have.
        private let others: [JournalEntry.Kind: Int]
        private(set) var added: [JournalEntry] = []

        init(others: [JournalEntry.Kind: Int] = [:]) { self.others = others }

        var spans: [Range<Int64>] { added.map { $0.span.lowerBound.microseconds..<$0.span.upperBound.microseconds } }

        func journal(_ query: JournalQuery) -> [JournalEntry] {
            guard query.device == nil else { return added.filter(query.admits).reversed() }
            let size = query.kinds.reduce(0) { $0 + others[$1, default: 0] }
            return query.offset < size ? [JournalEntry(.note, Alarm.Remark(by: "Starling", at: .epoch, note: ""))] : []
        }

        func add(_ entry: JournalEntry) -> JournalEntry? {
            let index = Int(entry.id) ?? added.count
            if index == added.count { added.append(entry) }
            (added[index].id, added[index].span) = ("\(index)", entry.span)
            return added[index]
        }

        func withdraw(_ entry: JournalEntry, by name: String) {
            if let index = Int(entry.id) { added[index].withdrawal = entry.remark }
        }

        func delete(_ choice: ReadingChoice, by name: String) -> Int { 0 }
    }

    private func write(_ kind: SparkplugCorrection.Kind, _ spans: Range<Int64>..., to journal: Journal) async throws
        -> Int
    {
        let corrections = spans.map {
            let span = Instant(microseconds: $0.lowerBound)...Instant(microseconds: $0.upperBound - 1)
            return SparkplugCorrection(kind: kind, device: DeviceID(unchecked: "g/e"), span: span)
        }
        return try await SparkplugJournal.write(corrections, to: journal, at: .epoch)
    }

    @Test(arguments: [4_999, 5_000]) func aCrowdedJournalJoinsNotesAndDropsNone(size: Int) async throws {
        let journal = Journal(others: [.note: size])
        #expect(try await write(.unverified, 10..<20, 10..<40, 5..<30, 10..<20, 90..<95, to: journal) == 5)
        #expect(try await write(.shifted, 10..<20, to: journal) == 1)
        #expect(try await write(.strike, 1..<2, 1..<2, to: journal) == 2)
        #expect(await journal.spans == (size < 5_000 ? [5..<40, 90..<95] : [5..<95]) + [10..<20, 1..<2])
    }

    @Test(arguments: [4_999, 5_000]) func strikesWaitForRoom(size: Int) async throws {
        let journal = Journal(others: [.strike: size])
        #expect(try await write(.strike, 1..<2, to: journal) == (size < 5_000 ? 1 : 0))
    }

    @Test func theNotesOfAQuietEdgeNodeJoinWithinAnHour() async throws {
        let (journal, hour) = (Journal(), Int64(3_600_000_000))
        let (soon, late) = (hour..<hour + 1, 3 * hour..<4 * hour)
        _ = try await write(.unconfirmed, 10..<20, soon, late, to: journal)
        #expect(await journal.spans == [10..<soon.upperBound, late])
    }

    @Test func takingBackANoteSparesOnlyItsOwnSpan() async throws {
        let journal = Journal()
        _ = try await write(.unverified, 10..<20, to: journal)
        await journal.withdraw(journal.added[0], by: "Bo")
        _ = try await write(.unverified, 10..<15, 10..<40, 10..<60, to: journal)
        #expect(await journal.spans == [10..<20, 20..<60])
    }
}
