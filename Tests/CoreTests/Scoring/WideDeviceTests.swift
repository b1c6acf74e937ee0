import Core
import Ports
import Telemetry
import Testing

/// A device with many metrics is not scanned for each reading. Its silences begin and end like any other's.
@Suite struct WideDeviceTests {
    @Test(arguments: [2, 40]) func eachSilenceIsNoticedAndEnds(_ metricsCount: Int) {
        var owner = FaultBench(for: 0)
        for round in 1...3 {
            for _ in 0..<10 {
                for metric in 0..<metricsCount { owner.hear(1, "m\(metric)") }
                owner.wait(5)
            }
            #expect(owner.ends.map(\.start) == owner.silences.map(\.start))
            owner.wait(Int64(round) * 600)
            #expect(owner.silences.count == round)
        }
    }

    @Test func aReadingRightAfterAnOfflineReportEndsTheSilence() {
        var owner = FaultBench(for: 0)
        for metric in 0..<40 { owner.hear(1, "m\(metric)") }
        owner.wait(1)
        let report = OfflineReport(device: SlotBench.device, cause: .pause, time: owner.time(), after: nil)
        #expect(owner.slot.take(report, noticed: owner.time())?.count == 1)
        owner.wait(1)
        for metric in 0..<40 { owner.hear(1, "m\(metric)") }
        #expect(owner.ends.map(\.end) == [owner.time()])
    }
}
