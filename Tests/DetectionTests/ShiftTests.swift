import Telemetry
import Testing

@testable import Detection

/// A freezer that is too warm, but colder than its defrosts.
@Suite struct ShiftTests {
    /// Its defrosts reach +3 °C, so -12 °C is inside its range.
    @Test func aFreezerThatStaysNineKelvinTooWarmHasShifted() {
        func air(_ level: Double) -> (Double, Double) -> Double {
            { ($0.truncatingRemainder(dividingBy: 6) < 0.5 ? 3 : level) + $1 }
        }
        var life = SeriesLife(every: 600)
        life.live(hours: 14 * 24, air(-21))
        let alarms = life.live(hours: 4, air(-12))
        #expect(alarms.map(\.finding.kind) == [.shifted], "\(alarms)")
        life.live(hours: 5 * 24, air(-12))
        #expect(life.alarms.last?.end == nil)
    }

    /// The fault begins at each reading between two defrosts, so that some are found during one.
    @Test(arguments: 0..<36) func aShiftIsUrgentAndOverOnlyWhenTheFreezerIsColdAgain(delay: Int) throws {
        var (life, air, random) = (SeriesLife(every: 600), -21.0, SeededGenerator(seed: UInt64(delay)))
        let fault = 16 * 144 + delay..<17 * 144 + 30
        let found = (0..<18 * 144).map { row in
            let level = (fault.contains(row) ? -12 : -21) + 6 * random.drawUnit() - 3
            air += 0.7 * ((row % 36 < 3 ? 3 : level) - air)
            life.live(hours: 1.0 / 6) { _, _ in (10 * air).rounded() / 10 }
            return life.last?.finding?.kind
        }
        let first = try #require(found[fault].firstIndex(of: .shifted))
        #expect(first < fault.lowerBound + 8 * 6)
        #expect(!found[first..<fault.upperBound].contains(nil))
        #expect(
            found[(fault.upperBound + 6)...].allSatisfy { $0 == nil },
            "\(life.alarms.map { ($0.start, $0.end, $0.reason) })")
    }
}
