import Core
import Detection
import Distributed
import Platform
import Ports
import Synchronization
import Telemetry
import Testing

@testable import Node
@testable import Pipeline

/// Stored readings of a series without a limit, which its owner has missed.
@Suite(.timeLimit(.minutes(5))) struct MissedTests {
    private let store = MemoryStore()
    private let series = DeriverTests.series("a")
    private let now = SystemClock().instant

    private func time(ago: Int64) -> Instant { now.advanced(byMicroseconds: -ago * 1_000_000) }
    private var spansCount: Int { store.content.withLock { $0.unscored.count } }
    private func state(on owner: isolated Scoring) -> SeriesState? { owner.slot(of: series.device).series?[series] }

    private func put(_ value: Double, ago: Int64, _ verdict: Verdict = .unscored) {
        let time = time(ago: ago)
        store.content.withLock {
            $0.readings[Reading(series: series, time: time, value: value)] = verdict
            if verdict == .unscored { $0.unscored = [UnscoredSpan(id: 1, series, times: time...time, revision: 1)] }
        }
    }

    /// Gives the owner its slot 100 s ago, with a value of 1 from 200 s ago.
    private func inherit(on owner: isolated Scoring, hasRow: Bool = true) {
        let row = LatestRow(
            series: series, time: time(ago: 200), value: 1, verdict: .learning, lastHeard: time(ago: 200),
            usualInterval: 0, state: [])
        let then = owner.clock.moment.advanced(byMicroseconds: -100_000_000)
        for event in [SlotCore.Event.owned(from: nil), .warmed(hasRow ? [row] : [], [])] {
            _ = owner.slots[Int(Slot(of: series.device).number)].handle(event, now: then, models: &owner.models)
        }
    }

    @Test(arguments: [(10, 7.0, 0), (300, 1, 0), (-290, 1, 1)])
    func anUnscoredReadingIsShownOnceItIsTheNewest(ago: Int64, shown: Double, spansLeft: Int) async throws {
        put(7, ago: ago)
        let value = try await DeriverTests.scoring(on: store).whenLocal { owner in
            var search = MissedSearch()
            try await search.lookAtUnscored(on: owner)
            #expect(spansCount == 1, "the slot is another node's")
            inherit(on: owner)
            try await search.lookAtUnscored(on: owner)
            return state(on: owner)?.value
        }
        #expect(value == shown && spansCount == spansLeft)
    }

    /// The reading reaches the store before the look with this number. The flock has a backlog during the first two.
    @Test(arguments: [(0, [7.0, 7, 7, 7]), (1, [1, 1, 7, 7]), (3, [1, 1, 1, 1])])
    func anInheritedStateIsComparedAtOnceAndAfterTheBacklogOnly(storedAt: Int, shown: [Double]) async throws {
        let values = try await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner)
            var (search, values) = (MissedSearch(), [Double]())
            for look in 0..<4 {
                if look == storedAt { put(7, ago: 101, .learning) }
                try await search.lookAtInherited(on: owner, now: owner.clock.moment) { look < 2 ? 900_000_000 : 0 }
                values.append(state(on: owner)?.value ?? 0)
            }
            return values
        }
        #expect(values == shown)
    }

    @Test(arguments: [(Verdict.unscored, 10, true), (.learning, 101, true), (.learning, 8_900, false)])
    func aRetiredDeviceReturnsWithANewReading(verdict: Verdict, ago: Int64, returns: Bool) async throws {
        var row = DeviceRow(
            device: series.device, metrics: [series.metric], firstSeen: .epoch, lastHeard: time(ago: 9_000),
            isHidden: true, readings: 1)
        row.isRetired = true
        store.content.withLock { $0.devices[series.device] = row }
        put(7, ago: ago, verdict)
        try await DeriverTests.scoring(on: store).whenLocal { owner in
            inherit(on: owner, hasRow: false)
            owner.retired.devices = [series.device]
            var search = MissedSearch()
            try await search.lookAtUnscored(on: owner)
            for wait in [0, Doubts.Pass.prompt.delay] where verdict != .unscored {
                let now = owner.clock.moment.advanced(byMicroseconds: wait)
                try await search.lookAtInherited(on: owner, now: now) { 0 }
            }
            await owner.flush()
        }
        let saved = store.content.withLock { $0.latest[series] }
        #expect(returns ? saved?.value == 7 && saved?.isHeard == true : saved == nil)
    }

    /// The first is older than the state, the second went to an owner that died, and the third is a stray's.
    @Test(arguments: [(Verdict.unscored, 300, true), (.learning, 101, true), (.learning, 10, false)])
    func aMissedOperandGivesItsResult(verdict: Verdict, ago: Int64, hasRow: Bool) async throws {
        put(7, ago: ago, verdict)
        let rows = try await DeriverTests.scoring(on: store).whenLocal { owner in
            owner.use(DeriverTests.names)
            inherit(on: owner, hasRow: hasRow)
            var (search, strays) = (MissedSearch(), StraySearch())
            try await search.lookAtUnscored(on: owner)
            try await search.lookAtInherited(on: owner, now: owner.clock.moment) { 0 }
            for _ in 0..<2 { _ = try await strays.look(on: owner) }
            return owner.deriving.queue.takeLate()
        }
        let time = time(ago: ago)
        let bench = DeriverTests.Bench {
            $0.stored = [series, DeriverTests.series("b")].map { Reading(series: $0, time: time, value: 7) }
        }
        await bench.join.derive(try #require(rows), [:])
        #expect(bench.logged == [Reading(series: DeriverTests.sum, time: time, value: 14)])
        #expect(rows?.live.count == 1, "history would raise no alarm")
    }

    @Test func aSpanStaysUntilItsRowsAreKept() async throws {
        put(7, ago: 10)
        try await DeriverTests.scoring(on: store).whenLocal { owner in
            owner.use(DeriverTests.names)
            inherit(on: owner)
            var search = MissedSearch()
            for isKept in [false, true] {
                try await search.lookAtUnscored(on: owner)
                #expect(spansCount == 1)
                let rows = owner.deriving.queue.takeLate()
                owner.deriving.queue.finishLate(refused: isKept ? nil : rows)
            }
            try await search.lookAtUnscored(on: owner)
        }
        #expect(spansCount == 0)
    }
}
