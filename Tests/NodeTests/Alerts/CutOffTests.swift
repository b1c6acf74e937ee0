import Alerting
import Core
import Logging
import Pipeline
import PlantKit
import Platform
import Ports
import ServiceLifecycle
import Synchronization
import Telemetry
import Testing

@testable import Node

extension NodeTests.Receiver {
    fileprivate func ids(of device: String) -> [AlertID] { taken.map(\.key.alert).filter { $0.text.hasPrefix(device) } }
}

/// Alarms of a node that has lost its store, or its way to a receiver.
@Suite(.timeLimit(.minutes(2))) struct CutOffTests {
    private static let metric = Metric(unchecked: "t")
    private let store = MemoryStore()
    private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    /// The node keeps its copies of the plant and of the alarms in the folder.
    private func run(
        _ name: String = "n0", in folder: TemporaryFolder, telling phone: NodeTests.Receiver,
        network: Node.Networking? = nil, _ body: (Node) async throws -> Void
    ) async throws {
        var (random, limits) = (SystemRandomNumberGenerator(), AlertLimits())
        limits.holdBack = 0
        let (log, _) = try IngestLog.open(
            directory: folder.path, settings: IngestLog.Settings(limitBytes: 8 << 20), newID: LogID(using: &random))
        var settings = Node.Settings(
            name: name, httpAddress: "", gossipAddress: "", version: "test", inactiveAfter: .seconds(60))
        settings.dataDirectory = folder.path
        let node = Node(
            settings: settings, log: log, store: store, incarnation: 1, neighbourhood: network,
            telling: AlertSending(limits: limits, poster: phone), logger: logger)
        let group = ServiceGroup(services: [node], logger: logger)
        async let running: Void = group.run()
        try await until { node.status.unreadiness == nil }
        try await body(node)
        await group.triggerGracefulShutdown()
        try await running
    }

    private func setLimit(on node: Node) async throws {
        let limit = AlarmLimit(id: "l", metric: Self.metric, low: nil, high: 8, patience: 0)
        _ = try await node.plantKeeper.put(limit, by: "anna")
    }

    private func report(_ value: Double, of device: String = "tank", to node: Node) async throws {
        let (series, now) = (Series(device: DeviceID(unchecked: device), metric: Self.metric), SystemClock().instant)
        try await node.intake.accept(
            ReadingBatch(receivedAt: now, readings: [Reading(series: series, time: now, value: value)]))
    }

    /// A sender that has just begun may miss a single reading, and then hears of it only in the owner's next round.
    private func warm(_ device: String, on node: Node, until isDone: () -> Bool) async throws {
        while !isDone() {
            try await report(9, of: device, to: node)
            let next = SystemClock().moment.advanced(byMicroseconds: 500_000)
            try await until { isDone() || SystemClock().moment >= next }
        }
    }

    private func alarmsOfTank(on node: Node) async throws -> [Alarm] {
        try await node.alarmList.alarms(AlarmQuery(limit: 10), in: [.open, .acknowledged, .unseen])
            .filter { $0.alert.episode.series.device.text == "tank" }
    }

    @Test func anAlarmThatAnotherHasReplacedIsOverAlsoByItsID() async throws {
        let (folder, phone) = (try TemporaryFolder(), NodeTests.Receiver())
        try await run(in: folder, telling: phone) { node in
            let limit = AlarmLimit(id: "l", metric: Self.metric, low: 0, high: 8, patience: 0)
            _ = try await node.plantKeeper.put(limit, by: "anna")
            try await warm("tank", on: node) { !phone.ids(of: "tank").isEmpty }
            try await report(-5, to: node)
            try await until { Set(phone.ids(of: "tank")).count == 2 }
            let id = phone.ids(of: "tank")[0]
            try await until { phone.ids(of: "tank").count { $0 == id } > 1 }
            let over = try await node.alarmList.alarms(AlarmQuery(id: id, limit: 1), in: [.unseen, .ended])
            #expect(over.map(\.id) == [id])
        }
    }

    @Test func seeingTwoLateThawsAsOneLeavesTheirRowsApart() async throws {
        try await run(in: try TemporaryFolder(), telling: NodeTests.Receiver()) { node in
            let (series, now) = (
                Series(device: DeviceID(unchecked: "tank"), metric: Self.metric), SystemClock().instant
            )
            let limit = AlarmLimit(id: "l", metric: Self.metric, low: nil, high: 8)
            let rows = [(5, 9), (2, 90)].map { (hours: Int64, value: Double) in
                let start = now.advanced(byMicroseconds: -hours * 3_600_000_000)
                let episode = AnomalyEpisode(
                    id: .anomaly(of: series, from: start), kind: .anomaly, series: series, start: start, peak: start,
                    end: now.advanced(byMicroseconds: -3_600_000_000), score: limit.score(value), value: value,
                    finding: limit.finding(value), model: limit.model)
                return Alert(episode, fate: .told)
            }
            _ = try await (node.actions as? AlarmActions)?.desk.record(AlertChange(alerts: rows), at: now)
            for kind in [AlarmAct.Kind.acknowledge, .unacknowledge] {
                _ = try await node.actions.act(kind, on: rows[0].id, by: "anna", note: "", rev: nil)
                let stored = try await store.alarms(AlarmQuery(device: series.device, limit: 9))
                #expect(Set(stored.map(\.alert.episode.value)) == [9, 90])
                #expect(Alarm.listed(stored, []).map { $0.acknowledgement(at: now) != nil } == [kind == .acknowledge])
            }
        }
    }

    @Test func seeingAnEndedRowAndAnActiveOneAsOneRingsNoPhone() async throws {
        let phone = NodeTests.Receiver()
        try await run(in: try TemporaryFolder(), telling: phone) { node in
            try await setLimit(on: node)
            try await warm("tank", on: node) { !phone.ids(of: "tank").isEmpty }
            let active = try #require(try await alarmsOfTank(on: node).first).alert
            let (series, start) = (active.episode.series, active.episode.start.advanced(byMicroseconds: -600_000_000))
            let end = start.advanced(byMicroseconds: 60_000_000)
            var earlier = active
            earlier.episode = active.episode.with(id: .anomaly(of: series, from: start), start: start, end: end)
            earlier.through = start
            _ = try await (node.actions as? AlarmActions)?.desk.record(AlertChange(alerts: [earlier]), at: end)
            guard
                case .done(let seen) = try await node.actions.act(
                    .acknowledge, on: earlier.id, by: "anna", note: "", rev: nil)
            else { return #expect(Bool(false), "the act is refused") }
            #expect(seen.id == earlier.id && seen.state(at: SystemClock().instant) == .acknowledged)
            let rows = try await store.alarms(AlarmQuery(device: series.device, limit: 9))
            #expect(
                rows.filter { !$0.isOver }.map(\.id) == [active.id] && rows.allSatisfy { $0.acknowledgement != nil })
            // Once a later alarm is told, the sender has dealt with the tank.
            try await warm("well", on: node) { !phone.ids(of: "well").isEmpty }
            #expect(phone.ids(of: "tank") == [active.id])
        }
    }

    @Test func withoutTheStoreAnAlarmIsListedSeenAndEndedOverARestart() async throws {
        let (folder, before, after) = (try TemporaryFolder(), NodeTests.Receiver(), NodeTests.Receiver())
        var id: AlertID = ""
        try await run(in: folder, telling: before) { node in
            try await setLimit(on: node)
            try await warm("tank", on: node) { !before.ids(of: "tank").isEmpty }
            id = before.ids(of: "tank")[0]
            try await until { store.content.withLock { $0.alerting.deliveries.values.first?.state == .delivered } }
            try await until { await node.status.cluster().ledger.pending == 0 }
            store.content.withLock { $0.isAway = true }
            try #require(try await alarmsOfTank(on: node).map(\.id) == [id])
            _ = try await node.actions.act(.acknowledge, on: id, by: "anna", note: "", rev: nil)
        }
        try await run(in: folder, telling: after) { node in
            defer { store.content.withLock { $0.isAway = false } }
            try await warm("vat", on: node) { !after.ids(of: "vat").isEmpty }
            try await report(9, to: node)
            // Once a later alarm is told, the sender has dealt with the tank.
            try await warm("well", on: node) { !after.ids(of: "well").isEmpty }
            try #require(after.ids(of: "tank") == [])
            let listed = try await alarmsOfTank(on: node)
            try #require(listed.map(\.id) == [id] && listed[0].acknowledgement?.by == "anna")
            try await report(4, to: node)
            try await until {
                let found = try await node.alarmList.alarms(AlarmQuery(id: id, limit: 1), in: Set(Alarm.State.allCases))
                return found.first?.isOver == true
            }
        }
    }

    @Test func aPeerSendsWhatTheAlertingNodeCannot() async throws {
        let (names, folders) = (["n0", "n1"], try [TemporaryFolder(), TemporaryFolder()])
        let sender = Ring(names.map { Owner(name: $0, incarnation: 1) }).owner(of: Standing.alertSlot)
        let (closed, open) = (NodeTests.Receiver(), NodeTests.Receiver())
        closed.answers.withLock { $0 = Array(repeating: .unanswered(reason: "no route"), count: 100) }
        let phones = names.map { $0 == sender?.name ? closed : open }
        var networks: [Node.Networking] = []
        for (name, folder) in zip(names, folders) {
            let ports = try await LoopbackPorts.bind(name, incarnation: 1, version: "test", logger: logger)
            networks.append(
                Node.Networking(
                    transport: ports.transport, system: ports.system, address: ports.address,
                    seeds: networks.map(\.address), file: FlockFile(dataDirectory: folder.path)))
        }
        try await run(names[0], in: folders[0], telling: phones[0], network: networks[0]) { first in
            try await run(names[1], in: folders[1], telling: phones[1], network: networks[1]) { second in
                for node in [first, second] {
                    try await until { await node.status.cluster().ring.members.count == 2 }
                    try await setLimit(on: node)
                }
                try await warm("tank", on: first) { !open.ids(of: "tank").isEmpty || closed.ids(of: "tank").count > 2 }
                #expect(!open.ids(of: "tank").isEmpty)
            }
        }
    }
}
