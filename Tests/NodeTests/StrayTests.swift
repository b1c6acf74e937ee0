import Core
import Detection
import Distributed
import Platform
import Ports
import Synchronization
import Telemetry
import Testing

@testable import Pipeline

/// Series that are in the store, and of which their owner knows nothing.
@Suite(.timeLimit(.minutes(5))) struct StrayTests {
    private let store = MemoryStore()
    private let series = DeriverTests.series("t")
    private let now = SystemClock().instant
    private var slot: Slot { Slot(of: series.device) }

    private func put(_ value: Double, ago: Int64 = 10, _ verdict: Verdict = .unscored) {
        let time = now.advanced(byMicroseconds: -ago * 1_000_000)
        store.content.withLock { $0.readings[Reading(series: series, time: time, value: value)] = verdict }
    }

    private func row(of series: Series, _ value: Double) -> LatestRow {
        LatestRow(
            series: series, time: now, value: value, verdict: .learning, lastHeard: now, usualInterval: 7, state: [])
    }

    /// What an owner with a limit of 8 has after its searches.
    private func search(times: Int = 2, after events: [SlotCore.Event] = [.warmed([], [])]) async throws
        -> (state: SeriesState?, faults: [Double])
    {
        let found = await DeriverTests.scoring(on: store).whenLocal { owner in
            let limit = AlarmLimit(id: "l", metric: series.metric, low: nil, high: 8, patience: 0)
            owner.use(LimitIndex([limit]), changedIn: [])
            for event in [.owned(from: nil)] + events { _ = owner.handle(event, in: slot) }
            var search = MissedSearch()
            for _ in 0..<times { await search.look(on: owner) }
            return (owner.slot(of: series.device).series?[series], owner.faults.faults.map(\.value))
        }
        return try #require(found)
    }

    /// A reading with a verdict went to an owner that crashed before it saved.
    @Test(arguments: [Verdict.unscored, .learning]) func anOnlyReadingBreaksItsLimitOnce(_ verdict: Verdict)
        async throws
    {
        put(20, verdict)
        #expect(try await search(times: 1).state == nil, "a hand-over may be under way")
        let (state, faults) = try await search(times: 4)
        #expect(state?.value == 20 && state?.verdict.result == .anomaly && state?.isChanged == true)
        #expect(faults == [20])
    }

    @Test func theStateThatAnotherOwnerSavedIsTaken() async throws {
        put(3)
        _ = try await store.flush(latest: [row(of: series, 4)])
        #expect(try await search().state?.value == 4)
    }

    @Test func aSeriesThatIsNotStoredHidesNoStray() async throws {
        put(3)
        #expect(try await search(after: [.warmed([row(of: DeriverTests.series("u"), 1)], [])]).state?.value == 3)
    }

    @Test func longHistoryGivesItsNewestValueAndNoAlarm() async throws {
        for index in 0..<1_100 { put(Double(20 + index), ago: 200_000 + Int64(index)) }
        let (state, faults) = try await search()
        #expect(state?.value == 20 && faults == [])
    }

    @Test func neitherADeletedDeviceNorAnothersIsAdopted() async throws {
        put(20)
        let deleted = Tombstone(device: series.device, time: now.advanced(byMicroseconds: -60_000_000))
        #expect(try await search(after: [.warmed([], [deleted])]).state == nil)
        #expect(try await search(after: [.warmed([], []), .disowned(to: nil)]).state == nil)
    }

    @Test func storedRowsStandInOnlyForASlotWhoseSeriesAreAllSaved() async throws {
        let fills = StoreFallback(store)
        let running = Task { await fills.run() }
        defer { running.cancel() }
        put(3)
        #expect(await fills.rows(in: [slot], within: .seconds(600))?.lacking == [slot])
        _ = try await store.flush(latest: [row(of: series, 3)])
        let fill = await fills.rows(in: [slot], within: .seconds(600))
        #expect(fill?.lacking == [] && fill?.rows.map(\.value) == [3])
    }
}
