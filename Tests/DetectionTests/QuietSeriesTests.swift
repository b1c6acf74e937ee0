import Foundation
import Telemetry
import Testing

@testable import Detection

/// Series without a fault raise few alarms, and none that lasts.
@Suite struct QuietSeriesTests {
    private static let seeds: [UInt64] = [1, 2, 3, 4, 5, 6]

    @Test(arguments: SeriesKind.allCases) func cleanSeriesRarelyAlarm(kind: SeriesKind) {
        var alarms = 0
        for seed in Self.seeds {
            var generator = SeededGenerator(seed: seed)
            var values = kind.values(count: 11_000, generator: &generator).makeIterator()
            var life = SeriesLife(every: kind.intervalSeconds)
            alarms +=
                life.live(hours: 11_000 * Double(kind.intervalSeconds) / 3_600) { _, _ in values.next() ?? 0 }.count
        }
        #expect(alarms <= 30, "in 66,000 readings")
    }

    @Test func spellsOfWeatherTakeLittleTime() {
        var (alarms, share) = (0, 0.0)
        for seed in Self.seeds {
            var (life, weather) = (SeriesLife(every: 900, seed: seed), 0.0)
            alarms +=
                life.live(hours: 70 * 24) { hours, noise in
                    weather += 0.07 * noise - weather / 400
                    return 8 + 4 * weather + 0.7 * SeriesLife.day(hours)
                }.count
            share += Double(life.anomalies) / (70 * 96) / 6
        }
        #expect(alarms <= 30 && share <= 0.05, "\(alarms) in 60 weeks, \(share) of the time")
    }

    @Test func theSeasonsOfAYearLeaveNoAlarmOpen() {
        var life = SeriesLife(every: 3_600)
        life.live(hours: 400 * 24) { 10 + 14 * cos($0 / 24 / 365 * 2 * .pi) + 3 * SeriesLife.day($0) + 0.5 * $1 }
        #expect(life.alarms.count <= 4 && life.anomalies <= 200, "\(life.alarms)")
    }

    @Test func aValueThatHardlyEverChangesIsNotStuck() {
        var life = SeriesLife()
        let alarms = life.live(hours: 420) { hours, _ in Int(hours / 58) % 2 == 0 ? 21 : 22 }
        #expect(alarms.allSatisfy { $0.start < 125 }, "\(alarms)")
        var constant = SeriesLife()
        #expect(constant.live(hours: 420) { _, _ in 20.37 }.isEmpty)
    }

    @Test(arguments: seeds) func aGapIsNoAnomaly(seed: UInt64) {
        var life = SeriesLife(seed: seed)
        for _ in 0..<15 {
            life.live(hours: 31) { 20 + 5 * SeriesLife.day($0) + 0.1 * $1 }
            life.seconds += 7 * 3_600
        }
        #expect(life.alarms.isEmpty)
    }

    @Test func irregularTimesChangeLittle() {
        var (life, generator) = (SeriesLife(), SeededGenerator(seed: 8))
        for _ in 0..<12_000 {
            life.interval = 60 + generator.draw(below: 600)
            life.live(hours: 0.001) { 10 * SeriesLife.day($0) + 0.5 * $1 }
        }
        #expect(life.alarms.count <= 2, "\(life.alarms)")
    }

    @Test func aTapThatIsOpenedIsNoAlarm() {
        var (life, left, flow) = (SeriesLife(every: 60), 0, 0.0)
        var generator = SeededGenerator(seed: 2)
        let alarms = life.live(hours: 14 * 24) { _, noise in
            if left <= 0, generator.draw(below: 250) == 0 {
                (left, flow) = (1 + generator.draw(below: 8), 2 + 12 * generator.drawUnit())
            }
            left -= 1
            return left >= 0 ? flow + 0.1 * noise : 0
        }
        #expect(alarms.count <= 1, "\(alarms)")
    }

    @Test func theLastDigitOfAnEvenCounterIsNoAlarm() {
        var life = SeriesLife()
        #expect(life.live(hours: 21 * 24) { hours, _ in (5_000 + 120.004 * hours).rounded(.down) }.isEmpty)
    }

    @Test func aMachineThatRestedAtFirstIsLearned() {
        var life = SeriesLife()
        life.live(hours: 60) { _, _ in 0 }
        life.live(hours: 21 * 24) { (6..<18).contains(Int($0) % 24) ? 11 + $1 : 0 }
        #expect(life.alarms.count <= 2 && life.alarms.allSatisfy { $0.end ?? .infinity < 5 * 24 }, "\(life.alarms)")
    }

    @Test func anAlarmInsideTheRangeEndsAfterADay() throws {
        var life = SeriesLife(every: 60)
        life.live(hours: 10 * 24) { hours, _ in Int(hours * 60) % 97 < 2 ? 1 : 0 }
        let alarms = life.live(hours: 15 * 24) { _, _ in 0 }
        let alarm = try #require(alarms.first)
        #expect(alarms.count == 1 && alarm.what == .stuck && (24..<27).contains((alarm.end ?? .infinity) - alarm.start))
    }
}
