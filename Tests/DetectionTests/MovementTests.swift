import Detection
import Telemetry
import Testing

@Suite struct MovementTests {
    private func time(_ minute: Int) -> Instant { Instant(microseconds: Int64(minute) * 60_000_000) }

    private func movement(from first: Int = -120, _ value: (Int) -> Double) -> Movement? {
        let split = Movement.window(around: time(0), interval: 60_000_000).split
        return Movement((first..<15).map { (time($0), value($0)) }, split: split, moment: time(0))
    }

    @Test func aStepHasMovedWhenItHappened() throws {
        let noisy = try #require(movement { ($0 >= -5 ? 30 : 20) + Double($0 & 1) })
        let clean = try #require(movement { $0 >= 2 ? 1 : 0 })
        #expect(noisy.time == time(-5) && noisy.after == 31 && clean.time == time(2))
        #expect(0.5 < noisy.score && noisy.score < clean.score && clean.score < 1)
        #expect(movement(from: -8) { $0 >= -1 ? 9 : 4 }?.time == time(-1), "a young series")
        #expect(
            movement { Double(120 + $0) / ($0 >= 0 ? 2 : 1) }?.before == 119, "a fall back into the morning's values")
    }

    @Test func whatGoesOnAsBeforeHasNotMoved() {
        #expect(movement { _ in 7 } == nil)
        #expect(movement { Double($0) } == nil)
        #expect(movement { Double($0 & 15) } == nil)
        #expect(Movement([], split: time(0), moment: time(0)) == nil)
    }
}
