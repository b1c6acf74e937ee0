import Depth
import Ports
import Telemetry
import Testing

@testable import SQL
@testable import Store
@testable import StoreKit

/// Compares two nodes on one file with a plain dictionary, while readings pass through rows, runs and blocks.
@Suite(.tags(.seeded)) struct BlockStoreTests {
    private struct Key: Hashable {
        let second: Int64
        let value: Double
    }

    private struct World {
        var random: SeededGenerator
        let series = (0..<12).map { Make.series("d\($0)") }
        var stored: [Series: [Key: ScoreResult]] = [:]
        var now: Int64 = -80_000

        /// Live readings, some far ahead or behind, and now and then many of one series, which overlap stored ones.
        mutating func drawReadings() -> [Reading] {
            now += Int64(1 + random.draw(below: 60))
            guard random.draw(below: 12) > 0 else {
                let (one, start) = (series[random.draw(below: 3)], now - Int64(random.draw(below: 4_000)))
                let isBurst = random.draw(below: 6) == 0
                return (0..<Int64(200 + random.draw(below: 1_500))).map {
                    isBurst ? Make.reading(one, start, Double($0)) : Make.reading(one, start + $0, 1)
                }
            }
            return (0..<random.draw(below: 60)).map { _ in
                let back = random.draw(below: random.draw(below: 10) == 0 ? 5_000 : 20)
                return Make.reading(series[random.draw(below: 12)], now - Int64(back), Double(random.draw(below: 2)))
            }
        }

        mutating func append(to store: SQLiteStore, log: LogID) async throws {
            let readings = drawReadings()
            let results = readings.map { _ in random.draw(below: 9) == 0 ? ScoreResult.anomaly : .normal }
            var fresh: UInt64 = 0
            for (reading, result) in zip(readings, results) {
                let key = Key(second: reading.time.microseconds(since: Make.time(0)) / 1_000_000, value: reading.value)
                guard stored[reading.series]?[key] == nil else { continue }
                stored[reading.series, default: [:]][key] = result
                fresh += 1
            }
            let before = try await store.register(log).stored
            let row = try await store.append(
                readings, to: log, receivedAt: .distantFuture, verdicts: results.map { Make.verdict($0) })
            try #require(row.stored - before == fresh && row.isBalanced)
        }

        mutating func remove(from store: SQLiteStore) async throws {
            let one = series[random.draw(below: 4)]
            guard let before = stored[one]?.count else { return }
            switch random.draw(below: 6) {
            case 0:
                _ = try await store.delete(one.device)
                await store.sweep(for: 60_000_000)
                stored[one] = nil
            case 1:
                let (token, cut) = (try await store.elect("n0"), Stretch.start(holding: Make.time(now - 3_000)))
                var cursor: RetentionCursor?
                repeat {
                    cursor = try await store.dropReadings(before: cut, after: cursor, token).next
                } while cursor != nil
                stored = stored.mapValues { $0.filter { Make.time($0.key.second) >= cut } }
            default:
                let from = now - Int64(random.draw(below: 4_000))
                let span = from..<from + Int64(random.draw(below: 1_500))
                stored[one] = stored[one]?.filter { !span.contains($0.key.second) }
                let choice = ReadingChoice(one, in: Make.time(span.lowerBound)..<Make.time(span.upperBound))
                #expect(try await store.delete(choice) == before - (stored[one]?.count ?? 0))
            }
        }

        func points(of one: Series) -> [HistoryPoint] {
            stored[one, default: [:]].sorted { ($0.key.second, $0.key.value) < ($1.key.second, $1.key.value) }.map {
                HistoryPoint(time: Make.time($0.key.second), value: $0.key.value, score: 0.25, result: $0.value)
            }
        }

        func check(_ store: SQLiteStore) async throws {
            var anomalyTimes: [Instant] = []
            let samples = try await store.sample(
                SampleQuery(metric: series[0].metric, series: 12, readings: 700, seed: 1))
            for one in stored.keys {
                let expected = points(of: one)
                var paged: [HistoryPoint] = []
                while case let page = try await store.history(
                    of: one, from: .distantPast, to: .distantFuture, after: paged.last, limit: 777), !page.isEmpty
                {
                    paged += page
                }
                let isSame = paged == expected
                try #require(isSame, "\(one): \(paged.count) of \(expected.count)")
                #expect(samples.first { $0.series == one }?.values ?? [] == expected.suffix(700).map(\.value))
                let anomalies = expected.filter { $0.result == .anomaly }
                anomalyTimes += anomalies.map(\.time)
                let found = try await store.anomalies(
                    AnomalyQuery(from: .distantPast, to: .distantFuture, device: one.device, limit: 20))
                #expect(found.map(\.time) == anomalies.suffix(20).reversed().map(\.time))
                for row in found {
                    #expect(row.normalAfter == expected.first { $0.time > row.time && $0.result == .normal }?.time)
                }
            }
            let end = Make.time(now - 500)
            let newest = try await store.anomalies(AnomalyQuery(from: .distantPast, to: end, limit: 150))
            #expect(newest.map(\.time) == Array(anomalyTimes.filter { $0 < end }.sorted(by: >).prefix(150)))
        }
    }

    @Test(arguments: Depth.seeds(quick: 1, deep: 4)) func everyReadingIsThereOnce(seed: UInt64) async throws {
        let folder = try DatabaseFolder()
        let stores = [try await folder.prepared(seed == 1 ? .rows : .blocks), try await folder.prepared()]
        var world = World(random: SeededGenerator(seed: seed))
        for step in 1...400 {
            let node = world.random.draw(below: seed == 2 ? 12 : 2) == 0 ? 1 : 0
            switch world.random.draw(below: 40) {
            case 0: try await world.remove(from: stores[node])
            case 1, 2: _ = try await stores[node].convertPart()
            default: try await world.append(to: stores[node], log: Make.log(UInt64(node)))
            }
            if seed % 2 == 1, step % 130 == 0 { try await stores[0].begin(step == 260 ? .rows : .blocks) }
            if step % 100 == 0 { try await world.check(stores[1 - node]) }
        }
        #expect(stores.allSatisfy { $0.troubles.isEmpty })
    }

    /// A merge of this fleet takes several transactions. Each reading is found between any two of them.
    @Test func aLargeFleetIsMergedInStepsAndSeldomRewritten() async throws {
        let folder = try DatabaseFolder()
        let (store, file) = (try await folder.prepared(.blocks), try RawDatabase(folder.database))
        let fleet = (0..<500).map { Make.series("d\($0)") }
        var stepsSeen = 0
        for round in 0..<600 as Range<Int64> {
            try await store.append(fleet.map { Make.reading($0, round, Double(round % 7)) })
            guard try file.numbers("SELECT COUNT(*) FROM runs WHERE target NOT NULL") != [0] else { continue }
            stepsSeen += 1
            for one in stride(from: 0, to: 500, by: 7) {
                #expect(try await store.wholeHistory(of: fleet[one]).count == Int(round) + 1)
            }
            #expect(try await store.append(fleet.map { Make.reading($0, 3, 3) }).stored == 500 * UInt64(round + 1))
        }
        #expect(stepsSeen > 0)
        #expect(try file.numbers("SELECT COUNT(DISTINCT last_series) FROM blocks") == [500])
        #expect(
            try file.numbers("SELECT rewritten < 3 * appended AND (SELECT COUNT(*) FROM runs) < 40 FROM layout") == [1])
    }

    @Test(arguments: ["counter", "reset", "noise", "errors"])
    func summariesFromHeadsAreThoseOfTheReadings(kind: String) async throws {
        let (folder, series) = (try DatabaseFolder(), Make.series("d"))
        let store = try await folder.prepared(.blocks)
        let readings = (0..<30_000 as Range<Int64>).map { number in
            let noise = Double(SeededGenerator.mixed(UInt64(number)) % 64)
            let value =
                switch kind {
                case "counter": Double(number / 3)
                case "reset": Double(number % 11_000)
                default: kind == "errors" && number % 5_000 == 77 ? -127 : noise
                }
            return Make.reading(series, number - 40_000, value)
        }
        try await store.append(readings)
        let empty = Summariser(
            Make.time(-39_000)..<Make.time(-11_000), by: try #require(CalendarUnit(rawValue: "1h")), on: .utc,
            sieve: ErrorSieve(valid: nil, codes: [-127]))
        var expected = empty
        for reading in readings where empty.range.contains(reading.time) {
            expected.add(reading.value, at: reading.time)
        }
        let found = try await store.summarise(series, with: empty)
        func figures(_ all: Summariser) -> [[Double]] {
            var all = all
            all.finish(at: all.range.upperBound)
            return all.periods.map {
                [
                    Double($0.count), $0.low, $0.mean, $0.high, $0.first, $0.last, $0.use?.amount ?? 0,
                    ($0.meanOverTime * 1e6).rounded(),
                ]
            }
        }
        #expect(figures(found) == figures(expected) && found.leftOut == expected.leftOut)
        #expect((found.meter.measure == .total) == ["counter", "reset"].contains(kind))
    }

    @Test func aStoreBeyondItsLimitNamesTheTimeThatMakesItFit() async throws {
        let (folder, series) = (try DatabaseFolder(), Make.series("d"))
        let store = try await folder.prepared(.blocks)
        let limit: Int64 = 1 << 20
        #expect(try await store.cutOff(toFit: limit, now: Make.time(0)) == nil)
        try await store.append(
            (1...250_000 as ClosedRange<Int64>).map {
                Make.reading(series, -$0, Double(SeededGenerator.mixed(UInt64($0))))
            })
        let token = try await store.elect("n0")
        for _ in 0..<3 {
            guard let time = try await store.cutOff(toFit: limit, now: Make.time(0)) else { break }
            var cursor: RetentionCursor?
            repeat {
                cursor = try await store.dropReadings(before: time, after: cursor, token).next
            } while cursor != nil
        }
        #expect(try await store.cutOff(toFit: limit, now: Make.time(0)) == nil)
        let newest = try await store.history(
            of: series, from: Make.time(-90_000), to: .distantFuture, after: nil, limit: 100_000)
        #expect(newest.count == 90_000)
    }

    @Test func aLimitDropsNoReadingsThatWouldFitOncePacked() async throws {
        let folder = try DatabaseFolder()
        let store = try await folder.prepared()
        try await store.begin(.rows)
        try await store.append(Make.readings(Make.series("d"), -100_000..<0))
        #expect(try await store.fit(into: 1 << 20, now: Make.time(0)) == .waitsForPacking)
        try await store.begin(.blocks)
        _ = try await store.convertPart()
        #expect(try await store.fit(into: 1 << 20, now: Make.time(0)) == .waitsForPacking)
        while try await store.convertPart() != nil {}
        #expect(try await store.fit(into: 1 << 20, now: Make.time(0)) == .fits)
    }
}
