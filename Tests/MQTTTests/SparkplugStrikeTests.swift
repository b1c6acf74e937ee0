import Formats
import Telemetry
import Testing

@testable import MQTT

/// What the reader takes back, and what it never takes for the present. Times are in seconds.
struct SparkplugStrikeTests {
    private typealias Bench = SparkplugTests.Bench

    private func value(_ value: UInt64, at time: Int64, session: UInt64 = 5) -> [UInt8] {
        SparkplugTests.field(1, UInt64(Interpreter.receivedAt.microseconds / 1_000 + time * 1_000))
            + SparkplugTests().metric("t", type: 4, value) + SparkplugTests().metric("bdSeq", type: 4, session)
    }

    private func steady(for seconds: Int) throws -> Bench {
        var bench = try Bench()
        bench.send("NBIRTH", value(1, at: 0))
        bench.send("NDATA", value(2, at: 0))
        bench.wait(seconds)
        return bench
    }

    private func struck(_ bench: inout Bench) -> [ClosedRange<Int64>] {
        func second(_ time: Instant) -> Int64 { time.microseconds(since: Interpreter.receivedAt) / 1_000_000 }
        return (0..<20).flatMap { _ in
            bench.wait(1)
            let strikes = bench.reader.sparkplug.strikes(bench.now)
            #expect(bench.reader.sparkplug.strikes(bench.now) == strikes, "a failed write must lose none")
            bench.reader.sparkplug.settle(strikes)
            return strikes.map { second($0.span.lowerBound)...second($0.span.upperBound) }
        }
    }

    @Test(arguments: [0, 1] as [UInt64], [false, true])
    func onlyAGapStrikesRepetitions(lost: UInt64, changesReader: Bool) throws {
        var bench = try steady(for: 100)
        if changesReader { try bench.changeReader(after: 1, isFinal: false) }
        bench.seq += lost
        bench.send("NDATA", value(3, at: 100))
        #expect(struck(&bench) == (lost == 0 ? [] : [30...90]))
    }

    @Test(arguments: [2, 3] as [UInt64]) func aBirthWithTheSameValuesConfirmsThem(born: UInt64) throws {
        var bench = try steady(for: 100)
        bench.send("NBIRTH", value(born, at: 100))
        #expect(struck(&bench) == (born == 2 ? [] : [30...90]))
    }

    @Test func theStrikesOfADeathOutlastTheReaderAndLeaveRoomForHistory() throws {
        var bench = try steady(for: 310)
        bench.send("NDEATH", value(0, at: 0))
        try bench.changeReader(after: 1)
        let singles = stride(from: Int64(150), through: 300, by: 30).map { $0...$0 }
        #expect(struck(&bench) == [30...120] + singles)
    }

    @Test func strikesSpareLateChanges() throws {
        var bench = try steady(for: 130)
        for time: Int64 in [10, 70, 100, 130] { bench.send("NDATA", value(3, at: time)) }
        #expect(struck(&bench) == [30...60, 90...90, 120...120])
    }

    @Test func aStragglerThatPassedForAChangedClockIsStruck() throws {
        var bench = try steady(for: 3)
        #expect(bench.send("NDATA", value(9, at: -60)).samples.map(\.time) == [bench.time])
        bench.wait(2)
        bench.seq -= 1
        bench.send("NDATA", value(3, at: 5))
        #expect(struck(&bench) == [3...3])
    }

    @Test func aStragglerFromJustBeforeTheBirthIsNotThePresent() throws {
        var bench = try steady(for: 10)
        for kind in ["NBIRTH", "NDATA", "NDATA"] { bench.send(kind, value(3, at: 10)) }
        #expect(bench.send("NDATA", value(9, at: 8)).samples == [])
        #expect(!bench.wait(60).contains("t=9.0"))
    }

    @Test(arguments: ["NBIRTH", "NDATA"], [false, true])
    func anOvertakenBirthIsNotThePresent(by kind: String, dies: Bool) throws {
        var bench = try steady(for: 20)
        if dies { bench.send("NDEATH", value(0, at: 0)) }
        bench.seq = 1
        bench.send(kind, value(3, at: 20))
        let values = bench.send("NBIRTH", value(9, at: 10)).values
        #expect(values.samples == [] && values.unstored.count(of: .unread) > 0)
        #expect(!bench.wait(60, mayCommand: true).contains("t=9.0") && !bench.commands.isEmpty)
    }

    @Test(arguments: [(4, -60, false), (6, -60, true), (0, -3_600, true)] as [(UInt64, Int64, Bool)])
    func bdSeqTellsALateBirthFromAChangedClock(session: UInt64, time: Int64, isNew: Bool) throws {
        var bench = try steady(for: 3)
        bench.send("NBIRTH", value(9, at: time, session: session))
        #expect(bench.wait(60).contains("t=9.0") == isNew)
    }
}
