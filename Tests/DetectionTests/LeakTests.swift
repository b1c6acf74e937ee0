import Telemetry
import Testing

@testable import Detection

/// Leaks that are hard to name: those in a total of whole cubic metres, and those that the rules find first.
@Suite struct LeakTests {
    /// 50 l/min, in a house that takes 0.4 m³ a day.
    @Test(arguments: [60, 900, 3_600]) func aTotalInWholeCubicMetresShowsABurstWithinHours(interval: Int) {
        var life = SeriesLife(every: interval)
        life.live(hours: 41 * 24) { hours, _ in (425 + hours / 61 + 3 * max(0, hours - 40 * 24)).rounded(.down) }
        let alarms = life.alarms.filter { $0.what == .far }
        #expect(alarms.map { (960...963).contains($0.start) && $0.end == nil } == [true], "\(life.alarms)")
        #expect(DetectorState(decoding: life.state.encoded()) == life.state)
    }

    @Test func aMeterInWholeCubicMetresMayRestForWeeks() {
        var life = SeriesLife(every: 1_800)
        life.live(hours: 90 * 24) { hours, _ in
            (425 + (min(hours, 50 * 24) + max(0, hours - 65 * 24)) / 61).rounded(.down)
        }
        #expect(life.alarms.allSatisfy { $0.what != .contact && $0.what != .far }, "\(life.alarms)")
    }

    /// The house takes 0.5 m³ a day, and the leak 4 l/min.
    @Test(arguments: [0.24, 0]) func aTotalInWholeCubicMetresShowsALeak(leak: Double) {
        var (life, total) = (SeriesLife(every: 900), 1_000.0)
        life.live(hours: 100 * 24) { hours, noise in
            let use = (6..<22).contains(Int(hours) % 24) ? 0.04 * abs(noise) : 0
            total += (use + ((80..<85).contains(hours / 24) ? leak : 0)) / 4
            return total.rounded(.down)
        }
        let spans = life.alarms.map { [$0.start / 24, ($0.end ?? 0) / 24] }
        #expect(spans == (leak > 0 ? [[83, 86]] : []), "\(life.alarms)")
        #expect(life.alarms.allSatisfy { $0.finding.kind == .baseLoad })
    }

    /// All flows are in l/min.
    private static func house(_ hours: Double, _ noise: Double) -> Double {
        (6..<23).contains(Int(hours) % 24) ? 0.5 * abs(noise) : 0
    }

    private static func dairy(_ hours: Double, _ noise: Double) -> Double {
        2 + 0.3 * noise + ((5..<20).contains(Int(hours) % 24) ? min(28 * abs(noise), 55) : 0)
    }

    /// - Returns: The alarms of a meter in whole cubic metres that leaks from its 40th day to its 46th.
    private static func alarms(every interval: Int, leak: Double, _ flow: (Double, Double) -> Double) -> [SeriesLife
        .Alarm]
    {
        var (life, total) = (SeriesLife(every: interval), 425.0)
        life.live(hours: 46 * 24) { hours, noise in
            total += (flow(hours, noise) + (hours < 40 * 24 ? 0 : leak)) * Double(interval) / 60_000
            return total.rounded(.down)
        }
        #expect(DetectorState(decoding: life.state.encoded()) == life.state)
        return life.alarms.filter { $0.start > 7 * 24 }
    }

    @Test(arguments: [900, 3_600], [true, false]) func thePausesOfAMeterShowASmallLeak(interval: Int, leaks: Bool) {
        let meters: [(leak: Double, flow: (Double, Double) -> Double)] = [
            (1, Self.house), (3, { 8 * Self.house($0, $1) }), (4, Self.dairy),
        ]
        for meter in meters {
            let alarms = Self.alarms(every: interval, leak: leaks ? meter.leak : 0, meter.flow)
            let told = alarms.filter { $0.finding.kind == .baseLoad }.map { $0.start > 40 * 24 }
            #expect(told == (leaks ? [true] : []), "\(meter.leak) l/min: \(alarms)")
        }
    }

