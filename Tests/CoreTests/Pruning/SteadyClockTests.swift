import Ports
import Telemetry
import Testing

/// The pruner runs every hour. Times are in hours.
@Suite struct SteadyClockTests {
    private static let hour: Int64 = 3_600_000_000

    private struct Bench {
        var steady = SteadyClock(time: .epoch)
        var now = Instant.epoch

        var lag: Int64 { now.microseconds(since: steady.time) / SteadyClockTests.hour }

        mutating func run(_ count: Int = 1, after hours: Int64 = 1) {
            for _ in 0..<count {
                let last = now
                now = now.advanced(byMicroseconds: hours * SteadyClockTests.hour)
                steady.advance(from: last, to: now, period: SteadyClockTests.hour)
            }
        }
    }

    @Test(arguments: [8_760, -8_760]) func aJumpIsBelievedAfterAWeek(_ jump: Int64) {
        var bench = Bench()
        bench.run(10)
        #expect(bench.steady.time == bench.now)
        bench.run(after: jump)
        bench.run(167)
        #expect(abs(bench.lag - jump) <= 3)
        bench.run()
        #expect(bench.steady.time == bench.now)
    }

    @Test func aJumpThatIsCorrectedInTimeIsNeverBelieved() {
        var bench = Bench()
        for _ in 0..<5 {
            bench.run(after: 8_760)
            bench.run(100)
            bench.run(after: -8_759)
            #expect(bench.lag.magnitude <= 10)
        }
    }

    @Test func aJumpDoesNotProfitFromAnEarlierOutage() {
        var bench = Bench()
        bench.run(after: 24)
        bench.run(160)
        bench.run(after: 8_760)
        bench.run(100)
        #expect(bench.lag > 8_750)
    }

    @Test func aMachineThatIsOffEveryNightDoesNotFallEverFurtherBehind() {
        var bench = Bench()
        for _ in 0..<365 {
            bench.run(after: 12)
            bench.run(12)
            #expect(bench.lag < 15 * 24)
        }
    }
}
