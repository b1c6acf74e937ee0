import Foundation
import Ports
import Telemetry
import Testing

struct DayLogTests {
    private typealias Readings = [(second: Int, value: Double)]

    private static let day = 86_400

    private func time(_ second: Int) -> Instant { Instant(microseconds: Int64(20_000 * Self.day + second) * 1_000_000) }

    /// Three days under a limit of 8 with a delay of half an hour.
    private func log(_ readings: Readings, high: Double = 8, holding: Holding? = nil, measure: Measure? = nil) -> DayLog
    {
        var terms = DayLog.Terms()
        let limit = AlarmLimit(
            id: "cold", metric: Metric(unchecked: "t"), devices: GlobPattern(escaped: "*"), low: nil, high: high,
            patience: 1_800_000_000)
        (terms.limits, terms.course) = ([DatedLimit(limit)], Course(holding: holding))
        var log = DayLog(
            days: (0..<3).map { time($0 * Self.day)..<time(($0 + 1) * Self.day) }, terms,
            meter: Meter(measure, in: time(0)..<time(3 * Self.day), by: .day, on: .utc))
        for (second, value) in readings { log.add(value, at: time(second)) }
        log.finish(at: time(3 * Self.day))
        return log
    }

    private func sampled(every step: Int, _ value: (Int) -> Double) -> Readings {
        stride(from: -Self.day, through: 3 * Self.day, by: step).map { ($0, value($0)) }
    }

    /// A fridge that swings, defrosts every six hours, and fails for four.
    @Test(arguments: [0.1, 0.5, 1], [3_600, .max]) func aSenderOfChangesGetsTheSameLog(band: Double, heartbeat: Int)
        throws
    {
        for swing in [0, 0.3, 1.5] {
            let all = sampled(every: 30) { second in
                let defrost = max(0, 7 - abs(Double((second + Self.day) % 21_600 - 900)) / 100)
                let failure = min(9, max(0, 24 - abs(Double(second - 120_000)) / 350))
                return max(4 + swing * sin(Double(second) / 500) + defrost, failure > 0 ? 4 + failure : 0)
            }
            let changes = all.reduce(into: Readings()) { sent, one in
                guard let last = sent.last, abs(one.value - last.value) < band, one.second - last.second < heartbeat
                else {
                    return sent.append(one)
                }
            }
            let (dense, sparse, least, most) = (
                log(all), log(changes), log(all, high: 8 + band), log(all, high: 8 - band)
            )
            #expect(sparse.gaps == [] && dense.excursions.count == 1 && sparse.excursions.count == 1, "swing \(swing)")
            for (index, day) in sparse.days.enumerated() {
                for figure in [\DayLog.Day.low, \.mean, \.high] {
                    let (own, truth) = (
                        try #require(day[keyPath: figure]), try #require(dense.days[index][keyPath: figure])
                    )
                    #expect(abs(own - truth) <= band)
                }
                #expect(
                    (least.days[index].beyondAny...most.days[index].beyondAny).contains(day.beyondAny), "swing \(swing)"
                )
            }
        }
    }

    @Test func aStateFromBeforeTheRangeCounts() {
        let door = log([(-40 * Self.day, 0), (-9 * Self.day, 1), (Self.day + 600, 0)], high: 0.5)
        #expect(door.days.map { $0.beyondAny / 1_000_000 } == [86_400, 600, 0] && door.gaps == [])
    }

    @Test func aPersonSaysHowLongAValueHolds() {
        let readings = sampled(every: 60) { _ in 4 }.filter { !(601..<36_000).contains($0.second) }
        #expect(log(readings).gaps == [time(660)..<time(36_000)])
        #expect(log(readings, holding: .span(3_600_000_000)).gaps == [time(4_200)..<time(36_000)])
        #expect(log(readings, holding: .untilChange).gaps == [])
    }

    @Test func anOutageSoonAfterAnotherIsAGapToo() {
        let outages = [3_600..<90_000, 97_200..<126_000]
        let readings = sampled(every: 300) { Double(2 + $0 / 300 & 1) }.filter { one in
            !outages.contains { $0.contains(one.second) }
        }
        #expect(log(readings).gaps == outages.map { time($0.lowerBound)..<time($0.upperBound) })
    }

    @Test(arguments: [(2, 900), (150, 10_800)] as [(Double, Int)]) func aTotalThatDipsAndReturnsCountsOnce(
        by: Double, length: Int
    ) {
        let dip = 9_000..<9_000 + length
        let readings = sampled(every: 900) { Double($0) / 1_800 + (dip.contains($0) ? 500 - by : 500) }
        #expect(log(readings, measure: .total).days.map(\.use?.amount) == [48, 48, 48])
    }

    @Test func totalsIntervalsAndPowerGiveOneUse() {
        let forms: [Measure: (Int) -> Double] = [
            .total: { 500 + Double($0) / 1_800 }, .interval: { _ in 0.5 }, .perHour: { _ in 2 },
        ]
        for (measure, value) in forms {
            let readings = sampled(every: 900, value)
            #expect(log(readings, measure: measure).days.map(\.use?.amount) == [48, 48, 48])
            let holed = log(readings.filter { !(70_000..<100_000).contains($0.second) }, measure: measure)
            #expect(holed.days.map(\.use?.isEstimated) == [true, true, false])
        }
    }

    @Test func aStrikeCoversOnlyItsOwnReadings() {
        let own: Readings = [(0, 5), (60, 5), (120, 5), (120, 6), (180, 6), (200, -127), (900, 5), (901, 5), (902, 5)]
        let struck = own.reduce(into: StruckReadings()) { $0.add($1.value, shownAs: $1.value, at: time($1.second)) }
        var all: Readings = []
        for second in -10...1_000 { for value in [-127.0, 5, 6] { all.append((second, value)) } }
        #expect(
            all.filter { StruckReadings(struck.bytes).contains($0.value, at: time($0.second)) }.elementsEqual(
                own, by: ==))
    }

    @Test func aLongStrikeKeepsItsTimesWithinItsRoom() {
        let struck = (0..<60_000).reduce(into: StruckReadings()) { $0.add(Double($1), shownAs: 0, at: time(2 * $1)) }
        #expect(struck.bytes.count < 1_500_000 && struck.span?.contains(time(119_998)) == true)
        #expect(struck.contains(59_000, at: time(118_000)) && !struck.contains(59_000, at: time(118_001)))
    }
}