    @Test(arguments: [900, 3_600]) func aLeakInWholeCubicMetresStandsForDays(interval: Int) {
        let alarms = Self.alarms(every: interval, leak: 4, Self.dairy)
        #expect(alarms.map(\.end) == [nil], "\(alarms)")
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>) func aMeterThatSendsOnlyChangesShowsALeakAndItsEnd(seed: UInt64) {
        var (life, total, last, random) = (SeriesLife(every: 900), 425.0, 0.0, SeededGenerator(seed: seed))
        life.state.use(0, acceptAfter: nil)
        for step in 0..<51 * 96 {
            let leak = (40..<46).contains(step / 96) ? 4.0 : 0
            total += (Self.dairy(Double(step) / 4, SeriesKind.gaussian(&random)) + leak) * 0.015
            life.seconds = step * 900
            if exchange(&last, with: total.rounded(.down)) != last { life.live(hours: 0.25) { _, _ in last } }
        }
        let told = life.alarms.filter { $0.finding.kind == .baseLoad }.map {
            (960..<1_104).contains($0.start) && $0.end ?? 0 > 46 * 24
        }
        #expect(told == [true], "\(life.alarms)")
    }

    /// - Returns: A meter whose leak was told, and that has then stood still from nine in the evening.
    private static func stopped(for hours: Double, leak: Double = 4, _ flow: @escaping (Double, Double) -> Double)
        -> SeriesLife
    {
        var (life, total) = (SeriesLife(every: 900), 425.0)
        let stop = 34.0 * 24 + 21
        life.live(hours: 37 * 24 + 1) { now, noise in
            if !(stop..<stop + hours).contains(now) { total += (flow(now, noise) + (now < 30 * 24 ? 0 : leak)) * 0.015 }
            return (total * 1_000).rounded(.down) / 1_000
        }
        return life
    }

    @Test(arguments: [2.0, 12]) func aMeterThatStopsMendsNoLeak(hours: Double) {
        let alarms = Self.stopped(for: hours, Self.dairy).alarms.filter { $0.end ?? .infinity > 30 * 24 }
        #expect(alarms.map(\.end) == [nil], "\(alarms)")
    }

    @Test func aMeterThatHangsAndCatchesUpMendsNoLeak() {
        var (life, total, shown) = (SeriesLife(every: 900), 425.0, 0.0)
        life.seconds = 660
        life.live(hours: 37 * 24) { now, noise in
            total += (Self.dairy(now, noise) + (now < 30 * 24 ? 0 : 4)) * 0.015
            if !(34 * 24 + 21.3..<34 * 24 + 23.1).contains(now) { shown = (total * 1_000).rounded(.down) / 1_000 }
            return shown
        }
        #expect(life.alarms.filter { $0.end ?? .infinity > 30 * 24 }.map(\.end) == [nil], "\(life.alarms)")
    }

    /// The new total starts with a whole cubic metre to go, so its first pause is too long.
    @Test(arguments: [900, 3_600], [0.0, 200, 9_000]) func aNewTotalMendsNoLeak(interval: Int, start: Double) {
        for flow in [Self.house, Self.dairy] {
            for hour in 0..<24 {
                var (life, total) = (SeriesLife(every: interval), 425.0)
                life.live(hours: 37 * 24 + 1) { now, noise in
                    total += (flow(now, noise) + (now < 30 * 24 ? 0 : 4)) * Double(interval) / 60_000
                    if now == Double(34 * 24 + hour) { total = start }
                    return total.rounded(.down)
                }
                let alarms = life.alarms.filter { $0.end ?? .infinity > 34 * 24 }
                #expect(alarms.map(\.end) == [nil], "at \(hour): \(alarms)")
            }
        }
    }

    /// - Parameter rise: For each reading.
    @Test(arguments: [0.25, 0.5, 1, 3], [0.0, 200, 9_000]) func aSteadyMeterMayGetANewTotal(rise: Double, start: Double)
    {
        for step in 400..<404 {
            var life = SeriesLife(every: 1_800)
            life.live(hours: 15 * 24) { hours, _ in
                (hours * 2 < Double(step) ? 425 + 2 * hours * rise : start + (2 * hours - Double(step)) * rise).rounded(
                    .down)
            }
            #expect(life.alarms.filter { $0.start >= 200 }.isEmpty, "\(step): \(life.alarms)")
        }
    }

    @Test(arguments: 1...8 as ClosedRange<UInt64>) func aGapInTheNightMendsNoLeak(seed: UInt64) {
        var life = SeriesLife(every: 900, seed: seed)
        life.live(hours: 33 * 24) { Self.dairy($0, $1) + ($0 < 29 * 24 ? 0 : 4) }
        for _ in 0..<3 {
            life.live(hours: 1) { Self.dairy($0, $1) + 4 }
            life.seconds += 3 * 3_600
            life.live(hours: 20) { Self.dairy($0, $1) + 4 }
        }
        life.live(hours: 1) { Self.dairy($0, $1) + 4 }
        #expect(life.alarms.filter { $0.finding.kind == .baseLoad }.map(\.end) == [nil], "\(life.alarms)")
    }

