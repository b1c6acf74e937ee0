import Foundation
import Telemetry
import Testing

@testable import Detection

/// Faults that stay inside a series' range, and show from day to day.
@Suite struct DiaryTests {
    private static func hour(_ hours: Double) -> Double { hours.truncatingRemainder(dividingBy: 24) }
    private static func weekday(_ hours: Double) -> Int { Int(hours / 24) % 7 }

    /// About 2 l/min at night, and up to 60 by day.
    private static func water(_ hours: Double, _ noise: Double) -> Double {
        2 + 0.3 * noise + (hour(hours) < 15 ? 28 + 28 * sin(1_000 * hours) : 0)
    }

    private static func workshop(_ hours: Double, _ noise: Double) -> Double {
        (weekday(hours) < 5 && (7..<17).contains(hour(hours)) ? 15 : 2) + 0.3 * noise
    }

    /// A line that is washed for half an hour, twice a day and a few minutes early or late.
    private static func line(_ hours: Double, _ noise: Double, evening: Double = 70) -> Double {
        let time = hour(hours) + 0.2 * sin((hours / 24).rounded(.down))
        return ((7.5..<8).contains(time) ? 70 : (18.5..<19).contains(time) ? evening : 14) + 0.3 * noise
    }

    private static func compressor(run: Double, rest: Double) -> (Double, Double) -> Double {
        { hours, noise in
            (60 * hours + 3 * sin(hours)).truncatingRemainder(dividingBy: run + rest) < run
                ? 1_400 + 25 * noise : 60 + 3 * noise
        }
    }

    private static func leaking() -> SeriesLife {
        var life = SeriesLife(every: 900)
        life.live(hours: 21 * 24, water)
        life.live(hours: 4 * 24) { water($0, $1) + 4 }
        return life
    }

