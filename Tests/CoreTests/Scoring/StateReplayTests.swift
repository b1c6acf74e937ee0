import Core
import Detection
import Ports
import Telemetry
import Testing

struct StateReplayTests {
    private typealias Owner = SparingOwner
    private static let all = Owner.all

    @Test func aSteadyDeviceIsSavedEveryTenMinutesAndHeardEachTime() {
        var owner = Owner()
        owner.send(600)
        #expect(owner.saves.count == 10 && owner.heardCount == owner.round, "\(owner.saves)")
    }

    @Test(arguments: [false, true]) func wordsAreSavedSeldomAndASuccessorKnowsThem(measuresAgain: Bool) {
        var owner = Owner()
        for round in 0..<300 {
            owner.word = measuresAgain && round > 0 ? nil : StateWord.code(of: ["run", "idle", "wash"][round / 20 % 3])
            owner.send(1)
        }
        #expect(owner.saves.count < 10, "\(owner.saves)")
        var next = owner.successor()
        #expect(next.newest == owner.wall)
        #expect(next.send(20) == owner.send(20))
        let rows = [owner, next].map { one in
            var core = one.bench.core
            return core.takeChanged(atMost: .max).first { $0.series == Self.all.last }?.state
        }
        #expect(rows[0] != nil && rows[0] == rows[1])
    }

    @Test func valuesThatAreOnlyStoredAreSavedSeldom() {
        var owner = Owner()
        for series in Self.all { owner.bench.models.roles.set(chosen: .stored, preset: nil, of: series) }
        #expect(owner.send(300).allSatisfy { $0.model == SeriesRole.storedModel })
        #expect(owner.saves.count < 10, "\(owner.saves)")
        #expect(owner.successor().newest == owner.wall)
    }

    @Test func theHourAfterAnImportIsSavedSeldomToo() {
        var owner = Owner(imports: true)
        owner.send(100)
        #expect(owner.saves.count < 10, "\(owner.saves)")
    }

    @Test(arguments: [7, 31, 59]) func aSuccessorJudgesAsTheOwnerWouldHave(rounds: Int) {
        var owner = Owner()
        for _ in 0..<RowTrail.readingsMax where owner.saves.isEmpty { owner.send(1) }
        owner.send(rounds)
        #expect(owner.saved.later[Self.all[0]]?.count == rounds)
        var (next, unaware) = (owner.successor(), owner.saved)
        unaware.later = [:]
        var forgetful = owner.successor(unaware)
        let verdicts = owner.send(50) + owner.send(5, adding: 60)
        #expect(verdicts.contains { $0.result == .anomaly })
        #expect(next.send(50) + next.send(5, adding: 60) == verdicts)
        #expect(forgetful.send(50) + forgetful.send(5, adding: 60) != verdicts)
    }

    /// The store gets the successor's readings before it gives the rows, so their replay ends at the same reading.
    @Test(arguments: [1, 30]) func aSuccessorThatBeganWithoutTheStoreKeepsWhatWasLearned(rounds: Int) {
        var owner = Owner()
        owner.send(9_000)
        var next = owner
        next.bench.core = SlotCore(slot: SlotBench.slot)
        for event in [SlotCore.Event.owned(from: nil), .warmFailed] { next.bench.handle(event) }
        next.send(rounds)
        func isLearning() -> Bool {
            next.bench.core.series?[Self.all[0]]?.learnsUntil(as: Self.all[0], next.bench.models) != nil
        }
        #expect(isLearning())
        next.rows = owner.rows
        let rows = next.replayed()
        #expect(rows.first?.time == next.newest)
        next.bench.handle(.warmed(rows, []))
        #expect(!isLearning())
    }

    /// The owner that hears the device again either dies before it saves, or has begun without the store.
    /// The shortest silence comes from a report that the device is offline.
    @Test(arguments: [1, 24, 55], [false, true]) func aReplayLeavesASilenceItsEnd(quietRounds: Int, isBlind: Bool)
        throws
    {
        var (owner, found) = (Owner(), [Silence]())
        if quietRounds == 1 {
            let report = OfflineReport(device: Self.all[0].device, cause: .offline, time: .distantFuture, after: nil)
            found = owner.bench.core.take(report, noticed: owner.wall) ?? []
        }
        for _ in 0..<10 * quietRounds {
            owner.bench.now = owner.bench.now.advanced(byMicroseconds: 1_000_000)
            found += owner.bench.core.takeSilences(owner.bench.now, noticed: owner.wall, atMost: 9)
            owner.flush()
        }
        let silence = try #require(found.first)
        (owner.round, owner.silences) = (owner.round + quietRounds, found)
        var next = owner
        if isBlind {
            next.bench.core = SlotCore(slot: SlotBench.slot)
            for event in [SlotCore.Event.owned(from: nil), .warmFailed] { next.bench.handle(event) }
        }
        next.send(3)
        next.rows = owner.rows
        var ends: [SilenceEnd] = []
        if isBlind {
            let rows = next.replayed()
            for case .silenceEnded(let end) in next.bench.handle(.warmed(rows, [])) { ends.append(end) }
        } else {
            next = next.successor()
            next.send(1)
            ends = next.ends
        }
        #expect(ends.contains { $0.series == silence.series && $0.start == silence.start })
    }