    /// A camera misreads a digit of the dial, or a gateway repeats an old total.
    @Test(arguments: [60, 900, 3_600], [0.5, 10, 100]) func aTotalThatDipsAndReturnsIsNoBurst(
        interval: Int, depth: Double
    ) {
        for readings in [1, 3] {
            var (life, total) = (SeriesLife(every: interval), 425.0)
            life.live(hours: 30 * 24) { now, noise in
                total += Self.dairy(now, noise) * Double(interval) / 60_000
                let isDip = now > 20 * 24 && (Int(now * 3_600 + 0.5) % 262_800) / interval < readings
                return ((total - (isDip ? depth : 0)) * 1_000).rounded(.down) / 1_000
            }
            #expect(life.alarms.filter { $0.start > 20 * 24 }.isEmpty, "\(readings): \(life.alarms)")
        }
    }

    /// - Returns: A dairy's meter with a total in litres, which is `depth` too low in the given hours of its 21st day.
    private static func dipping(by depth: Double, in dips: [Range<Double>], burst: Range<Double>) -> SeriesLife {
        var (life, total) = (SeriesLife(every: 300), 425.0)
        for hours in [480 + dips[0].lowerBound + 0.1, 12] {
            life.live(hours: hours) { now, noise in
                total += (dairy(now, noise) + (burst.contains(now - 480) ? 300 : 0)) * 0.005
                return ((total - (dips.contains { $0.contains(now - 480) } ? depth : 0)) * 1_000).rounded(.down) / 1_000
            }
            #expect(DetectorState(decoding: life.state.encoded()) == life.state)
            #expect(life.state.encodedCount == life.state.encoded().count)
        }
        return life
    }

    @Test(arguments: [10.0, 100]) func aDipHidesNoBurstAndRaisesNone(depth: Double) {
        func alarms(_ dips: [Range<Double>], burst: Range<Double> = 0..<0) -> [SeriesLife.Alarm] {
            Self.dipping(by: depth, in: dips, burst: burst).alarms.filter { $0.start >= 480 }
        }
        #expect(alarms([10..<10.05, 11..<11.05]).isEmpty)
        #expect(alarms([10..<10.05], burst: 10.4..<10.45).count == 1)
        #expect(alarms([10..<99], burst: 10.4..<10.45).count == 1)
    }

    enum Mishap: CaseIterable { case gap, hang, newMeter, repair }

    /// A mishap in the night lengthens the pause between two whole cubic metres, as a repair does.
    @Test(arguments: Mishap.allCases, 1...8 as ClosedRange<UInt64>) func onlyARepairMendsALeak(
        _ mishap: Mishap, seed: UInt64
    ) {
        var (life, total, shown) = (SeriesLife(every: 900, seed: seed), 425.0, 0.0)
        life.state.use(0, acceptAfter: nil)
        let night = Double(38 * 24 + seed % 2)
        func meter(_ now: Double, _ noise: Double) -> Double {
            let leak = now < 30 * 24 || (mishap == .repair && now >= night) ? 0.0 : 4
            total += (Self.dairy(now, noise) + leak) * 0.015
            if mishap != .hang || !(night - 3..<night + 3).contains(now) { shown = total.rounded(.down) }
            return shown
        }
        life.live(hours: night, meter)
        if mishap == .gap { (life.seconds, total) = (life.seconds + 3 * 3_600, total + 3 * 0.36) }
        if mishap == .newMeter { total -= 200 }
        life.live(hours: 5 * 24, meter)
        let alarms = life.alarms.filter { $0.finding.kind == .baseLoad }
        #expect(alarms.map { $0.end != nil } == [mishap == .repair], "\(life.alarms)")
    }

    /// A house takes nothing at night, so its quiet hours alone prove no repair.
    @Test(arguments: [2.0, 5.5, 12, 20.25], [0.1, 0.3, 0.6]) func aShutValveMendsNoLeak(hours: Double, leak: Double) {
        let life = Self.stopped(for: hours, leak: leak, Self.house)
        let alarms = life.alarms.filter { $0.end ?? .infinity > 34 * 24 }
        #expect(alarms.map(\.end) == [nil] && life.last?.finding != nil, "\(life.alarms)")
    }

