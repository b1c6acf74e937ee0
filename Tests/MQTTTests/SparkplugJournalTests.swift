import Ports
import Telemetry
import Testing

@testable import MQTT

struct SparkplugJournalTests {
    private actor Journal: JournalService {
        private let size: Int
        private(set) var added: [JournalEntry] = []

        init(size: Int) { self.size = size }

        func journal(_ query: JournalQuery) -> [JournalEntry] {
            query.offset < size ? [JournalEntry(.note, Alarm.Remark(by: "Starling", at: .epoch, note: ""))] : []
        }

        func add(_ entry: JournalEntry) -> JournalEntry? {
            added.append(entry)
            return entry
        }

        func withdraw(_ entry: JournalEntry, by name: String) {}
        func delete(_ choice: ReadingChoice, by name: String) -> Int { 0 }
    }

    @Test(arguments: [999, 1_000]) func notesWithoutEvidenceLeaveRoomForStrikes(size: Int) async throws {
        let (journal, time) = (Journal(size: size), Interpreter.receivedAt)
        let corrections = [.unverified, .strike].map {
            SparkplugCorrection(kind: $0, device: DeviceID(unchecked: "g/e"), span: time...time)
        }
        #expect(try await SparkplugJournal.write(corrections, to: journal, at: time) == 2)
        #expect(await journal.added.map(\.kind) == (size < 1_000 ? [.note, .strike] : [.strike]))
    }
}