    /// The flushes of a large owner fall behind a backlog, so its rows can be from the middle of one.
    @Test(arguments: [20, 60, 600] as [Int64]) func aSuccessorCatchesUpFromARowOfABacklog(seconds: Int64) {
        var owner = Owner()
        let rounds = seconds / 10
        owner.send(1, lag: seconds * 1_000_000)
        let old = owner.rows
        for round in 1..<rounds { owner.send(1, lag: (rounds - round) * 10_000_000) }
        owner.send(3, lag: 0)
        owner.rows = old
        var next = owner.successor()
        #expect(next.newest == owner.wall)
        #expect(StateReplay.heads(of: owner.saved, at: owner.wall)[Self.all[0]]?.lastHeard == owner.wall)
        #expect(next.send(50) + next.send(5, adding: 60) == owner.send(50) + owner.send(5, adding: 60))
    }

    @Test func aSlowClockIsSavedEachTimeAndItsReplayHearsNoLaterThanTheOwner() throws {
        var owner = Owner()
        owner.send(1, lag: 300_000_000)
        let old = owner.rows
        owner.send(5, lag: 300_000_000)
        #expect(owner.saves == Array(401...406))
        owner.rows = old
        let row = try #require(owner.replayed().first)
        #expect(row.time == owner.wall && row.lastHeard == old[row.series]?.lastHeard)
    }

    @Test func aGapOfAWatchedSeriesNeedsNoSavingAndTheSuccessorChecksIt() {
        var owner = Owner()
        let limit = AlarmLimit(id: "l", metric: Self.all[0].metric, low: nil, high: 500, patience: 0)
        owner.bench.models.limits = LimitIndex([limit])
        for _ in 0..<RowTrail.readingsMax where owner.saves.isEmpty { owner.send(1) }
        owner.saves = []
        for _ in 0..<2 {
            owner.round += 2
            owner.bench.now = owner.bench.now.advanced(byMicroseconds: 20_000_000)
            owner.send(3)
        }
        #expect(owner.saves == [])
        var next = owner.successor()
        #expect(next.newest == owner.wall)
        let rows = [owner.saved.rows[0], owner.replayed()[0]]
        #expect(rows.map { $0.state.firstRange(of: "/gap".utf8) != nil } == [false, true])
        #expect(next.send(20) == owner.send(20))
    }

    @Test func latestShowsTheNewestValueWithoutAnOwner() {
        var owner = Owner()
        owner.send(7)
        let head = StateReplay.heads(of: owner.saved, at: owner.wall)[Self.all[0]]
        #expect(owner.rows[Self.all[0]]?.time != owner.wall)
        #expect(head?.time == owner.wall && head?.value == owner.stored[Self.all[0]]?.last?.value)
    }

    @Test func anAlarmABacklogAndAPauseAreSavedAtOnce() {
        var (alarmed, late, quiet) = (Owner(), Owner(), Owner())
        alarmed.send(1, adding: 60)
        late.send(1, lag: 20_000_000)
        quiet.send(1)
        #expect(quiet.saves == [])
        quiet.bench.now = quiet.bench.now.advanced(byMicroseconds: SilenceTimeout.shortest / 2)
        quiet.flush()
        #expect([alarmed, late, quiet].map(\.saves) == [[401], [401], [401]])
    }

    /// Such readings may have faults that nobody has stored, so the usual search for missed readings must find them.
    @Test(arguments: [ScoreResult.unscored, .anomaly, .normal]) func aReplayStopsBeforeAnOddReading(result: ScoreResult)
    {
        var owner = Owner()
        owner.send(1, lag: 20_000_000)
        owner.send(6)
        var saved = owner.saved
        let later = saved.later[Self.all[0]] ?? []
        let odd = HistoryPoint(time: later[3].time, value: result == .normal ? 500 : 22, score: 0, result: result)
        saved.later[Self.all[0]]?[3] = odd
        #expect(owner.successor(saved).newest == later[2].time)
    }
}
