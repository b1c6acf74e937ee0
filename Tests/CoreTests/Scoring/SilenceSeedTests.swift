import Core
import Depth
import Ports
import Telemetry
import Testing

/// Devices that start and stop reporting at random.
@Suite(.tags(.seeded)) struct SilenceSeedTests {
    private static func instant(_ seconds: Double) -> Instant { Instant(microseconds: Int64(seconds * 1_000_000)) }

    /// Silence starts and ends alternate, a silence starts at the newest reading, and a device is reported silent
    /// exactly when it is overdue.
    @Test(arguments: 0..<Depth.choose(quick: 5, deep: 40))
    func silencesAndReadingsTakeTurns(seed: Int) {
        var random = SeededGenerator(seed: UInt64(seed))
        var owner = SlotBench("owner")
        owner.open()
        var time = 0.0
        var lastHeard: Double?
        var open: Silence?
        for _ in 0..<4_000 {
            let isStandstill = random.draw(below: 400) == 0
            time += isStandstill ? 80 : 0.5
            for silence in owner.look(at: time) {
                #expect(open == nil && !isStandstill)
                #expect(silence.start == lastHeard.map(Self.instant))
                let unheard = time - (lastHeard ?? 0)
                #expect(unheard > 60)
                open = silence
            }
            if random.draw(below: 100) == 0 || random.draw(below: 100) < seed % 5 * 20 {
                let ends = SlotBench.ends(owner.hear(SlotBench.series, time: time, at: time))
                if let open { #expect(ends.map(\.start) == [open.start]) }
                #expect(ends.allSatisfy { $0.end == Self.instant(time) })
                open = nil
                lastHeard = time
            }
        }
        let after = Double(owner.core.series?[SlotBench.series]?.silentAfter ?? 0) / 1_000_000
        let last = owner.listen((time + 0.5)...(time + after + 61.5))
        #expect((open == nil ? 1 : 0) == last.count)
    }
}
