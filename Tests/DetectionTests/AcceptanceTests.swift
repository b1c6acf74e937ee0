import Detection
import Telemetry
import Testing

/// Operator feedback on alarms: accepting a level as normal, and undoing that.
@Suite struct AcceptanceTests {
    private static let minute: Int64 = 60_000_000

    /// A detector warmed up with a week of cold-room readings, one every five minutes.
    private static func warmed() -> DetectorBench {
        var generator = SeededGenerator(seed: 3)
        var bench = DetectorBench()
        for _ in 0..<2_500 { _ = bench.feed(4 + 0.2 * SeriesKind.gaussian(&generator), device: 0, afterSeconds: 300) }
        return bench
    }

    private static func feed(_ bench: inout DetectorBench, _ values: [Double]) throws -> [Bool] {
        try values.map { value in
            let score = bench.feed(value, device: 0, afterSeconds: 300)
            return Detector.result(score: try #require(score)) == .anomaly
        }
    }

    @Test func aNewLevelIsNormalOnceAPersonSaysSo() throws {
        var bench = Self.warmed()
        #expect(try Self.feed(&bench, [12]) == [true])
        #expect(try Self.feed(&bench, [24, 24.1, 24, 23.9]) == [true, true, true, true])
        #expect(bench.accept(0) == .done)
        #expect(bench.accept(0) == .nothing)
        #expect(try Self.feed(&bench, [24, 24.1, 23.9, 24]) == [false, false, false, false])
        // The previous normal level still raises no alarm.
        #expect(try Self.feed(&bench, [4, 4.1]).last == false)
    }

    @Test func anAcceptedRiseAlarmsAgainIfItGoesOn() throws {
        var bench = Self.warmed()
        _ = try Self.feed(&bench, (0..<24).map { 6 + Double($0) / 4 })
        #expect(bench.accept(0) == .done)
        #expect(try Self.feed(&bench, [11, 9, 7, 5]) == [false, false, false, false])
        #expect(try Self.feed(&bench, (0..<24).map { 12 + Double($0) / 4 }).last == true)
    }

    @Test(arguments: [nil, 2 * 86_400_000_000] as [Int64?])
    func timeAloneAcceptsASlightChangeAndNeverAFarOne(after: Int64?) throws {
        for (level, isFar) in [(5.1, false), (24, true)] {
            var bench = Self.warmed()
            bench.states[0]?.use(0, acceptAfter: after)
            let flags = try Self.feed(&bench, [5.1] + (0..<2_600).map { level + 0.1 * DetectorReasonTests.noise($0) })
            #expect(flags.prefix(570).allSatisfy { $0 })
            #expect(flags.last == (isFar || after == nil))
        }
    }

    @Test func anAcceptedStandstillStaysNormal() throws {
        var bench = Self.warmed()
        #expect(try Self.feed(&bench, Array(repeating: 4.1, count: 40)).last == true)
        #expect(bench.accept(0) == .done)
        #expect(try Self.feed(&bench, Array(repeating: 4.1, count: 2_000)).count { $0 } == 0)
    }

    @Test func wildReadingsSpoilNeitherTheRangeNorTheDay() throws {
        var bench = DetectorBench()
        let values = (0..<4_000).map { [0: 85, 3_000: 850][$0] ?? 4 + 0.3 * DetectorReasonTests.noise($0) }
        #expect(bench.flagged(values, kind: .gaussian).flagged == [3_000])
        #expect(try #require(bench.states[0]).usualWidth < 1)
    }

    @Test func faultsWithinOneHourAreNoHabit() throws {
        var bench = Self.warmed()
        for value in [12.0, 24, 12, 12] { #expect(try Self.feed(&bench, [value, 4, 4.1, 4, 3.9]).first == true) }
    }

    @Test func steadyNoiseRaisesNoAlarmInMonths() throws {
        var (bench, generator) = (Self.warmed(), SeededGenerator(seed: 8))
        let flags = try Self.feed(&bench, (0..<60 * 288).map { _ in 4 + 0.2 * SeriesKind.gaussian(&generator) })
        #expect(flags.count { $0 } == 0)
    }

    @Test func aNewSeriesThatStuttersHasAnAlarm() throws {
        var bench = DetectorBench()
        for index in 0..<7_200 { _ = bench.feed(1_450 + 15 * DetectorReasonTests.noise(index)) }
        let flagged = try (0..<40).filter { try bench.score($0 % 8 == 0 ? 1_300 : 1_450) > 0.5 }
        #expect(flagged == [8, 16, 24, 32])
    }

    @Test func itCanBeTakenBack() throws {
        var bench = Self.warmed()
        #expect(bench.reopen(0) == .nothing)
        _ = try Self.feed(&bench, [24, 24.1, 24, 23.9])
        #expect(bench.accept(0) == .done)
        #expect(try Self.feed(&bench, [24]) == [false])
        #expect(bench.reopen(0) == .done)
        #expect(try Self.feed(&bench, [24, 24]) == [true, true])
        // The level is no longer accepted automatically over time.
        let later = try Self.feed(&bench, Array(repeating: 24, count: 10 * 288))
        #expect(later.allSatisfy { $0 })
    }

    @Test func anAcceptanceIsKeptWithTheState() throws {
        var bench = Self.warmed()
        _ = try Self.feed(&bench, [24, 24.1, 24, 23.9])
        _ = bench.accept(0)
        let state = try #require(bench.states[0])
        #expect(DetectorState(decoding: state.encoded()) == state)
        #expect(state.encoded().count == state.encodedCount)
    }

    /// Lights go on at 06:00 local time, which daylight saving time moves an hour earlier in March.
    @Test func theDayFollowsTheClocksOfPeople() throws {
        let hour = 60 * Self.minute
        func alarms(_ clock: LocalClock) -> Int {
            var (bench, state) = (DetectorBench(), DetectorState())
            var generator = SeededGenerator(seed: 4)
            for _ in 0..<300 { _ = bench.feed(20 + SeriesKind.gaussian(&generator), device: 1, afterSeconds: 300) }
            guard let detector = bench.detector else { return -1 }
            let change = Instant(microseconds: 42 * 24 * hour)
            var count = 0
            for step in 0..<(49 * 288) {
                let time = Instant(microseconds: Int64(step) * 5 * Self.minute)
                let wall = time.advanced(byMicroseconds: time < change ? 0 : hour)
                let isDay = (6..<18).contains(Int(wall.microseconds / hour % 24))
                state.use(clock.offset(at: time))
                let value = (isDay ? 100 : 0) + SeriesKind.gaussian(&generator)
                let result = Detector.result(score: detector.score(value, at: time, state: &state))
                if time >= change, result == .anomaly { count += 1 }
            }
            return count
        }
        let summer = LocalClock.Change(time: Instant(microseconds: 42 * 24 * hour), offset: hour)
        #expect(alarms(LocalClock(first: 0, changes: [summer])) == 0)
    }
}
