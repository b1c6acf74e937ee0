import Core
import Pipeline
import Telemetry
import Testing

/// A read from the middle of a segment must not fill the memory with the records before.
@Suite struct WantedReadTests {
    @Test(arguments: [0, 5, 10, 995, 1_000, 1_995] as [UInt64])
    func theFirstChunkBeginsAtTheWantedRecord(position: UInt64) async throws {
        let folder = try TemporaryFolder()
        var generator = SeededGenerator(seed: 1)
        let (log, _) = try open(folder.sub(), IngestLog.Settings(limitBytes: 1 << 20, segmentBytes: 32_768))
        let written = try await fill(log, Array(repeating: 10, count: 200), &generator)
        let wanted = LogPosition(position)
        var chunk = try await log.read(from: log.cursor(at: wanted), bytesMax: 1_000, wanted: wanted)
        var records = chunk.records
        #expect((1...10).contains(records.count) && records.allSatisfy { $0.end >= wanted })
        while !chunk.isAtEnd {
            chunk = try await log.read(from: chunk.next, bytesMax: 1_000)
            records += chunk.records
        }
        #expect(records.filter { $0.end > wanted } == written.filter { $0.end > wanted } && chunk.position == log.end)
        await log.close()
    }
}
