import Core
import Node
import Pipeline
import Telemetry
import Testing

/// The log's history of writer runs, which distinguishes a copied folder from the original.
@Suite struct LivesTests {
    let folder: TemporaryFolder
    var generator = SeededGenerator(seed: 16)

    init() throws {
        folder = try TemporaryFolder()
    }

    @Test mutating func everyOpeningIsALifeThatBeginsAtTheEnd() async throws {
        var expected: [WriterRun] = []
        for round in 0..<(WriterRun.countMax + 4) {
            let (log, _) = try open(folder.sub())
            #expect(log.lives == expected.suffix(WriterRun.countMax), "round \(round)")
            #expect(!expected.contains { $0.writer == log.life })
            expected.append(WriterRun(writer: log.life, start: log.end))
            _ = try await fill(log, [3], &generator, sync: true)
            await log.close()
        }
    }

    @Test mutating func aRetiredLogBeginsWithTheLifeThatRetiredIt() async throws {
        let (first, _) = try open(folder.sub())
        await first.close()
        let (log, _) = try open(folder.sub())
        _ = try await fill(log, [5], &generator, sync: true)
        try await log.retire(newID: secondLog)
        #expect(log.lives.isEmpty)
        let life = log.life
        await log.close()
        let (again, _) = try open(folder.sub())
        #expect(again.lives == [WriterRun(writer: life, start: .start)])
        await again.close()
    }

    /// An unreadable file lists no runs. The core then treats the checkpoint as foreign and stores the log again.
    @Test(arguments: [[UInt8](), [1, 2, 3], [UInt8](repeating: 0xFF, count: WriterRun.bytesCount)])
    mutating func aDamagedFileIsNoLife(_ bytes: [UInt8]) async throws {
        let (log, _) = try open(folder.sub())
        await log.close()
        try Files.change(folder.sub() + "/log/lives") { $0 = bytes }
        let (again, recovery) = try open(folder.sub())
        #expect(again.lives.isEmpty && recovery.isClean)
        await again.close()
        let (third, _) = try open(folder.sub())
        #expect(third.lives == [WriterRun(writer: again.life, start: .start)])
        await third.close()
    }

    /// An unrecorded run could be mistaken for the previous one.
    @Test(arguments: [true, false]) mutating func aLifeThatCannotBeWrittenDownIsNotBegun(_ failsWrite: Bool)
        async throws
    {
        let (log, _) = try open(folder.sub())
        await log.close()
        var calls = FileCalls.system
        if failsWrite { calls.write = { _, _, _ in -28 } } else { calls.syncAll = { _ in 5 } }
        #expect(throws: LogError.self) {
            _ = try IngestLog.open(directory: folder.sub(), settings: .init(), newID: firstLog, calls: calls)
        }
        let (again, _) = try open(folder.sub())
        await again.close()
    }
}
