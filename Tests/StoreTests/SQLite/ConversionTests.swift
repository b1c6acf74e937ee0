import Glibc
import Ports
import Store
import Telemetry
import Testing

@testable import StoreKit

/// When a file goes over to blocks, and that going there and back keeps every reading.
@Suite struct ConversionTests {
    private static let series = Make.series("d")
    private let folder: DatabaseFolder
    private let store: SQLiteStore
    private let file: RawDatabase

    init() async throws {
        folder = try DatabaseFolder()
        store = try await folder.prepared()
        file = try RawDatabase(folder.database)
        try await store.register(Make.log(1), node: "n0")
    }

    private func version() throws -> [Int64] { try file.numbers("SELECT schema_version FROM flock") }

    private func isDue(_ members: [String], atSecond second: Int64) async throws -> Bool {
        try await store.beginBlocksIfDue(members: members, now: Moment(microseconds: second * 1_000_000))
    }

    private func startOlderNode() throws {
        try file.execute(
            """
            INSERT INTO checkpoints (log, node, position, accepted, stored, duplicates, discarded, damaged, writer)
            VALUES ('\(Make.log(2))', 'n1', 0, 0, 0, 0, 0, 0, 5) ON CONFLICT (log) DO UPDATE SET writer = writer + 1
            """)
    }

    @Test func theFileWaitsForItsLastOlderNodeAndThenAMinute() async throws {
        try startOlderNode()
        try await store.append(Make.readings(Self.series, 0..<25_000))
        for second in [0, 100, 10_000] as [Int64] { #expect(try await !isDue(["n0", "n1"], atSecond: second)) }
        #expect(try await store.hasOlderNode())
        _ = try await store.claim(log: Make.log(2), by: WriterID(9))
        #expect(try await !store.hasOlderNode())
        for second in [10_001, 10_060] as [Int64] { #expect(try await !isDue(["n0", "n1"], atSecond: second)) }
        #expect(try version() == [5])
        #expect(try await isDue(["n0", "n1"], atSecond: 10_061) && version() == [6])
    }

    @Test func anOlderNodeThatIsAwayIsAwaitedForAnHourAfterItsLastSign() async throws {
        try startOlderNode()
        for second in [0, 3_000] as [Int64] { #expect(try await !isDue(["n0"], atSecond: second)) }
        try file.execute("UPDATE checkpoints SET position = 1 WHERE node = 'n1'")
        for second in [3_600, 7_199] as [Int64] { #expect(try await !isDue(["n0"], atSecond: second)) }
        #expect(try await isDue(["n0"], atSecond: 7_200))
    }

    @Test func aNewFileGoesOverAtItsTwentyThousandthReading() async throws {
        try await store.append(Make.readings(Self.series, 0..<19_999))
        #expect(try version() == [5])
        try await store.append(Make.readings(Self.series, 19_990..<20_010))
        #expect(try version() == [6] && file.numbers("SELECT COUNT(*) FROM readings") == [0])
        #expect(try await store.wholeHistory(of: Self.series).count == 20_010)
    }

    @Test func aScoreIsTheSameBeforeAndAfterTheFileGoesOver() async throws {
        for seconds in [0..<19_999, 19_999..<20_010] as [Range<Int64>] {
            let verdicts = seconds.map { _ in Make.verdict(.normal, score: 0.123_456) }
            try await store.append(Make.readings(Self.series, seconds), verdicts: verdicts)
            #expect(Set(try await store.wholeHistory(of: Self.series).map(\.score)) == [0.12])
        }
        #expect(try version() == [6])
    }

    @Test func rowsAreKeptUntilTheNextUpgrade() async throws {
        try await store.begin(.rows)
        for second in [0, 10_000] as [Int64] { #expect(try await !isDue(["n0"], atSecond: second)) }
        _ = try await store.claim(log: Make.log(1), by: WriterID(8))
        #expect(try file.numbers("SELECT keeps_rows FROM layout") == [1], "a restart is no upgrade")
        try startOlderNode()
        _ = try await store.claim(log: Make.log(2), by: WriterID(9))
        #expect(try await !isDue(["n0", "n1"], atSecond: 20_000))
        #expect(try await isDue(["n0", "n1"], atSecond: 20_060))
    }

    @Test func thereAndBackEveryColumnIsAsItWas() async throws {
        try await store.begin(.rows)
        let verdicts = (0..<50_000).map { (number: Int) -> Verdict in
            let result = ScoreResult.allCases[number % 50 < 4 ? number % 50 : 0]
            let model = ModelID(name: "m", version: UInt32(number / 9_000))
            let reason: String? = number % 50 == 1 ? "reason \(number)" : nil
            return Verdict(
                result: result, score: Double(number) / 50_001, model: model, isLate: number % 77 == 0, reason: reason)
        }
        let readings = (0..<50_000).map { Make.reading(Make.series("d\($0 % 3)"), Int64($0 / 4), Double($0) / 7) }
        try await store.append(readings, verdicts: verdicts)
        try file.execute("CREATE TABLE former AS SELECT * FROM readings")
        for layout in [SQLiteStore.Layout.blocks, .rows] {
            try await store.begin(layout)
            while try await store.convertPart() != nil { #expect(try file.readingsCount() == 50_000) }
            #expect(try file.numbers("SELECT COUNT(*) FROM readings") == [layout == .rows ? 50_000 : 0])
        }
        #expect(try file.numbers("SELECT 1 FROM (SELECT * FROM former EXCEPT SELECT * FROM readings)").isEmpty)
        #expect(try version() == [5])
    }

    /// The kill comes from another thread, so it hits any point of a commit, a merge or a conversion.
    @Test(arguments: [12, 25, 47]) func aKillLosesAndRepeatsNothing(afterSteps steps: Int) async throws {
        try await store.begin(.rows)
        var row = try await SQLiteWork.register(store)
        row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 90_000))
        await #expect(processExitsWith: .signal(SIGKILL)) { [path = folder.database as String, steps = steps as Int] in
            let store = SQLiteStore(path: path, logger: DatabaseFolder.silent)
            _ = try await store.prepare()
            var row = try await SQLiteWork.register(store)
            for step in 0... {
                if step % 30 == 0 { try await store.begin(step % 60 == 0 ? .blocks : .rows) }
                if step == steps { Task.detached { kill(getpid(), SIGKILL) } }
                if step % 6 == 0 { _ = try await store.convertPart() }
                row = try await store.commit(SQLiteWork.transaction(at: row.position, count: 400))
            }
        }
        row = try #require(try await store.checkpoint(of: SQLiteWork.log))
        #expect(row.stored >= UInt64(90_000 + 400 * steps) && row.stored == row.position.readings)
        #expect(try await SQLiteWork.storedCount(store) == Int(row.stored))
        try await store.begin(.blocks)
        while try await store.convertPart() != nil {}
        #expect(try await SQLiteWork.storedCount(store) == Int(row.stored) && store.troubles.isEmpty)
    }
}
