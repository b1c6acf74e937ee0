import Foundation
import Telemetry
import Testing

@testable import Detection

/// Series that work, rest and report by the clock.
@Suite struct TimetableTests {
    private static func isWashing(_ hours: Double) -> Bool {
        (6..<6.67).contains(hours.truncatingRemainder(dividingBy: 24))
    }

    private static func tank(_ hours: Double, _ noise: Double) -> Double {
        isWashing(hours) ? 65 + noise : 4 + 0.2 * noise
    }

    @Test func aDailyWashIsLearnedAndHidesNoFault() throws {
        var life = SeriesLife()
        life.live(hours: 80 * 24 + 12, Self.tank)
        #expect(life.alarms.allSatisfy { $0.start < 3 * 24 } && life.state.usualWidth < 2, "\(life.alarms)")
        let start = life.hours
        let alarm = try #require(life.live(hours: 14 * 24) { max(Self.tank($0, $1), 15 + 0.2 * $1) }.first)
        #expect(alarm.what == .far && alarm.start < start + 2 && alarm.end == nil)
    }

    @Test func aWashThatDoesNotEndIsFound() {
        var life = SeriesLife()
        life.live(hours: 10 * 24 + 6, Self.tank)
        #expect(life.live(hours: 2) { 65 + $1 }.map(\.what) == [.far])
    }

    @Test(arguments: [(12.0, 0.0), (70, 1.5)]) func workAfterAClosureIsSoonUsual(closedDays: Double, base: Double) {
        func load(_ hours: Double, _ noise: Double) -> Double {
            (8..<18).contains(Int(hours) % 24) ? 15 + 0.5 * noise : base * (1 + 0.1 * noise)
        }
        var life = SeriesLife(every: 900)
        if base > 0 { life.live(hours: 35 * 24, load) }
        life.live(hours: closedDays * 24) { base * (1 + 0.1 * $1) }
        let start = life.hours
        let alarms = life.live(hours: 28 * 24, load)
        #expect(!alarms.isEmpty && alarms.allSatisfy { $0.end ?? .infinity < start + 4 * 24 }, "\(alarms)")
    }

    @Test func wildReadingsAreNoReturnToAFormerRange() {
        var life = SeriesLife(every: 900)
        life.live(hours: 40 * 24, SeriesLife.coldRoom)
        for wild in [30.0, 900] {
            life.live(hours: 0.25) { _, _ in wild }
            life.live(hours: 48, SeriesLife.coldRoom)
        }
        #expect(life.live(hours: 0.25) { _, _ in 200 }.map(\.what) == [.far])
    }

    @Test func aMachineThatReportsOnlyWhileItRunsIsQuiet() {
        var life = SeriesLife()
        for day in 0..<56 where day % 7 < 5 {
            life.seconds = day * 86_400 + 8 * 3_600
            let (start, cold) = (life.hours, day % 7 == 0 ? 42.0 : 25)
            life.live(hours: 10) { 60 - cold * exp(2 * (start - $0)) + 0.5 * $1 }
        }
        #expect(life.alarms.allSatisfy { $0.start < 14 * 24 }, "\(life.alarms.suffix(3))")
    }

    private static func bursts(_ life: inout SeriesLife, days: Int, _ value: (Double, Double) -> Double) {
        for _ in 0..<8 * days {
            life.live(hours: 10.0 / 3_600, value)
            life.seconds += 3 * 3_600 - 10
        }
    }

    @Test func aDeviceThatSendsInBurstsIsFoundStuckOrDrifting() {
        var life = SeriesLife(every: 1)
        Self.bursts(&life, days: 21, SeriesLife.coldRoom)
        var (hung, drifting) = (life, life)
        Self.bursts(&hung, days: 1) { _, _ in 4.01 }
        Self.bursts(&drifting, days: 10) { SeriesLife.coldRoom($0, $1) + 0.1 * ($0 - life.hours) / 24 }
        #expect(life.alarms.isEmpty && hung.alarms.map(\.what) == [.stuck])
        #expect(drifting.alarms.contains { $0.what == .drift }, "\(drifting.alarms)")
    }

    @Test(arguments: [0.0, 240]) func aMeterThatDipsByItsLastDigitIsStillAMeter(fromHour: Double) {
        var (life, total, count) = (SeriesLife(), 12_345.0, 0)
        func live(hours: Double, extra: Double) -> [SeriesLife.Alarm] {
            life.live(hours: hours) { hour, noise in
                total += (((6..<18).contains(Int(hour) % 24) ? 14 + noise : 0) + extra) / 12
                count += 1
                return ((total * 100).rounded() - (count % 12 == 0 && hour >= fromHour ? 1 : 0)) / 100
            }
        }
        #expect(live(hours: 21 * 24, extra: 0).allSatisfy { $0.end ?? .infinity < 24 })
        #expect(live(hours: 2, extra: 40).map(\.what) == [.far])
    }
}
