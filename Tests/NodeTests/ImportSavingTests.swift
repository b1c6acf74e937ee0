import Core
import Distributed
import Platform
import Ports
import Synchronization
import Telemetry
import Testing

@testable import Node
@testable import Pipeline

/// What the periodic flushes of a large fleet save while history arrives.
@Suite(.timeLimit(.minutes(5))) struct ImportSavingTests {
    private let store = MemoryStore()
    private let now = SystemClock().instant
    private let imported = (0..<5_000).map {
        Series(device: DeviceID(unchecked: "d\($0)"), metric: Metric(unchecked: "t"))
    }
    private let live = Series(device: DeviceID(unchecked: "live"), metric: Metric(unchecked: "t"))

    private var saved: Set<Series> { store.content.withLock { Set($0.latest.keys) } }

    private func send(_ all: [Series], ago: Int64, to owner: isolated Scoring) async throws {
        var call = ScoreCall(origin: LogID(high: 1, low: UInt64(ago)), writer: WriterID(1), number: CallNumber(1))
        let time = now.advanced(byMicroseconds: -ago * 1_000_000)
        for (slot, series) in all.map({ (Slot(of: $0.device), $0) }).sorted(by: { $0.0 < $1.0 }) {
            if !owner.slots.status(of: Int(slot.number)).isOpen {
                for event in [SlotCore.Event.owned(from: nil), .warmed([], [])] { _ = owner.handle(event, in: slot) }
            }
            let (number, position) = (call.add(series: [series]), LogPosition(UInt64(call.count)))
            call.append(slot: slot, series: number, time: time, value: 1, receivedAt: now, position: position)
            if ago > 0 { call.markAsHistory(call.count - 1) }
            store.content.withLock { $0.readings[Reading(series: series, time: time, value: 1)] = .learning }
        }
        // `score` would wait for a first model, which nobody trains here.
        if ago > 0 { try await owner.prepare(forHistory: call) }
        for part in call.parts { _ = owner.handle(.score(SlotCore.Ticket(1), call, part), in: part.slot) }
    }

    /// Each flush follows new history for all series, so only turns let it reach them all.
    @Test func importedStatesTakeTurnsAndLiveOnesDoNotWait() async throws {
        let counts = try await DeriverTests.scoring(on: store).whenLocal { owner in
            try await send([live], ago: 0, to: owner)
            var counts: [Int] = []
            for round in 0..<Int64(3) {
                try await send(imported, ago: 900_000 - round, to: owner)
                await owner.flush(maySkip: true)
                #expect(saved.contains(live))
                counts.append(saved.count / 1_000)
            }
            return counts
        }
        #expect(counts == [2, 4, 5])
    }

    @Test func theLastFlushSavesThemAll() async throws {
        try await DeriverTests.scoring(on: store).whenLocal { owner in
            try await send(imported, ago: 900_000, to: owner)
            await owner.flush()
        }
        #expect(saved == Set(imported))
    }
}
