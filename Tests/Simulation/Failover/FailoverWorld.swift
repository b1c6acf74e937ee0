import Core
import Ports
import Telemetry
import Upkeep

/// Nodes on a store that steps back, on a virtual clock. Meanwhile nodes crash, the store is away, and people delete
/// readings, send them again and change settings.
package final class FailoverWorld {
    /// Bugs planted in the drivers and the store. Each proves that the oracle can fail.
    package enum Fault: String, CaseIterable, Sendable {
        case trimmedAtOnce, markWithoutProof, memoryNotSaved, storedBeforeCheck, deletionNotRepeated, erasuresIgnored
    }

    package struct Report: Hashable, Sendable {
        package var problems: [String] = []
        package var stepsCount = 0
        package var lostCount = 0
        /// The readings that were sent again and fell to a repeated deletion, of which an alarm has told.
        package var deletedAgainCount = 0
    }

    static let metric = Metric(unchecked: "t")
    static let ring = Ring([Owner(name: "judge", incarnation: 1)])
    private static let faultsEnd: Int64 = 40_000_000
    private static let end: Int64 = 70_000_000

    let fault: Fault?
    let store = SteppingStore()
    var oracle = FailoverOracle()
    var random: SeededGenerator
    private(set) var limits = IngestLimits()
    private(set) var keptFor = KeptSegments.keptFor
    private(set) var moment = Moment(microseconds: 0)
    private var hosts: [FailoverHost] = []
    private var agenda = EventQueue<() async -> Void>()

    private init(seed: UInt64, fault: Fault?) {
        (self.fault, random) = (fault, SeededGenerator(seed: SeededGenerator.mixed(seed ^ 0xFA11)))
    }

    package static func run(seed: UInt64, fault: Fault? = nil) async -> Report {
        await FailoverWorld(seed: seed, fault: fault).run()
    }

    var time: Instant { Instant(microseconds: 1_800_000_000_000_000 + moment.microseconds) }
    var isHealed: Bool { moment.microseconds >= Self.faultsEnd }

    func chance(_ percent: Int) -> Bool { random.draw(below: 100) < percent }

    func later(_ least: Int64, _ most: Int64, _ event: @escaping () async -> Void) {
        agenda.add(event, at: moment.advanced(byMicroseconds: least + Int64(random.draw(below: Int(most - least) + 1))))
    }

    private func run() async -> Report {
        (limits.recordReadingsMax, limits.commitReadingsMax) = (4, 5 + random.draw(below: 40))
        limits.storingReadingsMax = 8 << random.draw(below: 6)
        // A short time of keeping stands for a step back of more than a quarter of an hour.
        let (isSmall, isBrief) = (chance(25), chance(25))
        if isBrief { keptFor = Int64(random.draw(below: 8_000_000)) }
        hosts = (0...random.draw(below: 3)).map { index in
            let folder = VirtualFolder(
                id: LogID(using: &random), segmentBytes: 600, limitBytes: isSmall ? 4_000 : 1 << 30)
            return FailoverHost("n\(index)", folder, in: self)
        }
        plan()
        while let (at, event) = agenda.next(), at.microseconds < Self.end {
            moment = max(at, moment.advanced(byMicroseconds: 1))
            await event()
        }
        var report = oracle.judge(store, hasRoom: !isSmall && !isBrief)
        for host in hosts {
            if host.life?.core.isDrained != true { report.problems.append("\(host.name) does not come to rest") }
            host.crash()
        }
        agenda = EventQueue()
        return report
    }

    private func plan() {
        func some(_ count: Int, _ event: @escaping (FailoverHost) async -> Void) {
            for _ in 0..<count {
                let host = hosts[random.draw(below: hosts.count)]
                later(0, Self.faultsEnd - 1) { await event(host) }
            }
        }
        store.replicate()
        for host in hosts { host.start() }
        some(5 + random.draw(below: 150), send)
        some(random.draw(below: 6), delete)
        some(random.draw(below: 30), changeSetting)
        some(12) { _ in self.store.replicate() }
        some(chance(5) ? 0 : 1 + random.draw(below: 4)) { [self] _ in
            // A backup is restored while all nodes are down.
            if chance(20) { for host in hosts { restart(host) } }
            store.failOver(afterCalls: random.draw(below: 6), depth: random.draw(below: 4))
        }
        some(random.draw(below: 4), restart)
        some(random.draw(below: 3)) { [self] _ in
            store.isAway = true
            later(0, 5_000_000) { self.store.isAway = false }
        }
        later(Self.faultsEnd, Self.faultsEnd) { [self] in
            store.heal()
            for host in hosts { host.start() }
        }
    }

    private func restart(_ host: FailoverHost) {
        host.crash()
        later(0, 12_000_000, host.start)
    }

    private func anySeries() -> Series { Series(device: World.device(random.draw(below: 3)), metric: Self.metric) }

    private func send(to host: FailoverHost) {
        let readings = (0...random.draw(below: 6)).map { _ in
            if !store.sent.isEmpty, chance(10) { return store.sent[random.draw(below: store.sent.count)] }
            store.sent.append(Reading(series: anySeries(), time: time, value: Double(store.sent.count)))
            return store.sent[store.sent.count - 1]
        }
        let batch = ReadingBatch(receivedAt: time, readings: Set(readings).sorted { $0.value < $1.value })
        host.tell(.offered([.init(request: .init(UInt64(moment.microseconds)), batch: batch)]))
    }

    private func changeSetting(on host: FailoverHost) async {
        guard let link = host.life?.link, (try? link.advanceMark()) != nil else { return }
        store.tables.settings.insert(time)
        oracle.note(settingAt: time)
        await host.life?.watch.save()
    }

    private func delete(on host: FailoverHost) async {
        guard let life = host.life else { return }
        let (series, isWhole, link) = (anySeries(), chance(30), life.link)
        let from = isWhole ? .epoch : time.advanced(byMicroseconds: -Int64(random.draw(below: 20_000_000)))
        let keys = store.sent.filter { $0.series == series && chance(50) }.map {
            ReadingChoice.Key(time: $0.time, value: $0.value)
        }
        let choice =
            isWhole || chance(50)
            ? ReadingChoice(series, in: from ..< .distantFuture) : ReadingChoice(series, keys: Set(keys))
        let erasure = Erasure(of: series.device, isWhole ? nil : choice, at: time, salt: 0)
        let outcome: Void? = try? await life.watch.erase(erasure) { erasure throws(StoreError) in
            try link.store.reach()
            link.store.delete(choice, for: erasure)
        }
        oracle.note(erasure, of: store.numbers(in: choice), isConfirmed: outcome != nil)
    }
}
