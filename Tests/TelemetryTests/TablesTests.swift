import Telemetry
import Testing

struct TablesTests {
    private static func series(_ number: Int) -> Series {
        Series(
            device: DeviceID(unchecked: "a rather long name \(number / 3)"), metric: Metric(unchecked: "m\(number % 3)")
        )
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>)
    func bothTablesAgreeWithADictionary(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var (expected, keys, numbers) = ([Series: Int](), KeyTable<Int>(), SeriesNumbers())
        for step in 0..<20_000 {
            let series = Self.series(random.draw(below: 5_000))
            let old = expected.updateValue(step, forKey: series)
            #expect(keys.contains(series.key) == (old != nil))
            #expect(keys.updateValue(step, forKey: series.key) == old)
            #expect(numbers.number(of: series).map { numbers.series[$0] } == (old == nil ? nil : series))
            if old == nil { numbers.append(series) }
        }
        #expect(keys.count == expected.count && numbers.count == expected.count)
    }

    @Test func aSetLosesOnlyTheKeysOfTheOther() {
        let keys = (0..<3_000).map { Self.series($0).key }
        let rest = KeySet(Array(keys[..<2_000])).subtracting(KeySet(Array(keys[500...])))
        #expect(rest.count == 500 && keys.filter(rest.contains) == Array(keys[..<500]))
    }

    @Test func aSeriesIsItsTwoNames() {
        let (one, other) = (DeviceID(unchecked: "ab"), DeviceID(unchecked: "a"))
        let series = Series(device: one, metric: Metric(unchecked: "c"))
        #expect(series == Series(device: one, metric: Metric(unchecked: "c")))
        #expect(series.key != Series(device: other, metric: Metric(unchecked: "bc")).key)
        #expect(!"\(series)".contains("\(series.key.hash)"), "a seeded run prints the same in every process")
    }
}
