import Glibc
import Node
import Ports
import Synchronization
import Telemetry
import Testing

/// Silences, tested through the node's interface. Detection takes a minute, plus another after a restart.
extension NodeTests {
    @Test func aDeviceThatStopsIsToldEverywhereAndSoIsItsEnd() async throws {
        let store = MemoryStore()
        let folder = try TemporaryFolder()
        try await knowDevices([0], store, folder, secondsAgo: 0)
        try await withNode(store: store, folder: folder) { node in
            let listener = Listener()
            node.feed.subscribe(listener)
            for value in 0..<5 { try await Self.say(["humidity", "temperature"], Double(value), to: node) }
            let last = try #require(await Self.metric("temperature", at: node)).time
            try await seldom { !listener.heard.episodes.isEmpty }
            let begun = try #require(listener.heard.episodes.first)
            #expect(begun.id == "device-0/humidity/silence/\(last.microseconds)", "one, of the first of its metrics")
            #expect(begun.kind == .silence && begun.start == last && begun.end == nil && begun.value == 4)
            #expect(listener.heard.silent.map(\.metric.metric.text) == ["humidity", "temperature"])
            let device = try #require(await node.readings.latest(Self.all).devices.first)
            #expect(device.isSilent && device.metrics.allSatisfy(\.isSilent))

            try await seldom { try await !node.archive.anomalies(Self.always).episodes.isEmpty }
            let stored = try await node.archive.anomalies(Self.always).episodes
            #expect(stored.map(\.id) == [begun.id] && stored.map(\.end) == [nil])
            var other = Self.always
            other.metric = Metric(unchecked: "temperature")
            #expect(try await node.archive.anomalies(other).episodes.isEmpty)

            try await Self.say(["temperature"], 40, to: node)
            let again = try #require(await Self.metric("temperature", at: node)).time
            try await seldom { listener.heard.episodes.contains { $0.end != nil } }
            #expect(listener.heard.episodes.map(\.id) == [begun.id, begun.id])
            #expect(listener.heard.episodes.last?.end == again)
            try await seldom { try await node.archive.anomalies(Self.always).episodes.first?.end == again }
            #expect(await Self.metric("temperature", at: node)?.isSilent == false)
        }
        #expect(store.content.withLock { $0.silences.values.map(\.count) } == [1])
    }

    @Test func aRestartAfterMinutesIsNoSilenceOfThoseThatComeBack() async throws {
        let store = MemoryStore()
        let folder = try TemporaryFolder()
        try await knowDevices([0, 1], store, folder, secondsAgo: 300)
        try await withNode(store: store, folder: folder) { node in
            let known = await node.readings.latest(Self.all).devices
            #expect(known.count == 2 && known.allSatisfy { $0.isSilent && $0.metrics.count == 2 })
            try await seldom {
                try await Self.say(["humidity"], 1, to: node)
                return !store.content.withLock { $0.silences.isEmpty }
            }
        }
        let silences = store.content.withLock { $0.silences }
        #expect(silences.keys.map(\.device.text) == ["device-1"], "of those that did not come back, it is")
        let silence = try #require(silences.values.first?.first)
        #expect(silence.noticed.microseconds(since: silence.start) > 360_000_000)
    }

    /// Seeds the store with devices that report every second and last reported `secondsAgo`.
    private func knowDevices(
        _ devices: [Int], _ store: MemoryStore, _ folder: TemporaryFolder, secondsAgo: Int64
    ) async throws {
        try await withNode(store: store, folder: folder) { node in
            for device in devices { try await Self.say(["humidity", "temperature"], 1, to: node, device: device) }
        }
        store.content.withLock { content in
            for (reading, verdict) in exchange(&content.readings, with: [:]) {
                let time = reading.time.advanced(byMicroseconds: -secondsAgo * 1_000_000)
                content.readings[Reading(series: reading.series, time: time, value: reading.value)] = verdict
            }
            content.latest = content.latest.mapValues { row in
                LatestRow(
                    series: row.series, time: row.time.advanced(byMicroseconds: -secondsAgo * 1_000_000),
                    value: row.value, verdict: row.verdict,
                    lastHeard: row.lastHeard.advanced(byMicroseconds: -secondsAgo * 1_000_000),
                    usualInterval: 1_000_000, state: [])
            }
        }
    }

    /// Like `until`, but sleeps between polls to leave the CPU to the node during long waits.
    private func seldom(_ condition: () async throws -> Bool) async throws {
        while !(try await condition()) {
            try Task.checkCancellation()
            _ = poll(nil, 0, Self.napMilliseconds)
            await Task.yield()
        }
    }

    private static let napMilliseconds: Int32 = 50
    private static let always = AnomalyQuery(from: .epoch, to: .distantFuture, limit: 10)

    private static func metric(
        _ name: String, at node: Node, of device: DeviceID = DeviceID(unchecked: "device-0")
    ) async -> LatestMetric? {
        await node.readings.latest(all).devices.first { $0.device == device }?.metrics.first { $0.metric.text == name }
    }

    /// Sends readings with the current time and waits until `latest` shows them.
    private static func say(
        _ metrics: [String], _ value: Double, to node: Node, device: Int = 0
    ) async throws {
        let now = node.receiptTime()
        let device = DeviceID(unchecked: "device-\(device)")
        try await node.intake.accept(
            ReadingBatch(
                receivedAt: now,
                readings: metrics.map { metric in
                    Reading(
                        series: Series(device: device, metric: Metric(unchecked: metric)), time: now, value: value)
                }))
        try await until { await metric(metrics[0], at: node, of: device)?.time == now }
    }

    private final class Listener: LiveSink {
        struct Heard: Sendable {
            var episodes: [AnomalyEpisode] = []
            var silent: [LiveReading] = []
        }

        private let content = Mutex(Heard())
        var heard: Heard { content.withLock { $0 } }

        func take(_ batch: LiveBatch) -> Bool {
            content.withLock { heard in
                heard.episodes += batch.anomalies
                heard.silent += batch.readings.filter(\.metric.isSilent)
            }
            return true
        }
    }
}
