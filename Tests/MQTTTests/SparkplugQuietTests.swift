import Formats
import MQTTCore
import Telemetry
import Testing

@testable import MQTT

/// An edge node that stays connected and sends nothing, so that no `seq` shows a lost change. Times are in seconds.
struct SparkplugQuietTests {
    private struct Door {
        var bench: SparkplugTests.Bench
        var value: UInt64 = 0
        var answers = true
        private(set) var asked: [Int64] = []
        private var marks: [SparkplugCorrection] = []

        init() throws {
            bench = try .init()
            send("NBIRTH")
        }

        mutating func send(_ kind: String) {
            let stamp = SparkplugTests.field(1, UInt64(bench.time.microseconds / 1_000))
            bench.send(kind, stamp, SparkplugTests().metric("door", type: 4, value))
        }

        /// Sends data every 20 s, with a `seq` of its own making.
        /// - Returns: The fields of the warnings.
        @discardableResult
        mutating func chatter(until end: Int64, mayCommand: Bool = false, seq: (UInt64) -> UInt64?) -> Set<String> {
            var fields: Set<String> = []
            while bench.seconds < end {
                run(until: bench.seconds + 20, mayCommand: mayCommand)
                let payload =
                    SparkplugTests.field(1, UInt64(bench.time.microseconds / 1_000))
                    + SparkplugTests.field(3, seq(UInt64(bench.seconds / 20)))
                let meaning = bench.reader.meaning(
                    of: MQTTMessage("spBv1.0/g/NDATA/e", payload), receivedAt: bench.time, bench.now)
                fields.formUnion(meaning.values.unstored.entries.map(\.field))
            }
            return fields
        }

        mutating func run(until end: Int64, mayCommand: Bool = true) {
            while bench.seconds < end {
                bench.wait(1, mayCommand: mayCommand)
                if bench.commands.popLast() != nil {
                    asked.append(bench.seconds)
                    if answers { send("NBIRTH") }
                }
                let due = bench.reader.sparkplug.corrections(bench.now)
                bench.reader.sparkplug.settle(due)
                marks += due
            }
        }

        func spans(_ kind: SparkplugCorrection.Kind) -> [ClosedRange<Int64>] {
            func second(_ time: Instant) -> Int64 {
                (time.microseconds(since: Interpreter.receivedAt) + 500) / 1_000_000
            }
            return marks.filter { $0.kind == kind }.map { second($0.span.lowerBound)...second($0.span.upperBound) }
        }
    }

    @Test func aChangeThatIsLostAfterOneCheckShowsAtTheNext() throws {
        var door = try Door()
        door.run(until: 400)
        door.value = 1
        door.run(until: 700)
        #expect(door.asked == [330, 660] && door.spans(.strike) == [360...660])
        #expect(door.bench.wait(30) == ["door=1.0", "sparkplug_online=1.0"])
    }

    @Test func anEdgeNodeThatSendsIsNeitherAskedNorNoted() throws {
        var door = try Door()
        for count: Int64 in 1...4 {
            door.run(until: count * 290)
            door.send("NDATA")
        }
        #expect(door.asked == [] && door.spans(.unconfirmed) == [])
    }

    @Test func checksDoNotDelayTheRequestAfterAGap() throws {
        var door = try Door()
        door.run(until: 2_020)
        door.bench.seq += 1
        door.send("NDATA")
        door.run(until: 2_030)
        #expect(door.asked == [330, 660, 990, 1_320, 1_650, 1_980, 2_025])
    }

    @Test func anUnansweredCheckIsRepeatedAndRaisesNoSilence() throws {
        var door = try Door()
        door.answers = false
        door.run(until: 800)
        #expect(door.asked == [330, 360, 420, 540, 780] && door.bench.silent == [])
    }

    @Test func aLostAnswerHidesNoChangeBehindAFittingSeq() throws {
        var door = try Door()
        (door.value, door.answers) = (1, false)
        door.run(until: 430)
        door.bench.send("NDATA")
        door.answers = true
        door.run(until: 560)
        #expect(door.spans(.unconfirmed) == [30...480] && door.spans(.unverified).first == 450...480)
        #expect(door.spans(.disputed) == [450...540])
    }

    @Test func aValueThatDriftsKeepsItsHistory() throws {
        var door = try Door()
        for count: Int64 in 1...4 {
            door.value += 1
            door.run(until: count * 330 + 20)
            let saved = door.bench.reader.sparkplug.edges["g/e"]?.timeline.unproven.tree
            door.bench.reader.sparkplug.edges["g/e"]?.timeline.unproven = SparkplugUnproven(saved)
        }
        #expect(door.spans(.strike) == [30...330, 360...660])
        #expect(door.spans(.unconfirmed) == [690...990, 1_020...1_320])
    }

    @Test func withoutRebirthsANoteGrowsAndAnAlarmFollows() throws {
        var door = try Door()
        door.run(until: 600, mayCommand: false)
        #expect(door.asked == [] && door.spans(.unconfirmed) == [30...480, 30...750])
        door.bench.seconds = 21_600
        for (end, count) in [(21_629, 0), (21_630, 1)] as [(Int64, Int)] {
            door.run(until: end, mayCommand: false)
            #expect(door.bench.reader.sparkplug.troubles.count == count)
        }
        door.send("NDATA")
        #expect(door.bench.reader.sparkplug.troubles == [])
    }

