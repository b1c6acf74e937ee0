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

    private func steady(for seconds: Int, nextSeq: Int = 2) throws -> Bench {
        var bench = try Bench()
        bench.send("NBIRTH", value(1, at: 0))
        for _ in 1..<nextSeq { bench.send("NDATA", value(2, at: 0)) }
        bench.wait(seconds)
        return bench
    }

    private func struck(_ bench: inout Bench, _ kind: SparkplugCorrection.Kind = .strike) -> [ClosedRange<Int64>] {
        func second(_ time: Instant) -> Int64 { (time.microseconds(since: Interpreter.receivedAt) + 500) / 1_000_000 }
        return (0..<20).flatMap { _ in
            bench.wait(1)
            let strikes = bench.reader.sparkplug.corrections(bench.now)
            #expect(bench.reader.sparkplug.corrections(bench.now) == strikes, "a failed write must lose none")
            bench.reader.sparkplug.settle(strikes)
            return strikes.filter { $0.kind == kind }.map { second($0.span.lowerBound)...second($0.span.upperBound) }
        }
    }

    @Test(arguments: [0, 1] as [UInt64], [false, true])
    func onlyAGapStrikesRepetitions(lost: UInt64, changesReader: Bool) throws {
        var bench = try steady(for: 100, nextSeq: 30)
        if changesReader { try bench.changeReader(after: 1, isFinal: false) }
        bench.seq += lost
        bench.send("NDATA", value(3, at: 100))
        #expect(struck(&bench) == (lost == 0 ? [] : [30...(changesReader ? 101 : 90)]))
    }

    @Test(arguments: [2, 3] as [UInt64]) func aBirthWithTheSameValuesLeavesOnlyANote(born: UInt64) throws {
        var bench = try steady(for: 100)
        bench.send("NBIRTH", value(born, at: 100))
        var copy = bench
        #expect(struck(&copy, .unconfirmed) == (born == 2 ? [30...90] : []))
        #expect(struck(&bench) == (born == 2 ? [] : [30...90]))
    }

    @Test func theStrikesOfADeathOutlastTheReader() throws {
        var bench = try steady(for: 310)
        bench.send("NDEATH", value(0, at: 0))
        try bench.changeReader(after: 1)
        #expect(struck(&bench) == [30...300])
    }

    @Test func strikesSpareLateChanges() throws {
        var bench = try steady(for: 130)
        let changes = [10, 60, 100, 130].flatMap { bench.send("NDATA", value(3, at: $0)).samples.compactMap(\.time) }
        #expect(!changes.isEmpty && !changes.contains { SparkplugRun(at: $0).isPresumed })
        #expect(struck(&bench) == [30...120])
    }

    @Test func theStampsOfALongDelayProveNoRepetition() throws {
        var bench = try steady(for: 200)
        for time: Int64 in [100, 120] { bench.send("DDATA", value(7, at: time)) }
        bench.send("NDATA", value(3, at: 130))
        #expect(struck(&bench) == [30...180])
    }

    @Test func aSlightlyLateChangeProvesTheTimeBeforeIt() throws {
        var bench = try steady(for: 125)
        bench.send("NDATA", value(3, at: 110))
        #expect(struck(&bench) == [116...120])
    }

    @Test(arguments: ["death", "birth", "lost session", "gap while away", "gap"])
    func aLossCanBeOfAnyAge(event: String) throws {
        var bench = try steady(for: 910)
        let quiet = bench.reader.sparkplug.corrections(bench.now)
        #expect(quiet.map(\.kind) == [.unconfirmed])
        bench.reader.sparkplug.settle(quiet)
        if event == "death" { bench.send("NDEATH", value(0, at: 0)) }
        if event == "birth" { bench.send("NBIRTH", value(3, at: 910)) }
        if event.contains(" ") { try bench.changeReader(after: 3_600, hasSession: event != "lost session") }
        bench.seq += 1
        if event.contains("gap") { bench.send("NDATA", value(3, at: bench.seconds)) }
        var copy = bench
        #expect(struck(&bench) == [30...900])
        #expect(struck(&copy, .unconfirmed) == [])
    }

    @Test(arguments: [2, 3] as [UInt64]) func aStrikeOutlastsTheReaderUnlessABirthConfirmsTheValues(born: UInt64) throws
    {
        var bench = try steady(for: 910)
        bench.send("NBIRTH", value(born, at: 910))
        try bench.changeReader(after: 1)
        #expect(struck(&bench) == (born == 2 ? [] : [30...900]))
    }

    @Test(arguments: [150, 200] as [Int64])
    func aQueueCannotRuleOutABirthBeforeItsFirstMessage(sent: Int64) throws {
        var bench = try steady(for: 100)
        try bench.changeReader(after: 100)
        bench.send("NDATA", value(3, at: sent))
        #expect(struck(&bench) == [30...90])
    }

    @Test(
        arguments: [(2, [1], true), (2, [20, 0], true), (30, [20], false), (30, [20, 20], true)]
            as [(Int, [Int64], Bool)], [false, true])
    func aSeqProvesNothingIfANewSessionCanHaveReachedIt(row: (Int, [Int64], Bool), isFinal: Bool) throws {
        let (seq, absences, isStruck) = row
        var bench = try steady(for: 100, nextSeq: seq)
        for absence in absences {
            try bench.changeReader(after: absence, isFinal: isFinal)
            bench.wait(3)
        }
        bench.send("NDATA", value(3, at: bench.seconds))
        #expect(struck(&bench).map(\.lowerBound) == (isStruck ? [30] : []))
    }

    @Test func aQueueSaysNothingAboutAnEarlierAbsence() throws {
        var bench = try steady(for: 100)
        try bench.changeReader(after: 10)
        bench.wait(10)
        try bench.changeReader(after: 100)
        bench.send("NDATA", value(3, at: 150))
        #expect(struck(&bench) == [30...90])
    }

    @Test func theQueueOfAStallSaysNothingAboutAnEarlierAbsence() throws {
        var bench = try steady(for: 100)
        try bench.changeReader(after: 10)
        bench.wait(10)
        bench.seconds += 100
        bench.send("NDATA", value(3, at: 150))
        #expect(struck(&bench) == [30...90])
    }

    @Test(arguments: [10, 1_000]) func aFullQueueMayHideABirth(queued: Int) throws {
        var bench = try steady(for: 100)
        bench.seconds += 60
        for _ in 0..<queued { bench.reader.sparkplug.listening.count(at: bench.time, bench.now) }
        bench.wait(10)
        bench.send("NDATA", value(3, at: bench.seconds))
        #expect(struck(&bench) == (queued == 10 ? [] : [30...90]))
    }

    @Test(arguments: [2, 3] as [UInt64]) func aRebirthTellsWhatSeqCannot(born: UInt64) throws {
        var bench = try steady(for: 100)
        try bench.changeReader(after: 100)
        bench.send("DDATA", value(7, at: 200))
        bench.wait(3, mayCommand: true)
        #expect(bench.commands.count == 1)
        bench.send("NBIRTH", value(born, at: 203))
        #expect(struck(&bench) == (born == 2 ? [] : [30...90]))
    }

    @Test(arguments: [1, 100] as [UInt64]) func aClockThatGoesBackToTheBirthHidesNoGap(lost: UInt64) throws {
        var bench = try steady(for: 100)
        bench.seq += lost
        #expect(bench.send("NDATA", value(3, at: -2)).values.unstored.entries.contains { $0.field == "seq" })
        #expect(struck(&bench) == [30...90] && !bench.wait(60).contains("t=2.0"))
    }

    @Test func readingsBeyondTheLimitOfStrikesGetANote() {
        var (unproven, all) = (SparkplugUnproven(), [SparkplugCorrection]())
        let times = (1...300).map { (second: Int64) in Instant(microseconds: second * 1_000_000) }
        for time in times { unproven.add(SparkplugRun(at: time), of: DeviceID(unchecked: "g/e"), digest: nil) }
        unproven.doubtAll(unlessReborn: false)
        for now: Int64 in [0, 10_000_000] { unproven.collect(into: &all, limit: 300, Moment(microseconds: now)) }
        #expect(all.count == 257 && all.last?.kind == .unconfirmed && all.last?.span == times[0]...times[43])
    }

    @Test func nothingIsPresumedOfADeviceThatTheStoreLacks() throws {
        var bench = try steady(for: 1)
        bench.hasStore = false
        bench.send("DBIRTH", value(7, at: 1))
        #expect(bench.wait(100) == ["t=2.0", "sparkplug_online=1.0"])
        bench.hasStore = true
        #expect(bench.wait(1).contains("t=7.0"))
    }

    @Test(arguments: [false, true]) func aStateThatIsNotContinuedKeepsItsStrikes(isLoadedLate: Bool) throws {
        var bench = try steady(for: 100)
        var stored = bench.reader.sparkplug.takeRecords(isFinal: true, bench.now)
        bench.reader = try Interpreter()
        bench.reader.sparkplug.resume(hasSession: true, at: bench.time, bench.now)
        if isLoadedLate { bench.send("NDATA", value(3, at: 100)) } else { stored.states["listening"] = "0" }
        bench.reader.sparkplug.adopt(stored)
        #expect(struck(&bench) == [30...90])
    }

    @Test(arguments: [90, 150] as [Int64], [false, true])
    func onlyAMessageFromTheAbsenceShowsThatTheBrokerQueues(sent: Int64, isFinal: Bool) throws {
        var bench = try steady(for: 100)
        try bench.changeReader(after: 100, isFinal: isFinal)
        bench.send("NDATA", value(3, at: sent))
        #expect(bench.wait(70).contains("t=3.0") == (sent == 150))
    }

    @Test(arguments: [(1, "DDATA", false), (2, "DDATA", true), (1, "NDATA", true)] as [(UInt64, String, Bool)])
    func aBirthClosesAGapUnlessAChangeCanHaveBeenUndone(lost: UInt64, next: String, isStruck: Bool) throws {
        var bench = try steady(for: 100)
        bench.seq += lost
        bench.send(next, value(2, at: 100))
        bench.wait(6)
        bench.send("NBIRTH", value(2, at: 106))
        #expect(struck(&bench) == (isStruck ? [30...90] : []))
    }

    @Test(arguments: [0, 1] as [UInt64], [25, 100] as [Int64])
    func theNextReaderDoubtsWhatACrashedOneHasNotSaved(lost: UInt64, back: Int64) throws {
        var bench = try steady(for: 5, nextSeq: 30)
        try bench.changeReader(after: back - 5, isFinal: false)
        try bench.changeReader(after: 0)
        bench.seq += lost
        bench.send("NDATA", value(3, at: back))
        #expect(struck(&bench) == (lost == 0 && back == 25 ? [] : [6...back]))
    }

    @Test(arguments: [-20, 8, 100] as [Int64], [false, true])
    func onlyALargeStepOfTheClockLeavesANote(step: Int64, changesReader: Bool) throws {
        var bench = try steady(for: 0)
        for count in 1...30 {
            bench.wait(10)
            bench.send("NDATA", value(3, at: bench.seconds + (count < 10 ? 0 : step)))
        }
        if changesReader { try bench.changeReader(after: 1) }
        #expect(struck(&bench, .shifted) == (step == 100 ? [50...140] : []))
    }

    @Test func theNoteOfWrongTimesOutlastsTheReader() throws {
        var bench = try steady(for: 5)
        try bench.changeReader(after: 195)
        bench.send("NDATA", value(3, at: 100))
        bench.wait(20)
        bench.send("NDATA", value(4, at: 120))
        try bench.changeReader(after: 1, isFinal: false)
        #expect(struck(&bench, .shifted).map { $0.contains(100) && $0.contains(200) } == [true])
    }

    @Test(arguments: [true, false]) func olderRecordsGiveNoWrongTime(hasState: Bool) throws {
        var bench = try steady(for: 0)
        var stored = bench.reader.sparkplug.takeRecords(isFinal: true, bench.now)
        let state = try #require(stored.states["g/e"].flatMap { JSONTree(json: $0) })
        let flat = state.members.flatMap { $0.key == "times" ? $0.value.members : [$0] }
        // Release 0.3 saves only births.
        if hasState { stored.states["g/e"] = JSONTree.object(flat).json } else { stored.states = [:] }
        (bench.reader, bench.seconds) = (try Interpreter(), 200)
        bench.reader.sparkplug.adopt(stored)
        bench.reader.sparkplug.resume(hasSession: true, at: bench.time, bench.now)
        let times = bench.send("NDATA", value(3, at: 100)).samples.map(\.time)
        #expect(times == (hasState ? [Interpreter.receivedAt.advanced(byMicroseconds: 100_000_000)] : []))
        #expect(struck(&bench) == [])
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