    @Test func aLeakIsToldInTheOwnersTermsUntilItIsMended() throws {
        var life = Self.leaking()
        let alarm = try #require(life.alarms.first)
        #expect(life.alarms.count == 1 && alarm.start == 24 * 24 && alarm.end == nil)
        let text = alarm.finding.text(
            about: .init(metric: Metric(unchecked: "water"), value: 6, unit: "l/min", what: .drift))
        #expect(
            text.wholeMatch(
                of:
                    /uses [34]\.\d+ l.min more (at night|in its quietest hour) since Monday .2026-10-12., about 5,\d00 l a day/
            ) != nil, "\(text)")
        #expect(Finding(parsing: alarm.reason) == alarm.finding)
        let days = life.state.days(behind: alarm.finding)
        #expect(
            days.filter { $0.value > 4 }.map(\.date) == ["2026-10-12", "2026-10-13", "2026-10-14"] && days.count == 24)
        life.live(hours: 24) { (8..<9).contains(Self.hour($0)) ? 0 : Self.water($0, $1) + 4 }
        life.live(hours: 2, Self.water)
        #expect(life.alarms.map(\.end) == [nil], "the valve was shut for an hour, and the night is still to come")
        var ending: Ending?
        while life.alarms[0].end == nil, life.hours < 27 * 24 {
            ending = life.state.ending(by: 2, at: life.time)
            life.live(hours: 0.25, Self.water)
        }
        #expect(ending == .recovered && life.alarms[0].end != nil)
        life.live(hours: 14 * 24, Self.water)
        #expect(life.alarms.count == 1)
    }

    @Test(arguments: [true, false]) func aLeakThatStaysIsLearnedUnlessNothingIs(learns: Bool) {
        var life = Self.leaking()
        life.state.use(0, acceptAfter: learns ? 4 * 86_400_000_000 : nil)
        var ending: Ending?
        while life.hours < 70 * 24, life.alarms[0].end == nil {
            ending = life.state.ending(by: 6, at: life.time)
            life.live(hours: 0.25) { Self.water($0, $1) + 4 }
        }
        #expect(learns ? ending == .learned : life.alarms[0].end == nil)
        #expect(life.live(hours: 28 * 24) { Self.water($0, $1) + 4 }.isEmpty)
    }

    @Test func aLeakThatGrowsIsToldAgainAlsoAfterAnAccept() throws {
        var (life, accepted) = (Self.leaking(), Self.leaking())
        let score = life.alarms[0].score
        life.live(hours: 25) { Self.water($0, $1) + (Self.hour($0) < 15 ? 4 : 12) }
        #expect(life.alarms.count == 1 && life.alarms[0].score > score && life.alarms[0].finding.value ?? 0 > 13)
        _ = accepted.state.accept(at: accepted.state.lastTime)
        accepted.live(hours: 24) { Self.water($0, $1) + 4 }
        #expect(
            accepted.live(hours: 4 * 24) { Self.water($0, $1) + (Self.hour($0) < 15 ? 4 : 9) }.map(\.finding.kind) == [
                .baseLoad
            ])
    }

    @Test(arguments: [(1.0, true), (1.3, false)]) func aSlightNoteIsLearnedUnlessItGrows(times: Double, learns: Bool) {
        var note = DiaryNote(.baseLoad, 12, before: 2, since: 0)
        let isLearned = note.grow(byHours: 30, patience: .week, isWeather: false, figure: 2 + 10 * times)
        #expect(isLearned == learns)
    }

    /// The house draws water at random by day, and sends a reading only when its flow or its total changes.
    @Test(arguments: [false, true]) func aLeakIsFoundInASeriesThatReportsChanges(isTotal: Bool) {
        var (life, random, total, last) = (SeriesLife(every: 60), SeededGenerator(seed: 5), 900.0, -1.0)
        var flow = 0.0
        for minute in 0..<26 * 1_440 {
            if minute % 3 == 0 { flow = (420..<1_320).contains(minute % 1_440) && random.drawUnit() < 0.1 ? 8.73 : 0 }
            let now = flow + (minute < 21 * 1_440 ? 0 : 0.5)
            total += now
            let value = isTotal ? total : now
            life.seconds = 60 * minute
            if exchange(&last, with: value) != value { life.live(hours: 1.0 / 60) { _, _ in value } }
        }
        #expect(life.alarms.last.map { $0.start > 21 * 24 && $0.end == nil } == true, "\(life.alarms)")
    }

    @Test func aTimerMayMissTheChangeOfTheClocks() {
        var life = SeriesLife(every: 1_200)
        life.live(hours: 30 * 24) { 3 + 0.5 * $1 + (Int($0) % 8 == 2 ? 3 : 0) }
        life.state.use(3_600_000_000)
        #expect(life.live(hours: 14 * 24) { 3 + 0.5 * $1 + (Int($0) % 8 == 2 ? 3 : 0) }.isEmpty)
    }

    @Test func aCreepThatGoesOnIsToldAgain() {
        var life = SeriesLife(every: 1_200)
        life.live(hours: 130 * 24) { 3 + 0.5 * $1 + (Int($0) % 8 == 2 ? 3 : 0) + 0.06 * max(0, $0 / 24 - 42) }
        #expect(life.alarms.count { $0.finding.kind == .creep } >= 2, "\(life.alarms)")
    }

    @Test func aPersonAcceptsALeakAndReopensIt() {
        var life = Self.leaking()
        #expect(life.state.accept(at: life.state.lastTime) == .done)
        #expect(life.state.ending(by: 6, at: life.time) == .accepted)
        life.live(hours: 10 * 24) { Self.water($0, $1) + 4 }
        #expect(life.alarms.map(\.end) == [25 * 24] && life.state.reopen(at: life.time) == .done)
        #expect(life.live(hours: 20 * 24) { Self.water($0, $1) + 4 }.map(\.finding.kind) == [.baseLoad])
        #expect(life.alarms.last?.end == nil)
        life.live(hours: 48, Self.water)
        #expect(life.alarms.last?.end != nil)
    }

    @Test func aNoteHidesNoFaultAndCoversLateReadings() {
        var life = Self.leaking()
        let (detector, now) = (Detector.untrained, life.time)
        for (hours, isIn) in [(3, true), (30, false)] {
            let late = now.advanced(byMicroseconds: Int64(-hours) * 3_600_000_000 + 1)
            #expect((detector.assess(6, at: late, frozen: life.state).reason != nil) == isIn)
        }
        life.live(hours: 1) { 200 + $1 }
        #expect(life.alarms.map(\.what) == [.far])
    }

    @Test(arguments: [(30.0, 30.0, Finding.Kind.runLength, 1_800.0), (7, 14, .starts, 69)])
    func aCompressorThatWorksHarderIsFound(run: Double, rest: Double, kind: Finding.Kind, figure: Double) throws {
        var life = SeriesLife(every: 60)
        life.state.use(0, rules: RuleSet(without: [.restless, .longStay]))
        life.live(hours: 8 * 24, Self.compressor(run: 15, rest: 30))
        life.live(hours: 25, Self.compressor(run: run, rest: rest))
        #expect(life.alarms.map(\.finding.kind) == [kind])
        #expect(abs(try #require(life.alarms.first?.finding.value) / figure - 1) < 0.1)
        life.live(hours: 72, Self.compressor(run: run, rest: rest))
        #expect(life.alarms.last?.end == nil)
        life.live(hours: 48, Self.compressor(run: 15, rest: 30))
        #expect(life.alarms.count == 1 && life.alarms[0].end != nil)
    }

    /// The machine is three days old, and its runs get a quarter longer. Its own days could prove neither.
    @Test func aNewFreezerProfitsFromTheOthers() throws {
        let fleet = (0..<6).map { index in
            var life = SeriesLife(every: 120, seed: UInt64(index))
            life.live(hours: 12 * 24, Self.compressor(run: Double(13 + 2 * index), rest: Double(41 - 3 * index)))
            return life.state
        }
        #expect(CycleForest(training: [fleet[0]], seed: 1) == nil)
        let forest = try #require(CycleForest(training: fleet, seed: 1))
        for (cycles, run, kinds) in [(forest, 25.0, [Finding.Kind.runLength]), (forest, 20, []), (nil, 25, [])] {
            var life = SeriesLife(every: 120)
            life.detector = life.detector.with(cycles)
            life.live(hours: 3 * 24, Self.compressor(run: 20, rest: 35))
            life.live(hours: 8 * 24, Self.compressor(run: run, rest: 35))
            #expect(life.alarms.map(\.finding.kind) == kinds, "\(life.alarms)")
        }
    }

    @Test(arguments: [14.0, 40]) func aWashThatIsLeftOutOrColdIsToldThatEvening(heat: Double) throws {
        var life = SeriesLife()
        life.live(hours: 30 * 24) { Self.line($0, $1) }
        let alarms = life.live(hours: 3 * 24) { Self.line($0, $1, evening: heat) }
        let alarm = try #require(alarms.first)
        #expect(alarms.count == 1 && alarm.start <= 30 * 24 + 21 && alarm.end == nil, "\(alarms)")
        #expect(alarm.finding.kind == .routine && alarm.finding.hour == 18)
        #expect(abs(try #require(alarm.finding.value) - heat) < 2)
        #expect(life.live(hours: 21) { Self.line($0, $1) }.isEmpty && life.alarms.last?.end != nil)
    }

    @Test func aWashMayComeAnHourLate() {
        var life = SeriesLife()
        life.live(hours: 30 * 24) { Self.line($0, $1) }
        life.state.use(0, rules: RuleSet(without: [.oddHour]))
        #expect(life.live(hours: 14 * 24) { Self.line($0 - 1, $1) }.isEmpty)
    }

    @Test func oneNightShiftHidesNoLaterOne() {
        var life = SeriesLife(every: 600)
        life.live(hours: 43 * 24) { (89..<103).contains($0) ? 15 + 0.3 * $1 : Self.workshop($0, $1) }
        let alarms = life.live(hours: 3 * 24) { max(Self.workshop($0, $1), 9 + 0.3 * $1) }
        #expect(alarms.count == 1 && alarms.last?.end == nil, "\(alarms)")
    }

    @Test func daysThatRunLateAreFound() {
        var life = SeriesLife(every: 3_600)
        life.live(hours: 28 * 24, Self.workshop)
        life.state.use(0, rules: RuleSet(without: [.oddHour]))
        let alarms = life.live(hours: 3 * 24) { Self.workshop($0 - 3, $1) }
        #expect(alarms.map(\.finding.kind) == [.late] && alarms.first?.finding.value == 3)
    }

    @Test(arguments: [true, false]) func aDayWithoutWorkIsAFaultUnlessItIsAHoliday(isHoliday: Bool) {
        var life = SeriesLife(every: 900)
        life.holidays = isHoliday ? [30, 31] : []
        life.live(hours: 40 * 24) { (30..<32).contains($0 / 24) ? 2 + 0.3 * $1 : Self.workshop($0, $1) }
        #expect(life.alarms.contains { $0.start > 29 * 24 } != isHoliday, "\(life.alarms)")
    }

    @Test(arguments: [0, 5, 6]) func aShopMayCloseOnOneDayOfTheWeek(closed: Int) {
        var life = SeriesLife(every: 900)
        life.live(hours: 100 * 24) {
            (Self.weekday($0) != closed && (8..<18).contains(Self.hour($0)) ? 15 : 2) + 0.3 * $1
        }
        #expect(life.alarms.allSatisfy { $0.start < 15 * 24 }, "\(life.alarms)")
    }

    @Test(arguments: [0.06, -0.03, 0]) func aSlowCreepIsFound(eachDay: Double) {
        var life = SeriesLife(every: 1_200)
        life.live(hours: 112 * 24) { 3 + 0.5 * $1 + (Int($0) % 7 == 2 ? 3 : 0) + eachDay * max(0, $0 / 24 - 42) }
        #expect(life.alarms.contains { $0.finding.kind == .creep } == (eachDay != 0), "\(life.alarms)")
    }

    @Test func theDiaryTakesLessThanAKilobyteAndSurvivesItsBytes() throws {
        let state = Self.leaking().state
        let (rest, diary) = state.encodedApart()
        #expect(diary.count <= 1_000 && MemoryLayout<Diary>.stride + MemoryLayout<DiaryPages>.stride + 32 <= 1_000)
        var read = try #require(DetectorState(decoding: rest))
        #expect(rest.first == 4 && !read.diary.hasPages)
        read.add(diary: diary.dropLast())
        #expect(!read.diary.hasPages)
        read.add(diary: diary)
        #expect(read == state && DetectorState(decoding: state.encoded()) == state)
    }

    @Test(arguments: 1...2 as ClosedRange<UInt64>) func aBrokenDiaryIsRefusedOrHarmless(seed: UInt64) {
        var (generator, life) = (SeededGenerator(seed: seed), Self.leaking())
        let (state, bytes) = (life.state, life.state.encodedApart().diary)
        life.interval = 3_600
        for _ in 0..<150 {
            var broken = bytes
            for _ in 0...generator.draw(below: 30) {
                broken[generator.draw(below: broken.count)] = UInt8(truncatingIfNeeded: generator.next())
            }
            life.state = state
            life.state.add(diary: broken)
            life.live(hours: 50) { $1 > 2 ? 1e300 : Self.water($0, $1) }
            _ = (life.state.accept(at: life.time), life.state.reopen(at: life.time))
            #expect((0...1).contains(life.last?.score ?? -1))
        }
    }
}
