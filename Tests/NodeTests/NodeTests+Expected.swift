import Node
import Ports
import Synchronization
import Telemetry
import Testing

/// Expected ranges of next readings, tested through the node's interface.
extension NodeTests {
    @Test func aWarmSeriesSaysWhereItsNextReadingIsExpected() async throws {
        try await withNode(store: MemoryStore()) { node in
            let listener = Listener()
            node.feed.subscribe(listener)
            try await node.intake.accept(Self.series(readings: 400))
            try await until { await node.status.cluster().ledger.pending == 0 }
            // The readings were received in 1970, so the series is silent.
            #expect(await node.readings.latest(Self.all).devices.first?.metrics.first?.expected == nil)

            // Send a few current readings in the usual range of 20 to 21.
            for offset in 0..<4 { try await Self.say(20.5 + Double(offset) / 10, to: node) }
            var expected: ClosedRange<Double>?
            try await until {
                expected = await node.readings.latest(Self.all).devices.first?.metrics.first?.expected
                return expected != nil
            }
            let range = try #require(expected)
            #expect(range.contains(20.1) && range.contains(20.9))
            #expect(range.lowerBound > 15 && range.upperBound < 26)
            try await until {
                try await Self.say(20.5, to: node)
                return listener.expected.withLock { !$0.isEmpty }
            }
            #expect(listener.expected.withLock { $0 }.allSatisfy { $0.contains(20.5) })
        }
    }

    private static func say(_ value: Double, to node: Node) async throws {
        let series = Series(device: DeviceID(unchecked: "device-0"), metric: Metric(unchecked: "temperature"))
        let now = node.receiptTime()
        try await node.intake.accept(
            ReadingBatch(receivedAt: now, readings: [Reading(series: series, time: now, value: value)]))
    }

    private final class Listener: LiveSink {
        let expected = Mutex<[ClosedRange<Double>]>([])

        func take(_ batch: LiveBatch) -> Bool {
            expected.withLock { $0 += batch.readings.compactMap(\.metric.expected) }
            return true
        }
    }
}
