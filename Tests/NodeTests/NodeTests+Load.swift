import Alerting
import Logging
import Node
import Pipeline
import PlantKit
import Platform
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
            try await node.intake.accept(
                ReadingBatch(receivedAt: now, readings: (0..<300).map { old[$0] }).markedAsHistory())
            try await until { await node.readings.latest(Self.all).devices.count == 1 }
            try await node.intake.accept(
                ReadingBatch(receivedAt: now, readings: [Reading(series: live, time: now, value: 1)]))
            try await until { await node.readings.latest(Self.all).devices.count == 2 }
            #expect(await node.readings.latest(Self.all).devices.first?.time == old.times[255])
            store.content.withLock { $0.modelsHang = false }
            try await until { await node.status.cluster().ledger.pending == 0 }
        }
        let verdicts = store.content.withLock { $0.readings }
        #expect((256..<300).allSatisfy { verdicts[old[$0]]?.model == ModelID(name: "temperature", version: 1) })
    }

    @Test(arguments: [(155, false), (156, true)]) func aRestartKeepsTheReadingsForAFirstModel(more: Int, isEnough: Bool)
        async throws
    {
        let (store, all) = (MemoryStore(), Self.series(readings: 100 + more))
        let metric = all.series[0].metric
        for part in [0..<100, 100..<all.count] {
            try await withNode(store: store) { node in
                try await node.intake.accept(all.slice(part))
                try await until { store.content.withLock { $0.readings.count } == part.upperBound }
                guard part.lowerBound > 0 else { return }
                try await until { store.content.withLock { $0.samplesCount } > 0 }
                if isEnough { try await until { (try? await store.modelVersions(of: metric, limit: 1).count) == 1 } }
            }
        }
        #expect(try await store.modelVersions(of: metric, limit: 2).count == (isEnough ? 1 : 0))
    }

    private static func tank(_ metric: String) -> Series {
        Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: metric))
    }

    /// 300 rows of the metrics `a` and `b`, a minute apart and two days old.
    private static func rows(before now: Instant) -> ReadingBatch {
        let readings = (0..<600).map { (index: Int) in
            let time = now.advanced(byMicroseconds: Int64(index / 2 - 2_880) * 60_000_000)
            return Reading(series: tank(index % 2 == 0 ? "a" : "b"), time: time, value: Double(index * 7 % 11) / 10)
        }
        return ReadingBatch(receivedAt: now, readings: readings).markedAsHistory()
    }

    private static func deriveSum(on node: Node) async throws {
        let sum = try #require(Formula(.sum, of: [tank("a").metric, tank("b").metric]))
        _ = try await node.catalogue.rename(
            NameChange(by: .person("anna"), [tank("a").device: [.formula(tank("sum").metric): sum.text]]))
    }

    @Test(arguments: ["a", "sum"]) func aLimitIsToldWhileItsOwnDevicesHistoryWaits(metric: String) async throws {
        let (store, receiver, now) = (MemoryStore(), Receiver(), SystemClock().instant)
        store.content.withLock { $0.modelsHang = true }
        var limits = AlertLimits()
        limits.holdBack = 0
        let live = ["a", "b"].map { Reading(series: Self.tank($0), time: now, value: 9) }
        try await withNode(store: store, telling: AlertSending(limits: limits, poster: receiver)) { node in
            try await Self.deriveSum(on: node)
            let limit = AlarmLimit(id: "l", metric: Self.tank(metric).metric, low: nil, high: 8, patience: 0)
            _ = try await node.plantKeeper.put(limit, by: "anna")
            try await node.intake.accept(Self.rows(before: now))
            try await node.intake.accept(ReadingBatch(receivedAt: now, readings: live))
            try await until { receiver.taken.contains { $0.key.alert == .anomaly(of: Self.tank(metric), from: now) } }
            #expect(store.content.withLock { $0.readings.isEmpty })
            store.content.withLock { $0.modelsHang = false }
            try await until { store.content.withLock { $0.readings.count } == 903 }
        }
    }

    private func withTwoNodes(
        store: MemoryStore, telling: AlertSending, _ body: ([String: Node]) async throws -> Void
    ) async throws {
        let folders = try [TemporaryFolder(), TemporaryFolder()]
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        var networks: [Node.Networking] = []
        for (number, folder) in folders.enumerated() {
            let ports = try await LoopbackPorts.bind("n\(number)", incarnation: 1, version: "test", logger: logger)
            networks.append(
                Node.Networking(
                    transport: ports.transport, system: ports.system, address: ports.address,
                    seeds: networks.map(\.address), file: FlockFile(dataDirectory: folder.path)))
        }
        try await withNode(store: store, folder: folders[0], telling: telling, network: networks[0]) { first in
            try await withNode(store: store, folder: folders[1], telling: telling, name: "n1", network: networks[1]) {
                for node in [first, $0] { try await until { await node.status.cluster().ring.members.count == 2 } }
                try await body(["n0": first, "n1": $0])
            }
        }
    }

    @Test func aLimitIsToldWhileHistoryWaitsForAnotherNode() async throws {
        let (store, receiver, now, series) = (MemoryStore(), Receiver(), SystemClock().instant, Self.tank("a"))
        store.content.withLock { $0.modelsHang = true }
        var limits = AlertLimits()
        limits.holdBack = 0
        try await withTwoNodes(store: store, telling: AlertSending(limits: limits, poster: receiver)) { nodes in
            let limit = AlarmLimit(id: "l", metric: series.metric, low: nil, high: 8, patience: 0)
            for node in nodes.values { _ = try await node.plantKeeper.put(limit, by: "anna") }
            let ring = Ring(nodes.keys.sorted().map { Owner(name: $0, incarnation: 1) })
            let owner = try #require(ring.owner(of: Slot(of: series.device)))
            let origin = try #require(nodes[owner.name == "n0" ? "n1" : "n0"])
            try await origin.intake.accept(Self.rows(before: now))
            try await origin.intake.accept(
                ReadingBatch(receivedAt: now, readings: [Reading(series: series, time: now, value: 9)]))
            try await until { receiver.taken.contains { $0.key.alert == .anomaly(of: series, from: now) } }
            #expect(store.content.withLock { $0.readings.isEmpty })
            store.content.withLock { $0.modelsHang = false }
            try await until { store.content.withLock { $0.readings.count } == 601 }
        }
    }

    /// The requests end in the middle of a row. A slow node has them all in its log before any derived reading.
    @Test(arguments: [false, true]) func timingChangesNoVerdictOfDerivedHistory(isLive: Bool) async throws {
        let now = SystemClock().instant
        let (rows, pump) = (
            Self.rows(before: now), Series(device: DeviceID(unchecked: "pump"), metric: Self.tank("sum").metric)
        )
        // The pump measures the metric that the tank derives, so the two share a first model.
        let measured = (0..<300).map { Reading(series: pump, time: rows.times[2 * $0], value: rows.values[$0]) }
        let live = isLive ? ["a", "b"].map { Reading(series: Self.tank($0), time: now, value: 0.5) } : []
        var outcomes: [[Reading: Verdict]] = []
        for isSlow in [false, true] {
            let store = MemoryStore()
            func wait(for count: Int) async throws {
                try await until { store.content.withLock { $0.readings.count } == count + (isLive ? 3 : 0) }
            }
            try await withNode(store: store) { node in
                try await Self.deriveSum(on: node)
                if isLive { try await node.intake.accept(ReadingBatch(receivedAt: now, readings: live)) }
                try await wait(for: 0)
                store.content.withLock { $0.modelsHang = isSlow }
                for part in [0..<541, 541..<600] { try await node.intake.accept(rows.slice(part)) }
                if !isSlow { try await wait(for: 900) }
                try await node.intake.accept(ReadingBatch(receivedAt: now, readings: measured).markedAsHistory())
                store.content.withLock { $0.modelsHang = false }
                try await wait(for: 1_200)
            }
            outcomes.append(store.content.withLock { $0.readings })
        }
        #expect(outcomes[0].count { outcomes[1][$0.key] != $0.value } == 0)
    }

    /// A slow node has the whole import in its log before the store has any of it.
    @Test(arguments: [false, true]) func timingChangesNoVerdictIfOneSeriesFollowsTheOther(isLive: Bool) async throws {
        let now = SystemClock().instant
        let rows = Self.rows(before: now)
        let (a, b) = ((0..<300).map { rows[2 * $0] }, (0..<300).map { rows[2 * $0 + 1] })
        let live = ["a", "b"].map { Reading(series: Self.tank($0), time: now, value: 0.5) }
        let requests = (isLive ? [live] : []) + [a, Array(b[..<200]), Array(b[200...])] + (isLive ? [] : [live])
        var outcomes: [[Reading: Verdict]] = []
        for isSlow in [false, true] {
            let store = MemoryStore()
            store.content.withLock { $0.modelsHang = isSlow }
            try await withNode(store: store) { node in
                try await Self.deriveSum(on: node)
                for readings in requests {
                    try await node.intake.accept(ReadingBatch(receivedAt: now, readings: readings).markedAsHistory())
                    if !isSlow { try await until { await node.status.cluster().ledger.pending == 0 } }
                }
                store.content.withLock { $0.modelsHang = false }
                try await until { await node.status.cluster().ledger.pending == 0 }
            }
            outcomes.append(store.content.withLock { $0.readings })
        }
        let sums = zip(a, b).map { Reading(series: Self.tank("sum"), time: $0.time, value: $0.value + $1.value) }
        #expect(sums.count { outcomes[1][$0] != nil } == 300)
        #expect(outcomes.map(\.count) == [903, 903])
        #expect(outcomes[0].count { outcomes[1][$0.key] != $0.value } == 0)
    }

    @Test func historyOfOperandsDoesNotWaitForAStoreThatIsAway() async throws {
        let (store, rows) = (MemoryStore(), Self.rows(before: SystemClock().instant))
        try await withNode(store: store) { node in
            try await Self.deriveSum(on: node)
            store.content.withLock { $0.isAway = true }
            for part in [0..<5, 5..<10] { try await node.intake.accept(rows.slice(part)) }
            try await until { await node.status.cluster().ledger.accepted == 15 }
            store.content.withLock { $0.isAway = false }
        }
    }

    /// The node stops right after each request.
    @Test func neitherAStartNorAStopLosesADerivedReading() async throws {
        let (store, folder, now) = (MemoryStore(), try TemporaryFolder(), SystemClock().instant)
        let later = now.advanced(byMicroseconds: 1_000_000)
        for (metrics, time) in [(["a"], now), (["b"], now), (["a", "b"], later)] {
            try await withNode(store: store, folder: folder) { node in
                try await Self.deriveSum(on: node)
                let readings = metrics.map { Reading(series: Self.tank($0), time: time, value: 1) }
                try await node.intake.accept(ReadingBatch(receivedAt: time, readings: readings))
            }
        }
        let sums = store.content.withLock { $0.readings.keys.filter { $0.series == Self.tank("sum") } }
        #expect(sums.map(\.time).sorted() == [now, later])
    }
}
