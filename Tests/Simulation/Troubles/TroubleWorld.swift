import Alerting
import Core
import Ports
import Telemetry
import Upkeep

/// Proves that no schedule of faults leaves a flock blind without a system alarm or a missed heartbeat.
///
/// Three nodes run for half an hour while they crash and restart, and while store, broker, disks, calls and receivers fail.
/// Then all stays calm. The production cores observe and alert.
package final class TroubleWorld: AlarmWorld {
    /// Deliberately injected bugs. Each proves that the checks can fail.
    package enum Fault: String, CaseIterable, Sendable {
        /// The sender asks no other node.
        case peersNotAsked
        /// An alarm is sent only once it is stored.
        case needsTheStore
        /// The heartbeat goes on whatever the nodes report.
        case beatsBlindly
        /// Every trouble is an alarm at once.
        case noPatience
    }

    enum Event: Hashable {
        case storeAway, brokerAway
        case crash(Int), restart(Int), diskFull(Int), deaf(Int), receiverFails(Int)
    }

    struct Node {
        var watch = TroubleWatch()
        var disk = DiskWatch()
        let startedAt: Int
    }

    /// The number of faults that had to be told.
    package internal(set) var dutiesCount = 0

    static let (calmFrom, end) = (1_800, 2_700)
    /// Seconds until the members take a crashed node for dead.
    private static let detection = 8

    let fault: Fault?
    private(set) var periods: [(event: Event, span: Range<Int>)] = []
    private(set) var isRoutine = false
    private var nodes: [Node?] = [nil, nil, nil]
    /// What each receiver has taken, without duplicates.
    private(set) var heard: [[(key: AlertDelivery.Key, at: Int)]] = [[], []]
    private(set) var lastBeat = Int.min / 2
    /// When a sender last died or stopped while the store was away, and took its unstored messages with it.
    private(set) var forgottenAt = Int.min / 2

    private let targets = (0..<2).map { AlertTarget(id: "r\($0)", label: "r\($0)", name: "r\($0)") }

    package init(seed: UInt64, fault: Fault? = nil) {
        self.fault = fault
        let origin = Instant(microseconds: Self.micro(1_800_000_000))
        super.init(random: SeededGenerator(seed: seed), origin: origin, sendersCount: nodes.count, isTelling: true)
        plan()
        while age < Self.end, findings.isEmpty {
            advance()
            check()
            pass(Self.micro(Self.step))
        }
    }

    /// One seed in five has nothing but restarts: of each node in turn, of the store and of the broker.
    private func plan() {
        var at = random.even(in: 60..<600)
        isRoutine = random.oneIn(5)
        if isRoutine {
            let restarts: [Event] = [.restart(0), .restart(1), .restart(2), .storeAway, .brokerAway]
            periods = restarts.enumerated().map { ($1, at + 40 * $0..<at + 40 * $0 + 20) }
        }
        for _ in 0..<(isRoutine ? 0 : 1 + random.draw(below: 6)) {
            let (node, length) = (random.draw(below: 3), random.even(in: random.pick([2..<40, 40..<500])))
            let event = random.pick([
                Event.storeAway, .brokerAway, .crash(node), .restart(node), .diskFull(node), .deaf(node),
                .receiverFails(node % 2),
            ])
            periods.append((event, at..<at + length))
            at = random.oneIn(2) ? min(1_200, at + random.even(in: 0..<150)) : random.even(in: 60..<1_200)
        }
        for (event, span) in periods { tell("planned: \(event) \(span)") }
    }

    func has(_ event: Event, at time: Int? = nil) -> Bool {
        periods.contains { $0.event == event && $0.span.contains(time ?? age) }
    }

    func isUp(_ node: Int, at time: Int? = nil) -> Bool {
        !has(.crash(node), at: time) && !has(.restart(node), at: time)
    }

    private func isDead(_ node: Int) -> Bool { has(.crash(node)) && has(.crash(node), at: age - Self.detection) }

    /// The first member of the ring sends, and reads the broker. It may have crashed a moment ago.
    private var sender: Int? { nodes.indices.first { !isDead($0) && !has(.restart($0)) } }

    private func advance() {
        isStoreAway = has(.storeAway)
        for index in nodes.indices {
            if !isUp(index), nodes[index].take() != nil {
                crashSender(index)
                if isStoreAway || has(.storeAway, at: age - 2 * Self.step) { forgottenAt = age }
            }
            guard isUp(index) else { continue }
            if nodes[index] == nil { nodes[index] = Node(startedAt: age) }
            startSender(index, isSending: false)
            observe(index)
        }
        for index in nodes.indices where nodes[index] != nil {
            send(index == sender, index)
            guard index == sender else { continue }
            let health = health(askedBy: index)
            give(.examined(health), to: index)
            let works = health.isWorking && senders[index].core?.reachesNobody(now: moment) == false
            if works || fault == .beatsBlindly { lastBeat = age }
        }
    }

    private func observe(_ index: Int) {
        var condition = NodeCondition(node: "n\(index)")
        if has(.storeAway) { condition.storeFailure = StoreError(.unavailable, "away") }
        condition.deadMembers = nodes.indices.filter(isDead).map { "n\($0)" }
        condition.unansweringOwners = nodes.indices.filter { $0 != index && isUp($0) && has(.deaf($0)) }.map {
            "n\($0)"
        }
        var reader = MQTTReaderStatus(number: 0, broker: "mqtt://broker", since: wall)
        reader.state = index != sender ? .standby : has(.brokerAway) ? .disconnected : .connected
        let isFull = has(.diskFull(index))
        nodes[index]?.disk.look(size: 1 << 36, free: isFull ? 0 : 1 << 35, after: Self.micro(Self.step))
        let disk = nodes[index]?.disk.trouble(
            of: "n\(index)", folder: "/data", uses: [], isRefusing: isFull, clock: .utc, at: wall)
        var all = condition.troubles + [reader.outage, disk].compactMap(\.self)
        if fault == .noPatience { for place in all.indices { all[place].patience = 0 } }
        let (moment, wall) = (moment, wall)
        _ = nodes[index]?.watch.look(all, now: moment, at: wall)
    }

    private func health(askedBy asker: Int) -> FlockHealth {
        let others = nodes.indices.filter { $0 != asker && !has(.deaf($0)) && fault != .peersNotAsked }
        let reports = ([asker] + others).compactMap { index -> NodeReport? in
            guard let node = nodes[index] else { return nil }
            var report = NodeReport(node: "n\(index)", time: wall)
            (report.troubles, report.hasLookedAround) = (node.watch.troubles, age - node.startedAt >= 30)
            return report
        }
        let left = Set(nodes.indices.filter { has(.restart($0)) && !has(.crash($0)) }.map { "n\($0)" })
        let missing = Set(nodes.indices.map { "n\($0)" }).subtracting(left).subtracting(reports.map(\.node))
        return FlockHealth(reports, missing: missing, left: left)
    }

    override func settings(of sender: Int) -> AlertSettings { AlertSettings(targets: targets, node: "n\(sender)") }

    override func lasts(_ alert: Alert) -> Bool {
        let since = Int(alert.through.microseconds(since: origin) / 1_000_000)
        return periods.contains { event, span in
            span.contains(since) && span.contains(age) && prefix(of: event).map(alert.id.text.hasPrefix) == true
        }
    }

    override func post(_ delivery: AlertDelivery, by life: Int) -> (PostAnswer, after: Int64) {
        let receiver = delivery.key.target == targets[0].id ? 0 : 1
        guard !has(.receiverFails(receiver)), fault != .needsTheStore || !isStoreAway else {
            return (.answered(status: 500, retryAfter: nil), 0)
        }
        if !heard[receiver].contains(where: { $0.key == delivery.key }) {
            heard[receiver].append((delivery.key, age))
            tell("r\(receiver) gets \(delivery.key.deliveryID)")
        }
        return (.taken, 0)
    }
}
