import Formats
import Foundation
import Logging
import Telemetry
import Testing

@testable import MQTT

/// What a later birth takes back. Times are in seconds.
struct SparkplugEvidenceTests {
    private typealias Bench = SparkplugTests.Bench

    private func stamp(_ time: Int64, field: UInt64 = 1) -> [UInt8] {
        SparkplugTests.field(field, UInt64(Interpreter.receivedAt.microseconds / 1_000 + time * 1_000))
    }

    private func metric(_ name: String?, _ alias: UInt64, _ value: UInt64, _ more: [UInt8] = []) -> [UInt8] {
        SparkplugTests().metric(name, alias: alias, type: 4, value, more)
    }

    private func quiet(for seconds: Int) throws -> Bench {
        var bench = try Bench()
        bench.send("NBIRTH", stamp(0), metric("door", 1, 0), metric("leak", 2, 0))
        bench.wait(seconds)
        return bench
    }

    private func struck(_ bench: inout Bench, _ kinds: SparkplugCorrection.Kind...) -> [String] {
        func second(_ time: Instant) -> Int64 { (time.microseconds(since: Interpreter.receivedAt) + 500) / 1_000_000 }
        _ = bench.reader.sparkplug.corrections(bench.now)
        bench.wait(10)
        let all = bench.reader.sparkplug.corrections(bench.now)
        bench.reader.sparkplug.settle(all)
        #expect(bench.reader.sparkplug.corrections(bench.now) == [])
        return all.filter { kinds.contains($0.kind) }.map {
            "\($0.metric?.text ?? "all") \(second($0.span.lowerBound))-\(second($0.span.upperBound))"
        }.sorted()
    }

    @Test(
        arguments: [
            (1, 2, 0, []), (1, 2, 1, ["leak 100-140"]), (2, 1, 0, ["door 100-140", "leak 100-140"]),
            (4, 5, 0, ["door 100-140", "leak 100-140"]),
        ] as [(UInt64, UInt64, UInt64, [String])], [false, true])
    func theNextBirthSettlesWhatARestartHasLeftOpen(row: (UInt64, UInt64, UInt64, [String]), dies: Bool) throws {
        var bench = try quiet(for: 10)
        try bench.changeReader(after: 90)
        bench.send("NDATA", stamp(100), metric(nil, 1, 1))
        #expect(bench.wait(40).isSuperset(of: ["door=1.0", "leak=0.0"]))
        bench.send("NDATA", stamp(140), metric(nil, 1, 0))
        if dies { bench.send("NDEATH") }
        bench.wait(1)
        var next = bench
        try next.changeReader(after: 1)
        for var one in [bench, next] {
            one.send(
                "NBIRTH", stamp(one.seconds), metric("door", row.0, 7), metric("leak", row.1, row.2),
                metric("new", 3, 0))
            try one.changeReader(after: 1)
            #expect(struck(&one, .disputed) == row.3)
        }
    }

    private func bdSeq(_ number: UInt64) -> [UInt8] { SparkplugTests().metric("bdSeq", type: 4, number) }

    /// Session 7, with an absence from 10 to 100 and data at 100 and 4,000.
    private func longAfterARestart() throws -> Bench {
        var bench = try Bench()
        bench.send("NBIRTH", stamp(0), bdSeq(7), metric("door", 1, 0), metric("leak", 2, 0))
        bench.wait(10)
        try bench.changeReader(after: 90)
        bench.send("NDATA", stamp(100), metric(nil, 1, 1))
        bench.wait(10)
        bench.seconds = 3_990
        bench.wait(10)
        bench.send("NDATA", stamp(4_000), metric(nil, 1, 0))
        return bench
    }

    @Test(
        arguments: [
            (7, 8, 4_000, false), (7, 0, 4_000, false), (7, 12, 4_000, false), (nil, 7, 2_000, false),
            (nil, 8, 4_000, false), (nil, 0, 4_000, false), (8, 9, 4_000, true), (nil, 9, 4_000, true),
            (nil, 7, 50, true), (7, 8, 50, true),
        ] as [(UInt64?, UInt64, Int64, Bool)], [1, 5] as [UInt64])
    func aLateBirthStrikesOnlyWithEvidence(row: (UInt64?, UInt64, Int64, Bool), alias: UInt64) throws {
        let (death, birth, captured, strikes) = row
        var bench = try longAfterARestart()
        if let death {
            bench.send("NDEATH", bdSeq(death))
            try bench.changeReader(after: 1)
        }
        let leak = metric("leak", 2, 1, stamp(captured, field: 3))
        bench.send("NBIRTH", stamp(bench.seconds), bdSeq(birth), metric("door", alias, 0), leak)
        try bench.changeReader(after: 1)
        let names = strikes ? (alias == 1 ? ["leak"] : ["door", "leak"]) : ["all"]
        #expect(struck(&bench, .disputed, .unconfirmed) == names.map { "\($0) 100-4000" })
    }

