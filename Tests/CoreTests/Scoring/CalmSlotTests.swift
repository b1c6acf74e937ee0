import Core
import Ports
import Telemetry
import Testing

/// A slot that is passed over behaves like one that every tick visits.
@Suite struct CalmSlotTests {
    private struct Outcome: Equatable {
        var silences: [Moment] = []
        var watch = SilenceWatch()
    }

    private static let ticksCount = 1_200

    /// Of ten minutes, a device reports every ten seconds from the second to the fifth. The owner stands still once after that.
    private static func live(stall: Int64, isPassedOver: Bool) -> (outcome: Outcome, looks: Int) {
        var (bench, calm, outcome, looks) = (SlotBench("a"), CalmSlot(), Outcome(), 0)
        bench.open()
        for tick in 1...ticksCount {
            bench.now = bench.now.advanced(byMicroseconds: tick == 620 ? stall : 500_000)
            let (now, wall) = (bench.now, Instant(microseconds: bench.now.microseconds))
            if (120...600).contains(tick), tick.isMultiple(of: 20) {
                _ = bench.ask(SlotBench.series, time: Double(tick / 2), receivedAt: Double(tick / 2), value: 21)
                calm.end()
            }
            if isPassedOver, tick < ticksCount, calm.lasts(now) { continue }
            looks += 1
            if isPassedOver, calm.passes(&bench.core, now, under: NameCatalogue()) { continue }
            bench.handle(.tick)
            outcome.silences += bench.core.takeSilences(now, noticed: wall, atMost: .max).map { _ in now }
            _ = bench.core.takeFaults(now, noticed: wall, limits: LimitIndex())
        }
        outcome.watch = bench.core.watch
        return (outcome, looks)
    }

    @Test(arguments: [500_000, 3_000_000, 3_000_001, 40_000_000])
    func aSilenceBeginsAtTheSameTick(stall: Int64) {
        let (passed, visited) = (
            Self.live(stall: stall, isPassedOver: true), Self.live(stall: stall, isPassedOver: false)
        )
        #expect(passed.outcome == visited.outcome && visited.outcome.silences.count == 1)
        #expect(passed.looks < visited.looks / 5)
    }
}
