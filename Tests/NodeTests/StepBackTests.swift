import Pipeline
import Ports
import Telemetry
import Testing
import Upkeep

@Suite struct StepBackTests {
    private func step(after: Int64, noticed: Int64, lost: UInt64 = 0) -> StepBack {
        var step = StepBack(
            after: Instant(microseconds: after * 1_000_000), noticed: Instant(microseconds: noticed * 1_000_000))
        step.lost = lost
        return step
    }

    private func alarms(_ steps: StepBack...) -> [StepBack] {
        steps.map { own in StepAlarm(own, others: steps.filter { $0 != own }).step }
    }

    @Test func nodesTellOneStepAlike() {
        let all = alarms(
            step(after: 40, noticed: 59, lost: 2), step(after: 45, noticed: 61, lost: 3), step(after: 42, noticed: 900))
        #expect(Set(all.map(\.noticed)).count == 1)
        #expect(all.map(\.lost) == [5, 5, 5])
    }

    @Test func aLaterStepOrLossIsNews() {
        for later in [step(after: 60, noticed: 70), step(after: 42, noticed: 900, lost: 1)] {
            #expect(alarms(step(after: 40, noticed: 59), later).last == later)
        }
    }

    @Test(arguments: [false, true], [[], ["n0"]]) func onlyAFileStaysShutWhenTheOtherStoreIsGone(
        isFile: Bool, peers: [String]
    ) {
        var split = StoreSplit(isFile: isFile)
        for second: Int64 in 0..<140 {
            let asked = split.next(among: second < 100 ? ["n0"] : peers, now: Moment(microseconds: second * 1_000_000))
            if second < 100, let asked { split.hear(asked, objects: true) }
            let isShut = second >= 2 && (isFile || second < 130)
            #expect((split.trouble(of: "n1") != nil) == isShut)
        }
    }

    @Test func aStoppedNodesReadingsAreCountedAfterAnyStep() {
        let (notices, log, end) = (LeaveNotices(), LogID(high: 1, low: 1), LogPosition(90))
        func row(_ position: LogPosition, by writer: UInt64 = 1) -> Checkpoint {
            Checkpoint(log: log, node: "n1", writer: WriterID(writer), position: position, accepted: position)
        }
        func missing(_ rows: [Checkpoint]?) -> [UInt64] { notices.complete(rows).map { $0.accepted - $0.position } }
        notices.hear(LeaveNotice(log: log, writer: WriterID(1), position: LogPosition(80), end: end))
        for stored in [row(end), row(end, by: 2)] { #expect(notices.compare(with: [stored]).isEmpty) }
        #expect(missing(nil) == [0])
        #expect(missing([row(LogPosition(30))]) == [60])
        #expect(missing([]) == [90])
    }
}