    @Test(arguments: ["absence", "absence and data", "loss"])
    func aLaterFaultExplainsAnotherSession(fault: String) throws {
        var bench = try longAfterARestart()
        try bench.changeReader(after: 100, hasSession: fault != "loss")
        if fault != "absence" { bench.send("NDATA", stamp(4_100), metric(nil, 1, 1)) }
        bench.send("NDEATH", bdSeq(8))
        bench.send("NBIRTH", stamp(4_100), bdSeq(9), metric("door", 2, 0), metric("leak", 1, 0))
        let both = ["all 100-4100", "door 4100-4100", "leak 4100-4100"]
        #expect(struck(&bench, .disputed, .unconfirmed) == (fault == "absence and data" ? both : ["all 100-4000"]))
    }

    @Test(arguments: [(15, nil), (50, nil), (100, "door")] as [(Int64, String?)])
    func otherAliasesStrikeNothingAfterAnEarlyQueueOrDataByName(sent: Int64, name: String?) throws {
        var bench = try quiet(for: 10)
        for _ in 0..<20 { bench.send("NDATA", stamp(10), metric(nil, 1, 0)) }
        try bench.changeReader(after: 90)
        bench.send("NDATA", stamp(sent), metric(name, 1, 1))
        bench.wait(40)
        bench.send("NBIRTH", stamp(140), metric("door", 2, 1), metric("leak", 1, 0))
        #expect(struck(&bench, .disputed) == (sent == 50 ? ["door 50-130", "leak 50-130"] : []))
    }

    @Test(arguments: [nil, "door"]) func aBirthThatShowsNothingLeavesANoteOnDataByAlias(name: String?) throws {
        var bench = try quiet(for: 10)
        try bench.changeReader(after: 90)
        bench.send("NDATA", stamp(100), metric(name, 1, 1))
        bench.send("NBIRTH", stamp(101), metric("door", 1, 1), metric("leak", 2, 0))
        #expect(bench.reader.sparkplug.unsavedDoubts().count { $0.kind == .disputed } == (name == nil ? 2 : 0))
        bench.wait(0)
        #expect(bench.reader.sparkplug.unsavedDoubts().isEmpty)
        try bench.changeReader(after: 1)
        #expect(struck(&bench, .disputed, .unverified) == (name == nil ? ["all 100-100"] : []))
    }

    @Test(arguments: [false, true]) func aLongCrashOrAnUnknownAliasEndsTheAliases(isCrash: Bool) throws {
        var bench = try quiet(for: 10)
        try bench.changeReader(after: 90, isFinal: !isCrash)
        if !isCrash { bench.send("NDATA", stamp(100), metric(nil, 9, 1)) }
        #expect(bench.send("NDATA", stamp(100), metric(nil, 1, 1)).samples == [])
        #expect(bench.reader.sparkplug.troubles.count == 1)
    }

    private func unit(_ text: String) -> [UInt8] {
        let value = SparkplugTests.field(2, bytes: SparkplugTests.field(8, bytes: Array(text.utf8)))
        return SparkplugTests.field(9, bytes: SparkplugTests.field(1, bytes: Array("engUnit".utf8)) + value)
    }

    @Test(arguments: ["alias", "type", "unit", "boolean", "text", "nothing"])
    func dataThatContradictsItsBirthEndsAllAliases(difference: String) throws {
        var bench = try quiet(for: 0)
        bench.send("DBIRTH", stamp(0), metric("t", 3, 0, unit("K")), metric("p", 4, 0))
        try bench.changeReader(after: 100)
        let others = [
            "alias": metric(nil, 9, 1), "type": SparkplugTests().metric(nil, alias: 3, type: 2, 1),
            "unit": metric(nil, 3, 1, unit("bar")),
            "boolean": SparkplugTests().metric(nil, alias: 3, nil, SparkplugTests.field(14, 1)),
            "text": SparkplugTests().metric(nil, alias: 3, nil, SparkplugTests.field(15, bytes: [49])),
        ]
        let item = others[difference] ?? metric(nil, 3, 1, unit("K"))
        var samples = bench.send("DDATA", stamp(100), metric(nil, 4, 1), item).samples
        samples += bench.send("NDATA", stamp(100), metric(nil, 1, 1)).samples
        let counts = [samples.count, bench.reader.sparkplug.troubles.count]
        #expect(counts == (difference == "nothing" ? [3, 0] : [0, 1]))
    }

    @Test(arguments: [false, true]) func aBirthWithAnotherTypeOrUnitStrikesThatSeries(isUnit: Bool) throws {
        var bench = try quiet(for: 10)
        try bench.changeReader(after: 90)
        bench.send("NDATA", stamp(100), metric(nil, 1, 1))
        let door = isUnit ? metric("door", 1, 1, unit("mm")) : SparkplugTests().metric("door", alias: 1, type: 8, 1)
        bench.send("NBIRTH", stamp(101), door, metric("leak", 2, 0))
        #expect(struck(&bench, .disputed) == ["door 100-100"])
    }

