import Core
import Ports
import Telemetry
import Testing

/// Silences that begin with a report. Times are in seconds.
struct OfflineTests {
    private func take(_ owner: inout SlotBench, at time: Int64, after: Int64? = nil) -> [Silence.Cause]? {
        let report = OfflineReport(
            device: SlotBench.device, cause: .offline, time: Instant(microseconds: time * 1_000_000),
            after: after.map { Instant(microseconds: $0 * 1_000_000) })
        return owner.core.take(report, noticed: report.time)?.map(\.cause)
    }

    @Test func aReportStartsOneSilenceThatTheNextReadingEnds() {
        var owner = SlotBench("owner")
        owner.open()
        owner.hear(SlotBench.series, time: 1, at: 1)
        #expect(take(&owner, at: 2, after: 1) == [.offline])
        #expect(take(&owner, at: 3) == [])
        #expect(SlotBench.ends(owner.hear(SlotBench.series, time: 4, at: 4)).map(\.start.microseconds) == [1_000_000])
    }

    @Test func aReportWaitsForTheReadingBeforeItAndYieldsToALaterOne() {
        var owner = SlotBench("owner")
        #expect(take(&owner, at: 2) == nil, "the slot is not open")
        owner.open()
        #expect(take(&owner, at: 2) == [], "the device is unknown")
        #expect(take(&owner, at: 2, after: 1) == nil)
        owner.hear(SlotBench.series, time: 3, at: 3)
        #expect(take(&owner, at: 2, after: 1) == [])
    }
}
