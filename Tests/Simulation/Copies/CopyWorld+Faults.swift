import Core
import Ports
import Telemetry

/// The schedule of faults, and the start and end of processes.
extension CopyWorld {
    /// A leaver waits so long for the store, and at least so long for its goodbye to spread.
    private static let leaving: ClosedRange<Int64> = 600_000...3_000_000

    func planScaling() {
        later(0, 5_000_000) { self.storeAwayUntil = Self.faultsEnd }
        let from = soon(5_000_000, 12_000_000).microseconds
        let span: Int64 = [100_000, 4_000_000, 12_000_000][random.draw(below: 3)]
        for host in hosts.dropFirst(2) { later(from, from + span) { self.leave(host) } }
    }

    func planFaults() {
        let last = Self.faultsEnd.microseconds - 1
        for _ in 0..<random.draw(below: 14) { later(0, last) { self.strike(self.anyHost) } }
        if chance(70) { later(0, last / 2) { self.storeAwayUntil = self.soon(3_000_000, last) } }
        guard chance(85) else { return }
        later(0, last) {
            // Prefer the moments that are hardest: a takeover, or a hand-over.
            let busy = self.hosts.first { $0.life.map { !$0.takeovers.isEmpty || $0.leftAt != nil } ?? false }
            self.ruinDisk(of: self.chance(60) ? busy ?? self.anyHost : self.anyHost)
        }
    }

    private var anyHost: CopyHost { hosts[random.draw(below: hosts.count)] }

    private func strike(_ host: CopyHost) {
        let (kind, until) = (random.draw(below: 9), soon(200_000, 12_000_000))
        trace.note(now, "fault", UInt64(kind), text: "\(kind) on \(host.name) until \(Trace.seconds(until))")
        switch kind {
        case 0, 1: end(host, isPowerLost: kind == 1)
        case 2: leave(host)
        case 3:
            for other in hosts { other.isOnSide = other === host || chance(25) }
            splitUntil = until
        case 4: storeAwayUntil = until
        case 5: lossyUntil = until
        case 6: host.slowUntil = until
        case 7: host.fullUntil = until
        default:
            // The power fails in the middle of an append.
            send(to: host)
            later(0, 8_000) { self.end(host, isPowerLost: true) }
        }
        if kind <= 2 || kind == 8 { later(100_000, 15_000_000) { self.start(host) } }
    }

    private func ruinDisk(of host: CopyHost) {
        victim = host.name
        trace.note(now, "ruin", text: "the disk of \(host.name)")
        if chance(20) {
            let log = host.logs[random.draw(below: host.logs.count)]
            (isFlipped, log.isDamaged) = (log.folder.flipBit(&random), true)
            return
        }
        host.isDiskDead = true
        // The process may outlive its disk.
        if host.life == nil || chance(70) { end(host, isPowerLost: false) }
        later(100_000, 15_000_000) { self.start(host) }
    }

    func heal() {
        trace.note(now, "heal", text: "")
        (storeAwayUntil, splitUntil, lossyUntil) = (now, now, now)
        for host in hosts where !isScaling {
            (host.slowUntil, host.fullUntil) = (now, now)
            if host.isDiskDead || host.life?.leftAt != nil { end(host, isPowerLost: false) }
            // The machine of a lost disk may never return.
            if host.name != victim || isFlipped || chance(50) { start(host) }
        }
    }

    // MARK: Processes

    func start(_ host: CopyHost) {
        guard host.life == nil else { return }
        let writer = WriterID(using: &random)
        host.own.folder.open(by: writer)
        host.livesCount += 1
        let core = IngestCore(
            log: host.own.folder.opened, writer: writer, node: host.name, limits: limits, copies: policy)
        let life = CopyHost.Life(on: host, incarnation: host.livesCount, own: CopyHost.Runner(core, log: host.own))
        host.life = life
        trace.note(now, "start", text: "\(life.owner) \(core.notice)")
        for (number, log) in host.copies.sorted(by: { $0.key < $1.key }) {
            let reader = WriterID(using: &random)
            log.folder.open(by: reader)
            noteSynced(log)
            let source = log.source.flatMap { $0.log == log.folder.id ? $0 : nil }
            let stored = max(
                log.folder.base, log.mark.flatMap { $0.log == log.folder.id ? $0.position : nil } ?? .start)
            life.keeper.found(
                number, of: source ?? LogSource(log.folder.opened, of: host.name, writer: reader),
                holding: min(stored, log.folder.end)..<log.folder.end, isWhole: !log.isDamaged, now: now)
        }
        begin(life.own, life)
        later(10_000, 600_000) { self.steer(life) }
    }

    func end(_ host: CopyHost, isPowerLost: Bool) {
        if let life = host.life { trace.note(now, "end", text: "\(life.owner)") }
        host.life = nil
        for log in host.logs where isPowerLost {
            if log.folder.losePower(&random) { log.isDamaged = true }
            log.unsynced = []
        }
        if exchange(&host.isDiskDead, with: false) { (host.own, host.copies) = (CopyHost.Log(newFolder()), [:]) }
    }

    private func leave(_ host: CopyHost) {
        guard let life = host.life, life.leftAt == nil else { return }
        trace.note(now, "leave", text: "\(life.owner)")
        life.leftAt = now
        life.keeper.isLeaving = fault != .leavesWithCopies
        tell(life.own, life, .drain)
    }

    /// Whether a leaving process exits now.
    func hasLeft(_ life: CopyHost.Life) -> Bool {
        guard let time = life.leftAt.map({ now.microseconds(since: $0) }) else { return false }
        let isDone = life.own.core.isDrained && !life.keeper.isTakingOver
        return time >= (isDone ? Self.leaving.lowerBound : Self.leaving.upperBound)
    }
}