    @Test func aDoubtOutlastsACrashBeforeItsSave() throws {
        var bench = try quiet(for: 10)
        let births = bench.reader.sparkplug.record(of: DeviceID(unchecked: "g/e"))
        try bench.changeReader(after: 90)
        bench.wait(5)
        var stored = bench.reader.sparkplug.takeRecords(bench.now)
        stored.births["g/e"] = births
        #expect(bench.send("NDATA", stamp(105), metric(nil, 2, 1)).samples.count == 1, "a leak waits for no store")
        (bench.reader, bench.seconds) = (try Interpreter(), 110)
        bench.reader.sparkplug.adopt(stored)
        bench.reader.sparkplug.resume(hasSession: true, at: bench.time, bench.now)
        bench.send("NBIRTH", stamp(110), metric("door", 2, 1), metric("leak", 1, 0))
        #expect(struck(&bench, .disputed) == ["door 105-110", "leak 105-110"])
    }

    @Test(arguments: [false, true], [false, true])
    func aDoubtOutlastsAReaderThatCanSaveNothing(isNewReader: Bool, isSavedAtLast: Bool) throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        func start() -> SparkplugDoubtFile { SparkplugDoubtFile(in: folder.path, logger: Logger(label: "test")) }
        var (bench, file) = (try quiet(for: 10), start())
        if isNewReader {
            try bench.changeReader(after: 90)
        } else {
            bench.seconds = 100
            bench.reader.sparkplug.resume(hasSession: true, at: bench.time, bench.now)
        }
        #expect(bench.send("NDATA", stamp(100), metric(nil, 2, 1)).samples.count == 1, "a leak waits for no store")
        file.keep(bench.reader.sparkplug.unsavedDoubts())
        bench.hasStore = isSavedAtLast
        bench.wait(0)
        file.keep(bench.reader.sparkplug.unsavedDoubts())
        file = start()
        file.keep([])
        let left = start().left
        let names: [String] = isSavedAtLast ? [] : ["door", "leak"]
        #expect(left.compactMap(\.metric?.text).sorted() == names)
        #expect(left.allSatisfy { $0.kind == .disputed && $0.span.lowerBound == bench.time })
        file.settle(left)
        file.keep([])
        #expect(start().left.isEmpty)
    }

    @Test(arguments: [false, true], [false, true])
    func anOlderDoubtCoversWhatAReaderCannotSave(isNewReader: Bool, isReborn: Bool) throws {
        var bench = try quiet(for: 10)
        try bench.changeReader(after: 90)
        for _ in 0..<20 { bench.send("NDATA", stamp(100), metric(nil, 1, 1)) }
        bench.wait(10)
        // This absence is too short to hide a birth.
        if isNewReader {
            try bench.changeReader(after: 4)
        } else {
            bench.seconds += 4
            bench.reader.sparkplug.resume(hasSession: true, at: bench.time, bench.now)
        }
        let queued = try #require(bench.send("NDATA", stamp(112), metric(nil, 1, 0)).samples.first?.time)
        if isReborn { bench.send("NBIRTH", stamp(114), metric("door", 1, 0), metric("leak", 2, 0)) }
        let strikes = bench.reader.sparkplug.unsavedDoubts().filter { $0.kind == .disputed }
        #expect(strikes.compactMap(\.metric?.text).sorted() == ["door", "leak"])
        #expect(queued < bench.time && strikes.allSatisfy { $0.span.lowerBound == queued })
        bench.wait(0)
        #expect(bench.reader.sparkplug.unsavedDoubts().isEmpty)
    }

    @Test func aStrikeCoversTheCopyOfAMessage() throws {
        var bench = try quiet(for: 10)
        try bench.changeReader(after: 90)
        bench.send("NDATA", stamp(100), metric(nil, 1, 1))
        for _ in 0..<2 {
            bench.seq = 2
            bench.send("NDATA", stamp(101), metric(nil, 1, 0, stamp(99, field: 3)))
        }
        bench.send("NBIRTH", stamp(102), metric("door", 2, 0), metric("leak", 1, 0))
        #expect(struck(&bench, .disputed) == ["door 99-101", "leak 99-101"])
    }

    @Test func aNoteCoversADoubtFromItsStartAndGrowsUntilTheBirth() throws {
        var bench = try quiet(for: 10)
        try bench.changeReader(after: 90)
        bench.send("NDATA", stamp(100), metric(nil, 1, 1))
        #expect(struck(&bench, .unverified) == ["all 100-130"])
        bench.wait(190)
        bench.send("NDATA", stamp(300), metric(nil, 1, 0))
        try bench.changeReader(after: 0)
        #expect(struck(&bench, .unverified) == ["all 100-400"])
        try bench.changeReader(after: 0)
        #expect(struck(&bench, .unverified) == [])
        bench.send("NBIRTH", stamp(320), metric("door", 1, 0), metric("leak", 2, 0))
        bench.wait(200)
        #expect(struck(&bench, .unverified) == ["all 100-300"])
    }

    @Test func anOldLossNeedsNoEvidence() throws {
        var bench = try quiet(for: 910)
        bench.send("NDEATH")
        #expect(struck(&bench, .strike) == ["all 30-900"])
    }
}
