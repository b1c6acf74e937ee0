import Ports
import Telemetry
import Testing

@testable import Pipeline

struct JournalTrailTests {
    private let flock = FlockID(high: 1, low: 2)

    private func minute(_ count: Int64) -> Instant { Instant(microseconds: count * 60_000_000) }

    private func entry(_ kind: JournalEntry.Kind = .strike) -> JournalEntry {
        var entry = JournalEntry(kind, Alarm.Remark(by: "anna", at: minute(1), note: "dry"))
        (entry.id, entry.device, entry.link) = ("a", DeviceID(unchecked: "d"), "")
        (entry.span, entry.readings) = (minute(0)..<minute(1), JournalEntry.Readings())
        entry.withdrawal = Alarm.Remark(by: "ben", at: minute(2), note: "")
        return entry
    }

    private func written() -> JournalTrail {
        var trail = JournalTrail()
        _ = trail.due(in: flock, since: minute(0), at: minute(0))
        for kind in [JournalEntry.Kind.strike, .deletion] { trail.note(entry(kind), at: minute(2)) }
        return trail
    }

    @Test func aStepBringsAnEntryBackUntilItIsStoredAlsoAfterALongStop() throws {
        var writer = ByteWriter()
        written().encode(into: &writer)
        var trail = try ByteReader.read(all: writer.bytes) { reader throws(FormatError) in
            try JournalTrail(decoding: &reader)
        }
        let tries = (0..<2).map { _ in trail.due(in: flock, since: minute(99), at: minute(99)) }
        trail.finish()
        let rest = trail.due(in: flock, since: minute(99), at: minute(99))
        #expect(tries == [[entry()], [entry()]] && rest == [] && trail.isEmpty)
    }

    @Test(arguments: [(16, 1), (18, 0)] as [(Int64, Int)])
    func anEntryLastsAsLongAsTheLog(looked: Int64, count: Int) {
        var trail = written()
        let counts = [0, 20].map { trail.due(in: flock, since: minute($0), at: minute(looked)).count }
        #expect(counts == [0, count])
    }

    @Test func aRefusedEntryStaysAndLetsOthersPass() {
        var trail = written()
        trail.note(entry(.note), at: minute(2))
        _ = trail.due(in: flock, since: minute(3), at: minute(3))
        trail.postpone()
        let due = trail.due(in: flock, since: minute(3), at: minute(99))
        #expect(due.map(\.kind) == [.note, .strike])
    }

    @Test func theStoreOfAnotherFlockGetsNothing() {
        var trail = written()
        let due = trail.due(in: FlockID(high: 3, low: 4), since: minute(3), at: minute(3))
        #expect(due == [])
    }
}
