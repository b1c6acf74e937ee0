import Foundation
import Harness
package import Simulation
import Telemetry

/// Runs one campaign from setup to report.
package struct CampaignRun {
    private let schedule: CampaignSchedule
    private let settings: CampaignSettings
    private let world: CampaignWorld
    private let rows: StoreRows
    private var report: CampaignReport

    private static let napMilliseconds: Int32 = 20
    /// The timeout for the ghost devices to send their few messages.
    private static let ghostsLimit = Duration.seconds(30)
    /// The timeout after the last fault for nodes to be ready, see each other and agree on the ring.
    private static let agreementLimit = Duration.seconds(60)
    /// The timeout for ghosts to be pruned. Silence only counts while all nodes are healthy, and resumes after outages.
    private static let pruningLimit = Duration.seconds(120)
    /// The timeout after the last reading for everything to be stored and for all nodes to agree.
    private static let settlingLimit = Duration.seconds(60)

    /// - Throws: if the campaign cannot run. Violated guarantees go into the report instead.
    package static func run(
        _ schedule: CampaignSchedule, _ settings: CampaignSettings
    ) throws -> CampaignReport {
        let start = ContinuousClock.now
        var run = CampaignRun(schedule, settings, try CampaignWorld(schedule, settings))
        do {
            try run.make()
        } catch let interrupted as Interrupted {
            throw interrupted
        } catch {
            run.keepFolder()
            throw HarnessError("\(error) (see \(run.world.folder.path))")
        }
        run.report.seconds = (ContinuousClock.now - start) / .seconds(1)
        if !run.report.isGood {
            run.keepFolder()
            run.report.folder = run.world.folder.path
        }
        return run.report
    }

    private init(_ schedule: CampaignSchedule, _ settings: CampaignSettings, _ world: CampaignWorld) {
        self.schedule = schedule
        self.settings = settings
        self.world = world
        rows = StoreRows(server: world.server, database: world.database)
        report = CampaignReport(schedule)
    }

    private func keepFolder() {
        world.keep()
        rows.dump(to: world.folder.path)
        let path = world.folder.path
        try? Data("\(schedule)\n\(report.table)\n".utf8).write(to: URL(filePath: path + "/campaign.txt"))
    }

    private mutating func make() throws {
        try world.startNodes(schedule.nodesCount)
        let interval = "\(settings.intervalSeconds)"
        let ghosts = try Devices(
            "ghosts", ["--devices", "\(settings.ghostsCount)", "--interval", "0.5", "--count", "6", "--seed", "2"],
            in: world)
        let devices = try Devices(
            "devices", ["--devices", "\(settings.devicesCount)", "--interval", interval], in: world)
        let watch = LeaderWatch(
            rows,
            world.flock.places.compactMap { place in place.httpPort.map { .init(network: place.network, port: $0) } })
        defer { _ = watch.end() }
        let begin = ContinuousClock.now
        if !wait(Self.ghostsLimit, { !ghosts.isRunning }) || !ghosts.isDone {
            report.violations.append(Violation(.devicesSent, "those that were to stop early: \(ghosts.lastWords)"))
        }
        for timed in schedule.acts {
            try pass(until: begin + .milliseconds(timed.time))
            settings.tell("\(Self.seconds(since: begin)) s  \(timed.act)")
            try world.perform(timed.act)
        }
        try pass(until: begin + .milliseconds(schedule.milliseconds))
        settings.tell("\(Self.seconds(since: begin)) s  no more faults")
        world.waitForLeavers()
        expectAgreement()
        // A node that left while the store was unreachable still has readings in its log, possibly unknown to others.
        report.drained = try world.drainLeavers()
        expectGhostsPruned(try Self.names(in: ghosts.recorded()))
        // Without its lease the pruner rests. It would take the stopped devices while the checks run.
        world.redis.kill()
        if !devices.isRunning || !devices.stop() {
            report.violations.append(Violation(.devicesSent, "the devices ended by themselves: \(devices.lastWords)"))
        }
        settings.tell("\(Self.seconds(since: begin)) s  the devices are silent")
        settle()
        try check([devices, ghosts], ghosts: try Self.names(in: ghosts.recorded()), watch.end())
    }

    private static func names(in record: String) throws -> Set<DeviceID> {
        var readings = SentReadings()
        try readings.add(record)
        return readings.devices
    }

    private static func seconds(since begin: ContinuousClock.Instant) -> String {
        "\((((ContinuousClock.now - begin) / .seconds(1)) * 10).rounded() / 10)"
    }

    // MARK: Waiting

    private func pass(until time: ContinuousClock.Instant) throws {
        repeat {
            guard !settings.isInterrupted() else { throw Interrupted() }
            world.watch()
            nap()
        } while ContinuousClock.now < time
    }

    private func nap() {
        var nothing = pollfd(fd: -1, events: 0, revents: 0)
        poll(&nothing, 1, Self.napMilliseconds)
    }

    /// - Returns: false on timeout.
    private func wait(_ limit: Duration, _ holds: () throws -> Bool) -> Bool {
        let deadline = Deadline(in: limit)
        while !deadline.isPast, !settings.isInterrupted() {
            if (try? holds()) == true { return true }
            world.watch()
            nap()
        }
        return false
    }

    // MARK: Healing

    private mutating func expectAgreement() {
        let names = schedule.lastMembers.map { "n\($0)" }.sorted()
        let world = world
        let agreed = wait(Self.agreementLimit) {
            let views = try world.running.map { try FlockProcess.view(of: $0) }
            return views.count == names.count && views.allSatisfy { $0.alive.sorted() == names }
                && Set(views.map(\.ring.digest)).count == 1
        }
        guard !agreed else { return }
        let seen = world.running.map { node in
            guard let view = try? FlockProcess.view(of: node) else { return "\(node.place.name) does not answer" }
            return "\(view.node) sees \(view.members.map { "\($0.name) \($0.status)" }), ring \(view.ring.digest)"
        }
        report.violations.append(
            Violation(.nodesAgree, "expected \(names) within \(Self.agreementLimit): \(seen.joined(separator: "; "))"))
    }

    /// Must run while devices are still sending, because the pruner spares a fleet that is entirely silent.
    private func expectGhostsPruned(_ ghosts: Set<DeviceID>) {
        let rows = rows
        // The audit check reports any ghosts that remain.
        if !wait(Self.pruningLimit, { try rows.deletedDevices(among: ghosts) == ghosts && rows.isSwept() }) {
            settings.tell("not all that fell silent for good were deleted within \(Self.pruningLimit)")
        }
    }

    private func ledgers() throws -> [(name: String, ledger: NodeLedger, gone: NodeLedger)] {
        try world.running.map { node in
            let view = try FlockProcess.view(of: node, all: true)
            guard let ledger = view.ledger_all, let gone = view.ledger_gone else {
                throw HarnessError("\(node.place.name) reports no cluster-wide ledger")
            }
            return (node.place.name, ledger, gone)
        }
    }

    private func settle() {
        // The ledger check reports any readings that remain.
        _ = wait(Self.settlingLimit) { try ledgers().allSatisfy { $0.ledger.pending == 0 && $0.ledger.orphaned == 0 } }
    }

    // MARK: Checking

    private mutating func check(_ devices: [Devices], ghosts: Set<DeviceID>, _ seen: LeaderWatch.Seen) throws {
        var readings = SentReadings()
        for one in devices { try readings.add(one.recorded()) }
        let stored = try rows.readings()
        let deleted = try rows.deletedDevices(among: ghosts)
        let pauses = try devices.map { Pauses(try $0.recorded()) }
        let audit = pauses.reduce(try rows.audit()) { $0.map($1.excusing) }
        report.sent = readings.sent.count
        report.accepted = readings.accepted.count
        report.stored = stored.count
        report.elections = Set(seen.minted.map(\.token)).count
        report.pruned = deleted.count
        var found = Checks.stored(stored, of: readings, deleted: deleted)
        found += Checks.pruner(audit: audit, ghosts: ghosts, minted: seen.minted, told: Array(seen.told))
        if readings.accepted.isEmpty { found.append(Violation(.devicesSent, "nothing was ever accepted")) }
        let deletedRows = readings.sent.count { deleted.contains($0.series.device) }
        let all = try rows.checkpoints()
        report.duplicates = all.duplicates
        found += Checks.checkpoints(
            all, rows: stored.count, deletedRows: deletedRows, accepted: readings.accepted.count)
        // A retired log, and a copy that a peer has stored under a new id, bear a member's name too.
        found += books(try rows.checkpoints(of: world.running.map { try $0.logID() }), of: all)
        found += latest(stored)
        found += nodes()
        report.violations += found + world.violations
    }

    /// Checks every node's cluster-wide ledger. Retries until the timeout, because a total omits slow members.
    private func books(_ members: Checks.Ledger, of all: Checks.Ledger) -> [Violation] {
        var found = [Violation(.ledgerIsClosed, "the nodes gave no complete ledger in time")]
        _ = wait(Self.settlingLimit) {
            found = try ledgers().flatMap { name, ledger, gone in
                Checks.ledger(Checks.Ledger(ledger), of: name, members: members)
                    + Checks.ledgers(Checks.Ledger(ledger), and: Checks.Ledger(gone), of: name, cover: all)
            }
            return found.isEmpty
        }
        return found
    }

    /// Checks every node's `/latest` against the store, retrying until the timeout.
    private func latest(_ stored: [Reading]) -> [Violation] {
        var found = [Violation(.latestIsComplete, "the nodes gave no complete answer in time")]
        _ = wait(Self.settlingLimit) {
            found = try world.running.flatMap { node in
                Checks.latest(try Answers.latest(of: node), of: node.place.name, stored: stored, hidden: [])
            }
            return found.isEmpty
        }
        return found
    }

    private func nodes() -> [Violation] {
        var found: [Violation] = []
        for index in world.lives.indices where world.lives[index] != .absent {
            let name = "n\(index)"
            let log = FileManager.default.contents(atPath: world.flock.places[index].logFile) ?? Data()
            found += Checks.log(String(decoding: log, as: UTF8.self), of: name)
        }
        let members = schedule.lastMembers
        for index in members {
            let answer = try? world.flock.nodes[index]?.get("/readyz")
            guard answer?.status != 200 else { continue }
            let told = answer.map { "\($0.status) \($0.text.prefix(200))" } ?? "no answer"
            found.append(Violation(.nodesAreReady, "n\(index): \(told)"))
        }
        return found
    }
}

extension Checks.Ledger {
    init(_ ledger: NodeLedger) {
        self.init(
            accepted: ledger.accepted, stored: ledger.stored, pending: ledger.pending, duplicates: ledger.duplicates,
            discarded: ledger.discarded, damaged: ledger.damaged, orphaned: ledger.orphaned)
    }
}
