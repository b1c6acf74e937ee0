import Node
import Ports
import Synchronization
import Telemetry
import Testing

extension NodeTests {
    @Test func historyWaitsForItsModelWhileLiveReadingsGoOn() async throws {
        let store = MemoryStore()
        store.content.withLock { $0.modelsHang = true }
        let old = Self.series(readings: 300)
        let now = Instant(microseconds: 2 * ReadingBatch.historyAge)
        let live = Series(device: DeviceID(unchecked: "freezer"), metric: old.series[0].metric)
        try await withNode(store: store) { node in
            try await node.accept(ReadingBatch(receivedAt: now, readings: (0..<300).map { old[$0] }).markedAsHistory())
            try await until { await node.latest(Self.all).devices.count == 1 }
            try await node.accept(ReadingBatch(receivedAt: now, readings: [Reading(series: live, time: now, value: 1)]))
            try await until { await node.latest(Self.all).devices.count == 2 }
            #expect(await node.latest(Self.all).devices.first?.time == old.times[255])
            store.content.withLock { $0.modelsHang = false }
            try await until { await node.cluster().ledger.pending == 0 }
        }
        let verdicts = store.content.withLock { $0.readings }
        #expect((256..<300).allSatisfy { verdicts[old[$0]]?.model == ModelID(name: "temperature", version: 1) })
    }
}