    @Test func theWaitIsThatOfTheOldestOpenReading() {
        let times = (0...3).map { Interpreter.receivedAt.advanced(byMicroseconds: $0) }
        let ids = (0...2).map { DeviceID(unchecked: "g/e/\($0)") }
        var unproven = SparkplugUnproven()
        for (id, time) in zip(ids, times) { unproven.add(SparkplugRun(at: time), of: id, digest: nil) }
        #expect(unproven.wait(at: times[3]) == 3 && SparkplugUnproven(unproven.tree).wait(at: times[3]) == 3)
        unproven.doubt(ids[0])
        #expect(unproven.wait(at: times[3]) == 2)
        unproven.prove(until: times[1])
        #expect(unproven.wait(at: times[3]) == 1)
        unproven.doubtAll(unlessReborn: false)
        #expect(unproven.wait(at: times[3]) == 0)
    }

    @Test(arguments: ["constant", "absent", "partly absent"])
    func aSeqThatDoesNotCountProvesNothing(kind: String) throws {
        func seq(_ count: UInt64) -> UInt64? {
            kind == "constant" ? 0 : kind == "absent" || count % 2 == 1 ? nil : count / 2
        }
        var door = try Door()
        #expect(door.chatter(until: 400, seq: seq) == ["seq"])
        #expect(door.spans(.unconfirmed) == [20...439])
        let saved = door.bench.reader.sparkplug.edges["g/e"]?.timeline.unproven.tree
        door.bench.reader.sparkplug.edges["g/e"]?.timeline.unproven = SparkplugUnproven(saved)
        door.run(until: 425, mayCommand: false)
        door.send("NDEATH")
        door.run(until: 440, mayCommand: false)
        #expect(door.spans(.strike) == [401...420] && door.spans(.unconfirmed).last == 20...420)
    }

    @Test(arguments: [0, 2, 100] as [UInt64]) func aSeqThatSticksOrLeapsEndsTheRepetitions(step: UInt64) throws {
        var door = try Door()
        door.chatter(until: 100) { 1 + ($0 - 1) * step }
        #expect(door.bench.wait(60) == ["sparkplug_online=1.0"])
    }

    @Test(arguments: [true, false]) func withoutSeqALostChangeIsFetchedOrAnAlarmFollows(mayCommand: Bool) throws {
        var door = try Door()
        door.value = 1
        door.chatter(until: 400, mayCommand: mayCommand) { _ in nil }
        if mayCommand { return #expect(door.asked == [320] && door.bench.wait(30).contains("door=1.0")) }
        door.bench.seconds = 21_600
        door.chatter(until: 21_640) { _ in nil }
        #expect(door.bench.reader.sparkplug.troubles.count == 1)
    }

    @Test func withoutSeqValuesThatComeAgainNeedNoCheck() throws {
        var door = try Door()
        for count: Int64 in 1...10 {
            door.run(until: count * 60)
            door.bench.seq = 0
            door.send("NDATA")
        }
        #expect(door.asked == [] && door.spans(.strike) == [])
        #expect(door.spans(.unconfirmed) == (1...9).map { (count: Int64) in (count * 60 - 30)...(count * 60) })
    }

    @Test func withoutSeqADeadDeviceWaitsForNoProof() throws {
        var door = try Door()
        door.bench.send("NBIRTH")
        for (kind, end) in [("DBIRTH", 70), ("DDEATH", 500)] as [(String, Int64)] {
            door.bench.seq = 0
            door.send(kind)
            door.run(until: end)
        }
        #expect(door.asked == [] && door.spans(.unconfirmed) == [30...60])
    }

    @Test(arguments: [670, 900] as [Int64]) func anEdgeNodeThatStopsAnsweringFallsSilent(deafUntil: Int64) throws {
        var door = try Door()
        door.run(until: 400)
        door.answers = false
        door.run(until: deafUntil)
        door.answers = true
        door.run(until: 900)
        #expect(door.bench.silent == (deafUntil == 900 ? ["g/e"] : []))
        door.run(until: 1_200)
        #expect(door.bench.wait(30) == ["door=0.0", "sparkplug_online=1.0"])
    }

    @Test func theNextReaderNotesWhatItNoLongerRepeats() throws {
        var door = try Door()
        door.run(until: 100)
        try door.bench.changeReader(after: 5)
        door.run(until: 400, mayCommand: false)
        #expect(door.spans(.unconfirmed) == [30...120])
    }

    @Test func aFleetIsAskedSlowlyAndTheLongestWaitFirst() throws {
        var bench = try SparkplugTests.Bench()
        for names in ["xyz", "abc"] {
            for name in names {
                let birth = MQTTMessage("spBv1.0/g/NBIRTH/\(name)", SparkplugTests().metric("door", type: 4, 0))
                _ = bench.reader.meaning(of: birth, receivedAt: bench.time, bench.now)
                bench.reader.sparkplug.beginSave(of: "g/\(name)", isFinal: false)
                bench.reader.sparkplug.endSave(of: "g/\(name)")
            }
            bench.wait(340)
        }
        let rounds = (0..<4).map { _ in
            bench.wait(1, mayCommand: true)
            return String(exchange(&bench.commands, with: []).compactMap(\.topic.last))
        }
        #expect(rounds == ["xy", "za", "bc", ""])
    }
}
