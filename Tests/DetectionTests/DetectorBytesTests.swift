import Foundation
import Telemetry
import Testing

@testable import Detection

@Suite struct DetectorBytesTests {
    /// A series with every optional part: a profile, set-points, an acceptance and an alarm.
    private static func full() -> SeriesLife {
        var life = SeriesLife()
        life.live(hours: 72, SeriesLife.coldRoom)
        for level in 1...9 {
            _ = life.state.accept(at: life.time)
            life.live(hours: 1) { Double(20 * level) + 0.1 * $1 }
        }
        return life
    }

    @Test func theStateIsSmall() {
        let state = Self.full().state
        #expect(state.alarm != nil && state.acceptance != nil && state.usual.count == 8)
        #expect(state.encoded().count == state.encodedCount && state.encodedCount <= DetectorState.encodedCountMax)
        #expect(DetectorState(decoding: state.encoded()) == state)
        #expect(DetectorState.encodedCountMax <= 4096)
        #expect(MemoryLayout<DetectorState>.size <= 1024)
    }

    @Test(arguments: [1, 2, 3] as [UInt64], [false, true]) func brokenBytesAreRefusedOrHarmless(
        seed: UInt64, isReleased: Bool
    ) throws {
        var (generator, life) = (SeededGenerator(seed: seed), Self.full())
        let bytes = isReleased ? try Self.released("warm") : life.state.encoded()
        for count in 0..<bytes.count { #expect(DetectorState(decoding: bytes.prefix(count)) == nil) }
        #expect(DetectorState(decoding: bytes + [0]) == nil)
        for _ in 0..<500 {
            var broken = bytes
            for _ in 0...generator.draw(below: 8) {
                broken[generator.draw(below: broken.count)] = UInt8(truncatingIfNeeded: generator.next())
            }
            guard let state = DetectorState(decoding: broken) else { continue }
            life.state = state
            life.live(hours: 2, SeriesLife.coldRoom)
            _ = (life.state.accept(at: life.time), life.state.reopen(at: life.time))
            _ = (life.state.usualRange(inHourFrom: life.time), life.state.learnsUntil)
            #expect((0...1).contains(life.last?.score ?? -1))
        }
    }

    /// Dividing by a number near zero would make the state non-finite for good.
    @Test(arguments: [.leastNonzeroMagnitude, 1e-200, 0.5] as [Double])
    func whatIsReadWithATinyNumberGoesOn(tiny: Double) {
        var life = SeriesLife()
        life.live(hours: 0.25, SeriesLife.coldRoom)
        let bytes = life.state.encoded()
        for place in 1..<bytes.count - 8 {
            var changed = bytes
            withUnsafeBytes(of: tiny.bitPattern.littleEndian) { changed.replaceSubrange(place..<place + 8, with: $0) }
            guard let state = DetectorState(decoding: changed) else { continue }
            life.state = state
            life.live(hours: 0.25, SeriesLife.coldRoom)
            #expect(DetectorState(decoding: life.state.encoded()) == life.state, "the number at \(place)")
        }
    }

    /// A state of version 3, after ten days of `SeriesLife.coldRoom`. "warm" has had two hours at 24 °C since, and an
    /// accept after two hours at 14 °C before those. "first" is of version 2.
    private static func released(_ name: String) throws -> [UInt8] {
        let file = try #require(Bundle.module.url(forResource: name, withExtension: "state", subdirectory: "Released"))
        return Array(try Data(contentsOf: file))
    }

    @Test(arguments: ["first", "cold"]) func aReleasedStateGoesOnWithoutABlindDayOrABurst(name: String) throws {
        var life = SeriesLife()
        life.state = try #require(DetectorState(decoding: try Self.released(name)))
        life.seconds = 10 * 86_400
        #expect(life.state.learnsUntil == nil)
        var (warm, hung) = (life, life)
        #expect(warm.live(hours: 0.1) { _, _ in 9 }.map(\.what) == [.far])
        #expect(hung.live(hours: 1) { _, _ in 4.01 }.map(\.what) == [.stuck])
        #expect(life.live(hours: 70 * 24, SeriesLife.coldRoom).isEmpty)
    }

    @Test func aReleasedAlarmAndAcceptanceCarryOver() throws {
        var life = SeriesLife()
        life.state = try #require(DetectorState(decoding: try Self.released("warm")))
        life.seconds = 244 * 3_600
        #expect(life.state.alarmSince == SeriesLife.start.advanced(byMicroseconds: 242 * 3_600_000_000))
        #expect(life.state.canReopen(at: life.time) && life.state.usual.count == 2)
        life.live(hours: 1) { 24 + 0.1 * $1 }
        #expect(life.anomalies == 12)
        life.live(hours: 48, SeriesLife.coldRoom)
        #expect(life.anomalies == 12)
    }
}
