import Ports
import Telemetry
import Testing
import Upkeep

struct OwnerWatchTests {
    private let owner = Owner(name: "n1", incarnation: 1)

    /// The seconds of a quarter of an hour in which the owner halts the heartbeat.
    private func halted(failures: [Int], verdicts: [Int] = [], livesFrom: Int = 0, leavesAt: Int = .max) -> [Int] {
        var watch = OwnerWatch()
        return (0..<900).filter { second in
            let now = Moment(microseconds: Int64(second) * 1_000_000)
            let asked = watch.due(now: now)
            if failures.contains(second) { watch.failed(owner, now: now) }
            if verdicts.contains(second) { watch.judged(owner) }
            for one in asked where second >= livesFrom { watch.showedLife(one, now: now) }
            watch.keep(only: second < leavesAt ? [owner] : [])
            return watch.unanswering == [owner]
        }
    }

    @Test func aPassingFailureEndsWithoutAFurtherReading() {
        #expect(halted(failures: [0]) == Array(0..<10))
        #expect(halted(failures: [0], verdicts: [1]) == [0])
        #expect(halted(failures: [0, 100], verdicts: [50]) == Array(0..<10) + Array(100..<110))
    }

    @Test func aDeafOwnerCountsUntilItAnswersOrLeaves() {
        #expect(halted(failures: [0], livesFrom: 800) == Array(0..<800))
        #expect(halted(failures: [0], livesFrom: .max, leavesAt: 30) == Array(0..<30))
    }

    @Test func signsOfLifeDoNotHideAnOwnerThatCannotJudge() {
        #expect(halted(failures: Array(stride(from: 0, to: 900, by: 10))) == Array(0..<900))
        #expect(halted(failures: [0, 300, 600]) == Array(0..<10) + Array(300..<900))
    }
}
