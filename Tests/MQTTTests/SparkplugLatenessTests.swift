import Formats
import Telemetry
import Testing

@testable import MQTT

/// Messages that are late, or only seem so. Times are in seconds by the sender's clock.
struct SparkplugLatenessTests {
    private typealias Bench = SparkplugTests.Bench

    private func value(_ value: UInt64, at time: Int64, name: String? = "t") -> [UInt8] {
        SparkplugTests.field(1, UInt64(Interpreter.receivedAt.microseconds / 1_000 + time * 1_000))
            + SparkplugTests().metric(name, alias: 1, type: 4, value)
    }

    private func born(at time: Int64 = 0) throws -> Bench {
        var bench = try Bench()
        bench.send("NBIRTH", value(1, at: time))
        bench.send("NDATA", value(2, at: time))
        return bench
    }

    @Test(arguments: [10, 40, 240]) func aStragglerIsNotThePresent(overtakenBy count: Int) throws {
        var bench = try born()
        bench.seq += 2
        for _ in 0..<count {
            bench.wait(1)
            bench.send("NDATA", value(3, at: bench.seconds))
        }
        bench.seq = 2
        for _ in 0..<2 { #expect(bench.send("NDATA", value(9, at: 0)).samples == []) }
        #expect(!bench.wait(60).contains("t=9.0"))
    }

    @Test(arguments: [false, true], [false, true])
    func aStragglerThatFitsTheNextSessionIsNotThePresent(dies: Bool, changesReader: Bool) throws {
        var bench = try born()
        bench.wait(100)
        if dies { bench.send("NDEATH", value(0, at: 100)) }
        bench.send("NBIRTH", value(3, at: 100))
        bench.send("NDATA", value(4, at: 100))
        if changesReader { try bench.changeReader(after: 1) }
        let values = bench.send("NDATA", value(9, at: 20)).values
        #expect(values.samples == [] && values.unstored.entries.contains { $0.outcome == .unread })
        #expect(!bench.wait(60).contains("t=9.0"))
    }

    @Test func aStragglerThatHasWaitedForItsTurnIsNotThePresent() throws {
        var bench = try born()
        bench.wait(100)
        bench.seq = 3
        bench.send("NDATA", value(9, at: 0))
        bench.seq = 2
        #expect(bench.send("NDATA", value(3, at: 100)).samples.map(\.value) == [3])
        #expect(!bench.wait(60).contains("t=9.0"))
    }

    @Test func aClockThatIsSetBackAfterABirthLosesNothing() throws {
        var bench = try born()
        bench.wait(100)
        bench.send("NBIRTH", value(3, at: 100))
        bench.send("NDATA", value(4, at: 100))
        bench.wait(1)
        #expect(bench.send("NDATA", value(5, at: -3_600, name: nil)).samples.map(\.time) == [bench.time])
    }

    @Test func aClockThatWasSetBackWithinAGapIsFollowed() throws {
        var bench = try born()
        bench.seq = 100
        let counts = (0..<3).map { _ in
            bench.wait(6)
            return bench.send("NDATA", value(3, at: bench.seconds - 3_600)).samples.count
        }
        #expect(counts == [0, 0, 1])
    }

    @Test(arguments: [-4, 0, 4] as [Int64], [false, true])
    func theGapOfACrashMayHideABirth(lead: Int64, isQueued: Bool) throws {
        var bench = try born(at: lead)
        try bench.changeReader(after: 2, isFinal: false)
        bench.seq += 1
        bench.send("NDATA", value(3, at: lead + (isQueued ? 1 : 2), name: nil))
        #expect(!bench.wait(10).contains("t=3.0") && bench.reader.sparkplug.troubles.count == 1)
    }

    @Test(arguments: [("NDEATH", "session"), ("NBIRTH", "session"), ("NDATA", "message")])
    func aWarningSaysSinceWhenRepetitionsAreInDoubt(kind: String, field: String) throws {
        var bench = try born()
        bench.wait(100)
        let notes = bench.send(kind, value(3, at: 0)).values.unstored.entries
        #expect(notes.filter { $0.field == field }.map(\.sample) == ["\(Interpreter.receivedAt)"])
    }

    @Test(arguments: ["DBIRTH", "NBIRTH"], [false, true])
    func aBirthThatItsDeathOvertookIsNotRepeated(kind: String, changesReader: Bool) throws {
        var bench = try born()
        bench.wait(10)
        bench.send("NDEATH", value(0, at: 10))
        if changesReader { try bench.changeReader(after: 1) }
        #expect(bench.send(kind, value(3, at: 8)).samples.map(\.value) == [3])
        #expect(bench.wait(200) == [] && bench.silent.count == 1)
    }

    @Test(arguments: [("NBIRTH", 0), ("DBIRTH", 40)]) func aBirthAfterADeathIsRepeated(kind: String, pause: Int) throws
    {
        var bench = try born()
        bench.send("NDEATH", value(0, at: 0))
        bench.wait(pause)
        bench.send(kind, value(3, at: bench.seconds))
        #expect(bench.wait(60).contains("t=3.0"))
    }

    @Test(arguments: [false, true]) func aMessageBeforeADroppedOneIsNotThePresent(isReadable: Bool) throws {
        var bench = try born()
        bench.seq += 1
        bench.send("NDATA", value(3, at: 0))
        bench.send("NDATA", isReadable ? value(4, at: -3_600) : [0x12, 0x7F])
        #expect(bench.wait(10).contains("t=3.0"))
        #expect(!bench.wait(100).contains("t=3.0"))
    }

    @Test(arguments: [0, -50] as [Int64], [false, true])
    func aWarningNamesTheSpanOfAClockThatChangedUnseen(lead: Int64, changesReader: Bool) throws {
        var bench = try born()
        try bench.changeReader(after: 200)
        #expect(bench.send("NDATA", value(3, at: 150)).samples.count == 1)
        if changesReader { try bench.changeReader(after: 1) }
        let span = "\(Interpreter.receivedAt.advanced(byMicroseconds: -30_000_000))/\(bench.time)"
        bench.wait(10)
        let notes = bench.send("NDATA", value(4, at: bench.seconds + lead)).values.unstored.entries
        #expect(notes.filter { $0.field == "clock" }.map(\.sample) == (lead == 0 ? [] : [span]))
    }

    @Test func anUndisturbedSessionHasNoWarning() throws {
        var bench = try Bench()
        for kind in ["NBIRTH", "DBIRTH", "DDATA", "DBIRTH", "NDATA", "DDEATH", "DBIRTH"] {
            #expect(bench.send(kind, value(1, at: bench.seconds)).values.unstored.entries.isEmpty)
            bench.wait(100)
        }
    }

    @Test func aSmallStepOfTheClockDoesNotExplainALongDelay() throws {
        var bench = try born()
        bench.wait(200)
        #expect(bench.send("NDATA", value(3, at: -10)).samples == [])
    }

    @Test func aClockIsNotMeasuredAmongLateMessages() throws {
        var bench = try born()
        bench.wait(200)
        for time: Int64 in [10, 3_620, 3_800] { #expect(bench.send("NDATA", value(3, at: time)).samples == []) }
        bench.wait(5)
        #expect(bench.send("NDATA", value(4, at: 3_805)).samples.map(\.time) == [bench.time])
    }

    @Test func oneStampCannotMeasureAChangedClock() throws {
        var bench = try born()
        bench.wait(200)
        let values = bench.send("NDATA", value(3, at: 3_610)).values
        #expect(values.samples == [] && values.unstored.entries.contains { $0.field == "message" })
        #expect(bench.wait(3).contains("t=3.0"))
    }

    @Test func twoEqualDelaysAreNoChangeOfTheClock() throws {
        var bench = try born()
        let counts = (0..<3).map { _ in
            bench.wait(60)
            return bench.send("NDATA", value(3, at: bench.seconds - 50)).samples.count
        }
        #expect(counts == [0, 0, 1])
    }

    @Test(arguments: [0, 20, 3_600, -3_600] as [Int64]) func aSteadyClockKeepsBacklogAndHistory(lead: Int64) throws {
        var bench = try born(at: lead)
        bench.wait(5)
        bench.send("NDATA", value(3, at: lead + 5))
        try bench.changeReader(after: 300)
        let start = Interpreter.receivedAt
        let past =
            SparkplugTests.field(5, 1) + SparkplugTests.field(3, UInt64(start.microseconds / 1_000 + lead * 1_000))
        let payloads = [value(4, at: lead + 10), SparkplugTests().metric("t", 5, past), value(6, at: lead + 200)]
        let times = payloads.flatMap { bench.send("NDATA", $0).samples.compactMap(\.time) }
        #expect(times.map { $0.microseconds(since: start) / 1_000_000 } == [10, 0, 200])
    }

    @Test func theAnswerToARebirthDoesNotPassForABacklog() throws {
        var bench = try born()
        try bench.changeReader(after: 300)
        for _ in 0..<3 where bench.commands.isEmpty { bench.wait(1, mayCommand: true) }
        #expect(bench.commands.count == 1)
        #expect(bench.send("NBIRTH", value(3, at: 150)).samples == [] && bench.wait(3).contains("t=3.0"))
    }

    @Test(arguments: [0, -55] as [Int64]) func aFreshMessageChecksTheClockForThoseThatWait(lead: Int64) throws {
        var bench = try born()
        try bench.changeReader(after: 300)
        bench.seq += 1
        bench.send("NDATA", value(3, at: 200 + lead))
        bench.wait(3)
        #expect(bench.send("NBIRTH", value(4, at: 303 + lead)).samples.map(\.value) == (lead == 0 ? [3, 4] : []))
    }

    @Test func twoBirthsMayHaveTheSameBytes() throws {
        var bench = try born()
        bench.send("NBIRTH", value(1, at: 0))
        #expect(bench.send("NDATA", value(3, at: 0, name: nil)).samples.last?.value == 3)
    }

    @Test func aLagThatOutlastsTheQueueIsInDoubt() throws {
        var bench = try born()
        bench.wait(200)
        for time: Int64 in [10, 100] { bench.send("NDATA", value(3, at: time)) }
        bench.wait(12)
        #expect(bench.send("NDATA", value(4, at: 170)).samples == [])
    }

    @Test func aMessageFromBeforeAnAbsenceConfirmsNothing() throws {
        var bench = try born()
        bench.seq += 1
        bench.send("NDATA", value(3, at: 0))
        try bench.changeReader(after: 100)
        #expect(bench.wait(10).contains("t=3.0") && !bench.wait(60).contains("t=3.0"))
    }

    @Test func aBusySendersSeqMayHaveGoneAround() throws {
        var bench = try born()
        for _ in 0..<40 {
            bench.wait(1)
            bench.send("NDATA", value(3, at: bench.seconds))
        }
        try bench.changeReader(after: 256)
        bench.send("NDATA")
        #expect(!bench.wait(60).contains("t=3.0"))
    }

    @Test func aQueueThatDrainsSlowlyIsNotThePresent() throws {
        var bench = try born()
        bench.wait(200)
        bench.send("NDATA", value(3, at: 10))
        bench.send("NDATA", value(4, at: 50))
        #expect(!bench.wait(10).contains("t=4.0"))
        #expect(bench.wait(10).contains("t=4.0"))
    }
}
