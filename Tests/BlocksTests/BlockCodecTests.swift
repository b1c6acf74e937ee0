import Blocks
import Depth
import Ports
import Telemetry
import Testing

@Suite(.tags(.seeded)) struct BlockCodecTests {
    private let codec = BlockCodec()

    private static let oddValues: [Double] = [
        0, -0.0, 1 / 3, 0.1 + 0.2, .leastNonzeroMagnitude, .greatestFiniteMagnitude, -.greatestFiniteMagnitude, 1e15,
        -1e15, 1e15 + 2, 0x1p53, 0x1p63, 1e22, 1e-18, 1e-300, 9.0005e15,
    ]

    /// Series of several kinds, each with some values and times of the other kinds.
    private static func readings(seed: UInt64) -> [StoredReading] {
        var random = SeededGenerator(seed: seed)
        var all: [StoredReading] = []
        for _ in 0...random.draw(below: 6) {
            let series = Int64(bitPattern: random.next() >> random.draw(below: 64))
            let (kind, unit) = (random.draw(below: 5), [1, 1_000, 1_000_000][random.draw(below: 3)])
            var time = Int64(1_700_000_000_000_000)
            for _ in 0...random.draw(below: [2, 40, 600][random.draw(below: 3)]) {
                time += Int64(unit * (10 + random.draw(below: 3)) * min(1, random.draw(below: 20)))
                let whole = Double(random.draw(below: 4_000) - 2_000)
                let values = [
                    whole / 100, whole * 0.0625, Double(Float(whole / 10)), Double(bitPattern: random.next()),
                    oddValues[random.draw(below: oddValues.count)],
                ]
                let result = ScoreResult.allCases[random.draw(below: 8) == 0 ? random.draw(below: 4) : 0]
                all.append(
                    StoredReading(
                        series: series,
                        time: random.draw(below: 900) == 0 ? [.min, .max, -1][random.draw(below: 3)] : time,
                        value: values[random.draw(below: 20) == 0 ? random.draw(below: 5) : kind],
                        score: [0, 0.29, 1, -0.0, .infinity, whole / 2_001][random.draw(below: 6)],
                        model: Int64(random.draw(below: 30) / 28), result: result, isLate: random.draw(below: 50) == 0,
                        reason: result == .normal ? nil : ["", "é \(whole)", nil][random.draw(below: 3)]))
            }
        }
        all = all.filter(\.value.isFinite).sorted { $0.precedes($1) }
        return all.indices.filter { $0 == 0 || all[$0 - 1].precedes(all[$0]) }.map { all[$0] }
    }

    @Test func everyReadingComesBackBitForBit() throws {
        for seed in 0..<Depth.choose(quick: 40, deep: 400) as Range<UInt64> {
            let readings = Self.readings(seed: seed)
            let block = codec.encode(readings[...])
            let back = try codec.readings(of: block)
            let isSame =
                back == readings && back.map(\.value.bitPattern) == readings.map(\.value.bitPattern)
                && back.map(\.score.bitPattern) == readings.map(\.score.bitPattern)
            let anomalies = try block.withUnsafeBytes { try codec.anomalies(of: BlockCodec.Sections($0)) }
            #expect(isSame && anomalies == readings.filter { $0.result == .anomaly }, "seed \(seed)")
        }
    }

    @Test(arguments: [1, 7, 5_000, .max] as [UInt64]) func theOrderIsThatOfAStableSort(seriesCount: UInt64) {
        var random = SeededGenerator(seed: seriesCount)
        let series = (0..<60).map { _ in Int64(bitPattern: random.next() % seriesCount) }
        let keys: [ReadingOrder.Key] = (0..<1_000).map { index in
            let (place, other) = (random.draw(below: series.count), Int64(random.draw(below: 5)))
            return (series[place], place.isMultiple(of: 2) ? Int64(index) : other, Double(random.draw(below: 2)))
        }
        let sorted = keys.indices.sorted { keys[$0] < keys[$1] }
        let firsts = sorted.indices.filter { $0 == 0 || keys[sorted[$0 - 1]] != keys[sorted[$0]] }
        #expect(firsts.count < keys.count && ReadingOrder.indices(of: keys) == firsts.map { UInt32(sorted[$0]) })
        #expect(ReadingOrder.indices(of: []).isEmpty)
    }

    @Test func aHeadSumsUpItsReadings() throws {
        let readings = [3.0, 1, 9, 4, 4].enumerated().map {
            StoredReading(series: 1, time: Int64($0), value: $1, score: 0.4, result: $1 == 9 ? .anomaly : .normal)
        }
        let block = codec.encode(readings[...], head: BlockHead(of: readings[...]))
        let head = try block.withUnsafeBytes { try codec.head(of: BlockCodec.Sections($0)) }
        let digest = head.digest
        #expect(head.extremes == [readings[1].point, readings[3].point])
        #expect(
            [digest.first, digest.last, digest.low, digest.high, digest.scaledSum / SpanDigest.scale] == [
                3, 4, 1, 9, 21,
            ])
        #expect(digest.count == 5 && digest.rises == 1 && digest.falls && digest.end.microseconds == 4)
    }

    @Test func anyChangedOrMissingByteIsNoticed() {
        let block = codec.encode(Self.readings(seed: 3).prefix(100))
        for index in block.indices {
            var changed = block
            changed[index] ^= 1 << (index % 8)
            #expect(
                (try? codec.readings(of: changed)) == nil && (try? codec.readings(of: Array(block[..<index]))) == nil)
        }
    }

    @Test func badBytesUnderARightChecksumNeverTrap() {
        var random = SeededGenerator(seed: 9)
        for seed in 0..<Depth.choose(quick: 4, deep: 20) as Range<UInt64> {
            let body = Array(codec.encode(Self.readings(seed: seed).prefix(24)).dropFirst(5))
            for _ in 0..<500 {
                var changed = body
                changed[random.draw(below: body.count)] = UInt8(truncatingIfNeeded: random.next())
                let readings = (try? codec.readings(of: changed.withUnsafeBytes(BlockCodec.sealed))) ?? []
                #expect(zip(readings, readings.dropFirst()).allSatisfy { $0.precedes($1) })
            }
        }
    }

    @Test func aSteadySensorTakesLessThanAByteAReading() {
        var (random, steps) = (SeededGenerator(seed: 1), 320)
        let readings = (0..<1_024).map { number in
            steps += random.draw(below: 5) - 2
            return StoredReading(
                series: 7, time: Int64(number) * 10_000_000, value: Double(steps) * 0.0625, score: 0.12)
        }
        #expect(codec.encode(readings[...], head: BlockHead(of: readings[...])).count < 700)
    }

    @Test func aCutScoreKeepsItsHundredthsAndNeverRises() {
        for hundredths in 0...100 {
            let score = Double(hundredths) / 100
            #expect(ScoreColumn.cut(score) == score && ScoreColumn.cut(score + 0.009) == score)
        }
        #expect(ScoreColumn.cut(0.5.nextDown) == 0.49)
    }
}