    @Test(arguments: [0.1, 0.3]) func aValveThatIsShutDuringAGapMendsNoLeak(leak: Double) {
        var (life, total) = (SeriesLife(every: 900), 425.0)
        func meter(_ now: Double, _ noise: Double) -> Double {
            total += (Self.house(now, noise) + (now < 30 * 24 ? 0 : leak)) * 0.015
            return (total * 1_000).rounded(.down) / 1_000
        }
        life.live(hours: 35 * 24 - 1, meter)
        (life.seconds, total) = (life.seconds + 5 * 3_600, total + leak * 0.06)
        life.live(hours: 24, meter)
        #expect(life.alarms.filter { $0.end ?? .infinity > 34 * 24 }.map(\.end) == [nil], "\(life.alarms)")
    }

    /// A flow beyond all that the house has shown is an alarm of its value, and that is back while the valve is shut.
    @Test(arguments: [2.0, 12]) func aBurstThatOnlySeemedMendedIsToldAgain(hours: Double) {
        let life = Self.stopped(for: hours, Self.house)
        #expect(life.alarms.last?.end == nil && life.last?.finding != nil, "\(life.alarms)")
    }

    /// - Parameter use: A multiple of the usual. With none, the house is empty after the repair.
    @Test(arguments: [0, 1, 40.0], [3.0, 15, 22]) func aRepairEndsTheLeakOfAHouse(use: Double, hour: Double) throws {
        var life = SeriesLife(every: 900)
        life.live(hours: 30 * 24) { max(use, 1) * Self.house($0, $1) }
        life.live(hours: 4 * 24 + hour) { max(use, 1) * Self.house($0, $1) + (use > 1 ? 4 : 0.3) }
        #expect(life.alarms.last.map { $0.end == nil } == true, "\(life.alarms)")
        life.live(hours: 49) { use * Self.house($0, $1) }
        #expect(life.alarms.filter { $0.start < 35 * 24 }.allSatisfy { $0.end != nil }, "\(life.alarms)")
    }

    /// The leak is half of what the dairy takes at night, but only 6 % of its whole use.
    @Test(arguments: 1...8 as ClosedRange<UInt64>, [0.0, 1]) func aSmallLeakBesideMuchUseIsTold(
        seed: UInt64, leak: Double
    ) {
        var life = SeriesLife(every: 900, seed: seed)
        life.live(hours: 46 * 24) { Self.dairy($0, $1) + ($0 < 40 * 24 ? 0 : leak) }
        let told = life.alarms.filter { $0.finding.kind == .baseLoad }.map { $0.start > 40 * 24 }
        #expect(told == (leak > 0 ? [true] : []), "\(life.alarms)")
    }

    @Test func aSecondBurstSoonAfterTheFirstRanksAboveTheLeak() throws {
        var life = SeriesLife(every: 60)
        life.live(hours: 30 * 24 + 2) { Self.dairy($0, $1) + ($0 < 25 * 24 ? 0 : 4) }
        life.live(hours: 0.05) { 101 + $1 }
        life.live(hours: 0.05) { Self.dairy($0, $1) + 4 }
        let leak = try #require(life.last)
        life.live(hours: 1.0 / 60) { _, _ in 99 }
        #expect(leak.finding?.kind == .baseLoad && life.last?.score ?? 0 > leak.score)
    }

    /// At night the burst is inside the range of the day.
    @Test(arguments: [60, 900, 3_600]) func aBurstIsNotOverWhenItsPeakIs(interval: Int) {
        let alarms = Self.alarms(every: interval, leak: 50, Self.dairy).filter { $0.start >= 40 * 24 }
        #expect(alarms.map(\.end) == [nil], "\(alarms)")
    }

    @Test(arguments: [12.0, 14, 16]) func aLeakIsNamedAlthoughTheRulesFindItFirst(leak: Double) throws {
        var life = SeriesLife(every: 900)
        life.live(hours: 30 * 24 + 21, Self.dairy)
        life.live(hours: 5 * 24) { Self.dairy($0, $1) + leak }
        let alarm = try #require(life.alarms.last)
        #expect(alarm.start <= 33 * 24 && alarm.end == nil && alarm.finding.kind == .baseLoad, "\(life.alarms)")
        life.live(hours: 8, Self.dairy)
        #expect(life.alarms.last?.end != nil)
    }
}
