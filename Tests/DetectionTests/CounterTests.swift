import Detection
import Telemetry
import Testing

/// A meter that has risen by about 12 an hour for ten days.
@Suite struct CounterTests {
    private static func total(_ index: Int) -> Double { 5_000 + Double(index) + 0.1 * DetectorReasonTests.noise(index) }

    /// The anomaly reasons for the next 100 readings.
    private static func reasons(_ value: (Int) -> Double) -> [Finding] {
        var (detector, state, time) = DetectorReasonTests.warm(total)
        return (3_000..<3_100).compactMap { index in
            defer { time = time.advanced(byMicroseconds: 300_000_000) }
            #expect(DetectorState(decoding: state.encoded()) == state)
            return detector.assess(value(index), at: time, state: &state).finding
        }
    }

    @Test(arguments: [0, -8_000, -3_000, 1e6]) func aResetAndANewMeterAreNoAlarm(change: Double) {
        #expect(Self.reasons { Self.total($0) + change } == [])
    }

    @Test func aLeakShowsInTheRate() throws {
        let reasons = Self.reasons { Self.total($0) + 4 * Double($0 - 2_999) }
        let first = try #require(reasons.first)
        #expect(reasons.count == 100 && first.reason.hasPrefix("rise per hour: ") && first.sign == .far)
        #expect(first.usual.map { $0.contains(12) && !$0.contains(20) } == [true])
    }

    @Test func aCounterThatStandsStillIsStuck() throws {
        let reasons = Self.reasons { _ in Self.total(2_999) }
        #expect(reasons.count == 100)
        #expect(try #require(reasons.first).sign == .stuck)
    }

    @Test func aCounterThatRunsBackwardsAlarms() {
        let reasons = Self.reasons { Self.total(2_999) - 3 * Double($0 - 2_999) }
        #expect(reasons.count >= 99 && reasons.first?.sign == .far)
    }

    /// It is read every minute and reset every fourth, so no five minutes pass without a reset.
    @Test(arguments: [1.0, 10]) func resetsThatKeepComingHideNoLeak(flow: Double) {
        var (life, total) = (SeriesLife(every: 60), 0.0)
        life.live(hours: 10 * 24) { _, noise in
            total += 1 + 0.1 * noise
            return total
        }
        var minute = 0
        let alarms = life.live(hours: 3) { _, noise in
            total = minute % 4 == 0 ? 0 : total + flow + 0.1 * noise
            minute += 1
            return total
        }
        #expect(alarms.map(\.what) == (flow == 1 ? [] : [.far]))
    }

    @Test func aTemperatureThatRisesForDaysIsNoCounter() {
        var (detector, state, time) = DetectorReasonTests.warm { 20 + DetectorReasonTests.noise($0) }
        var last: Detector.Assessment?
        for index in 0..<1_000 {
            last = detector.assess(20 + Double(index) / 100, at: time, state: &state)
            time = time.advanced(byMicroseconds: 300_000_000)
        }
        #expect(last?.reason != nil && last?.isOfRate == false)
    }
}
