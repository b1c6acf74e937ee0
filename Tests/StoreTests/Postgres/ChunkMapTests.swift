import Ports
import Telemetry
import Testing

@testable import Store
@testable import StoreKit

/// How time ranges are split along chunk boundaries.
@Suite struct ChunkMapTests {
    private static let day: Int64 = 86_400_000_000
    private static func at(_ day: Int64) -> Instant { Instant(microseconds: day * Self.day) }
    private static func days(_ range: Range<Int64>) -> ChunkMap { ChunkMap(chunks: range.map { at($0)..<at($0 + 1) }) }

    private static func touched(_ map: ChunkMap, _ range: Range<Instant>) -> Int {
        map.chunks.count { $0.overlaps(range) }
    }

    @Test(arguments: [false, true], [0, 1, 7, 8, 9, 25, 3_650])
    func partsAreAllOfTheRangeAndTouchFewChunks(_ newestFirst: Bool, _ count: Int64) {
        let map = Self.days(0..<count)
        for range in [Instant.distantPast..<(.distantFuture), Self.at(3)..<Self.at(30), Self.at(-9)..<Self.at(1)] {
            let windows = map.windows(in: range, newestFirst: newestFirst)
            let rising = newestFirst ? windows.reversed() : windows
            #expect(rising.first?.range.lowerBound == range.lowerBound)
            #expect(rising.last?.range.upperBound == range.upperBound)
            #expect(zip(rising, rising.dropFirst()).allSatisfy { $0.range.upperBound == $1.range.lowerBound })
            for window in windows {
                #expect(!window.range.isEmpty && window.reach >= window.range.upperBound)
                #expect(Self.touched(map, window.range) <= 64)
                #expect(Self.touched(map, window.range.lowerBound..<window.reach) <= 64 + 4)
            }
            // The first window is small, because it usually contains the answer.
            #expect(windows.first.map { Self.touched(map, $0.range) <= 8 } == true)
            #expect(windows.count < 64)
        }
        #expect(map.windows(in: Self.at(1)..<Self.at(1)).isEmpty)
    }

    @Test func aPlainTableIsOnePart() {
        let all = Instant.distantPast..<Instant.distantFuture
        #expect(ChunkMap.none.windows(in: all).map(\.range) == [all])
        #expect(ChunkMap.none.windows(in: all).first?.reach == .distantFuture)
        #expect(ChunkMap.none.end(ofChunks: 3, from: .distantPast) == .distantFuture)
    }

    @Test func chunksAreFoundByTime() {
        let map = ChunkMap(chunks: [Self.at(-5)..<Self.at(0), Self.at(2)..<Self.at(3), Self.at(3)..<Self.at(4)])
        let found = [(-6, nil), (-5, 0), (-1, 0), (0, nil), (1, nil), (2, 1), (3, 2), (4, nil)] as [(Int64, Int?)]
        for (day, index) in found { #expect(map.chunk(at: Self.at(day)) == index, "day \(day)") }
        #expect(map.end(ofChunks: 2, from: Self.at(-9)) == Self.at(3))
    }

    @Test func newChunksAreAsWideAsTheyAreOld() {
        let now = Self.at(20_000)
        for (age, days) in [(0, 1), (49, 1), (50, 10), (499, 10), (500, 100), (4_999, 100), (5_000, 1_000)]
            as [(Int64, Int64)]
        {
            let new = NewChunk(at: Self.at(20_000 - age), now: now)
            #expect(new.place.days == days, "\(age) days old")
        }
        // Decades of readings need only on the order of a hundred chunks.
        let places = Set((0..<9_800).map { NewChunk(at: Self.at(20_000 - $0), now: now).place })
        #expect(places.count < 160)
        // Chunks are aligned to 1970, as on the server.
        let first = [-1, 0].map { NewChunk(at: Instant(microseconds: $0), now: now).place }
        #expect(first[0].days == first[1].days && first[0].number == -1 && first[1].number == 0)
        #expect(NewChunk(at: .distantPast, now: now).place.days > 1_000)
    }

    @Test func whatReadingsNeedIsCountedByChunk() {
        let series = Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "t"))
        let times = [100, 100, 101, 7, 7, 8, 103, 60].map(Self.at) + [.distantFuture]
        let readings = times.map { Reading(series: series, time: $0, value: 1) }
        let batch = ScoredBatch(
            position: .start, readings: ReadingBatch(receivedAt: .epoch, readings: readings),
            verdicts: VerdictBatch(repeating: .learning, count: readings.count))
        let needs = ChunkNeeds(of: [batch], in: Self.days(100..<102), now: Self.at(110))
        #expect(needs.touched == [0, 1])
        #expect(needs.missingDays == 4)
        #expect(needs.missing.map(\.time) == [7, 60, 103].map(Self.at))
    }
}
