import Core
import Ports
import Telemetry

/// Machines that copy their logs to each other, on a virtual clock. The production cores run under seeded faults, and
/// one disk is lost or damaged. Every fourth seed instead scales five machines down to two while the store is away.
package final class CopyWorld {
    /// Bugs planted in the drivers. Each proves that the checks can fail.
    package enum Fault: String, CaseIterable, Sendable {
        case answeredBeforeSync
        /// Records are shipped before the own log has taken them.
        case shippedBeforeWrite
        case neverTakenOver
        /// A keeper trims its copy as far as the log's end.
        case trimmedTooFar
        /// A node leaves without passing on the copies of those that left before it.
        case leavesWithCopies
        /// A takeover skips to the end that the dead node last told.
        case gapSkipped
    }

    /// The fate of an acknowledged reading.
    struct Promise {
        let host: String
        let hasCopy: Bool
    }

    static let faultsEnd = Moment(microseconds: 30_000_000)
    private static let restMax: Int64 = 120_000_000
    private static let sendsCount = 150
    private static let problemsMax = 5

    let fault: Fault?
    let isScaling: Bool
    let policy: CopyPolicy
    var limits = IngestLimits()
    var random: SeededGenerator
    private(set) var now = Moment(microseconds: 0)
    var hosts: [CopyHost] = []
    var store = VirtualStore()
    var storeAwayUntil = Moment(microseconds: .min)
    var splitUntil = Moment(microseconds: .min)
    var lossyUntil = Moment(microseconds: .min)
    var sentCount = 0
    /// The readings that a keeper has synced.
    var copied: Set<Int> = []
    var promises: [Int: Promise] = [:]
    /// The host whose disk was lost or damaged.
    var victim: String?
    var isFlipped = false
    package internal(set) var takeoversCount = 0
    package internal(set) var retirementsCount = 0
    package private(set) var problems: [String] = []
    package internal(set) var trace: Trace
    private var agenda = EventQueue<() -> Void>()

    /// Runs the seed to its end, or to its first problem.
    package init(seed: UInt64, fault: Fault? = nil, isTraced: Bool = false) {
        self.fault = fault
        random = SeededGenerator(seed: SeededGenerator.mixed(seed ^ 0xC0B1))
        trace = Trace(isRecorded: isTraced)
        isScaling = seed.isMultiple(of: 4)
        policy = seed.isMultiple(of: 3) ? .two : .auto
        // Small limits make the cores read the log back, as a long outage does.
        (limits.recordReadingsMax, limits.commitReadingsMax) = (4, 5 + random.draw(below: 40))
        (limits.storingReadingsMax, limits.copies.queuedMax) = (8 << random.draw(below: 6), 30 << random.draw(below: 4))
        for index in 0..<(isScaling ? 5 : 2 + random.draw(below: 4)) {
            let zone = seed.isMultiple(of: 5) ? "z\(index % 2)" : ""
            hosts.append(CopyHost(name: "n\(index)", zone: zone, own: CopyHost.Log(newFolder())))
        }
        for host in hosts { start(host) }
        for _ in 0..<Self.sendsCount { later(0, Self.faultsEnd.microseconds) { self.send() } }
        if isScaling { planScaling() } else { planFaults() }
        run()
        agenda = EventQueue()
    }

    package var copiedCount: Int { promises.values.count(where: \.hasCopy) }

    private func run() {
        var nextLook = Self.faultsEnd
        while problems.isEmpty, let (at, event) = agenda.next() {
            now = at
            event()
            guard now >= nextLook else { continue }
            if nextLook == Self.faultsEnd { heal() } else if isAtRest { return checkAtRest() }
            nextLook = now.advanced(byMicroseconds: 1_000_000)
            guard now.microseconds(since: Self.faultsEnd) > Self.restMax else { continue }
            let states = hosts.compactMap(\.life).map {
                "\($0.owner) \($0.keeper.ends) \($0.runners.map(\.core.ledger))"
            }
            problem("the flock does not come to rest: \(states)")
        }
    }

    var isHealed: Bool { now >= Self.faultsEnd }

    func problem(_ text: String) {
        if problems.count < Self.problemsMax { problems.append("\(Trace.seconds(now)) \(text)") }
    }

    /// Runs `event` after a random number of microseconds.
    func later(_ least: Int64, _ most: Int64, _ event: @escaping () -> Void) {
        agenda.add(event, at: soon(least, most))
    }

    func soon(_ least: Int64, _ most: Int64) -> Moment {
        now.advanced(byMicroseconds: least + Int64(random.draw(below: Int(most - least) + 1)))
    }

    func chance(_ percent: Int) -> Bool { random.draw(below: 100) < percent }

    func newFolder(_ id: LogID? = nil, base: LogPosition = .start) -> VirtualFolder {
        VirtualFolder(id: id ?? LogID(using: &random), base: base, segmentBytes: 600, limitBytes: 1 << 30)
    }

    func send(to host: CopyHost? = nil) {
        guard let life = (host ?? hosts[random.draw(below: hosts.count)]).life else { return }
        let numbers = Array(sentCount..<sentCount + 1 + random.draw(below: 6))
        sentCount += numbers.count
        let series = Series(device: World.device(0), metric: Metric(unchecked: "t"))
        let readings = numbers.map {
            Reading(series: series, time: Instant(microseconds: Int64($0)), value: Double($0))
        }
        let request = IngestCore.RequestID(UInt64(sentCount))
        life.requests[request] = numbers
        tell(
            life.own, life,
            .offered([.init(request: request, batch: ReadingBatch(receivedAt: .epoch, readings: readings))]))
        // Bursts put several appends under way at once.
        if chance(30) { later(100, 20_000) { self.send(to: life.host) } }
    }

    // MARK: Checks

    /// Checks that the core has counted each reading that it acknowledges without a second copy.
    func acknowledge(_ numbers: [Int], at life: CopyHost.Life, counted: UInt64) {
        let single = numbers.filter { !copied.contains($0) && store.rows[$0] == nil }
        if life.isWanted, single.count > counted || policy == .two && !single.isEmpty {
            problem("\(life.owner) acknowledged \(single) with one copy, and counted \(counted)")
        }
        for number in numbers { promises[number] = Promise(host: life.host.name, hasCopy: !single.contains(number)) }
    }

    private var isAtRest: Bool {
        hosts.compactMap(\.life).allSatisfy {
            $0.own.core.isDrained && $0.requests.isEmpty && !$0.keeper.holdsUnstored && $0.takeovers.isEmpty
                && $0.host.copies.count < hosts.count
        }
    }

    private func checkAtRest() {
        let rows = store.checkpoints.values
        let isDamageTold = isFlipped && rows.contains { $0.damaged > 0 }
        for (number, promise) in promises.sorted(by: { $0.key < $1.key }) where store.rows[number] == nil {
            if promise.host == victim, !promise.hasCopy || isDamageTold { continue }
            problem("\(number) is lost: acknowledged by \(promise.host), copied: \(promise.hasCopy)")
        }
        if !isFlipped, store.rows.values.contains(.unscored) { problem("a reading is stored without its verdict") }
        if rows.reduce(0, { $0 + $1.stored }) != store.rows.count { problem("the checkpoints miscount the rows") }
        for row in rows.sorted(by: { $0.log < $1.log }) {
            if row.stored + row.duplicates + row.damaged != row.position.readings { problem("\(row) does not add up") }
            if row.duplicates > 0, retirementsCount == 0 { problem("\(row) stored readings twice") }
            if row.accepted > row.position, victim == nil { problem("\(row) has orphans") }
        }
        if isScaling, retirementsCount > 0 { problem("scaling down retired a log") }
    }
}
