import Ports
import Telemetry
import Testing

/// Tests that a device's usual interval is that of its live readings. Times are in seconds.
@Suite struct UploadTests {
    private let tank = SlotBench.series

    @Test(arguments: [false, true]) func postedHistoryIsNoRhythm(isNewestFirst: Bool) {
        var bench = SlotBench("owner")
        bench.open()
        for index in 0..<500 {
            let age = isNewestFirst ? index : 499 - index
            bench.hear(tank, time: Double(-300 * age), at: Double(index) * 0.064)
        }
        #expect(bench.listen(32...299).isEmpty)
        #expect(bench.listen(300...900, hearing: [tank], every: 30).isEmpty)
        #expect(bench.listen(900...2_000).map { $0.usualInterval >= 30_000_000 } == [true])
    }

    @Test func historyAfterLiveReadingsKeepsTheirRhythm() {
        var bench = SlotBench("owner")
        bench.open()
        bench.listen(0...300, hearing: [tank], every: 30)
        for index in 1...500 { bench.hear(tank, time: Double(300 * (index - 501)), at: 300 + Double(index) * 0.064) }
        #expect(bench.listen(332...900).map(\.usualInterval) == [30_000_000])
    }

    @Test func aDeviceThatRepeatsItsLastReadingsHasARhythm() {
        var bench = SlotBench("owner")
        bench.open()
        for second in 10...60 {
            for time in second - 10...second { bench.hear(tank, time: Double(time), at: Double(second)) }
        }
        #expect(bench.listen(60...400).map(\.usualInterval) == [1_000_000])
    }
}
