import Core
import Ports
import Telemetry

/// The driver of each `KeeperCore`, with the network and a late, uneven view of the members.
extension CopyWorld {
    private static let steerPeriod: Int64 = 250_000

    private func isCut(_ one: CopyHost, _ other: CopyHost) -> Bool {
        splitUntil > now && one.isOnSide != other.isOnSide
    }

    /// Delivers a message once, twice or never. Late ones overtake each other.
    private func transmit(from sender: CopyHost, to receiver: CopyHost, _ arrive: @escaping () -> Void) {
        guard !isCut(sender, receiver) else { return }
        guard lossyUntil > now else { return later(100, 5_000, arrive) }
        for _ in 0..<[0, 1, 1, 1, 1, 2][random.draw(below: 6)] { later(100, chance(20) ? 3_000_000 : 100_000, arrive) }
    }

    func ship(
        _ shipment: Shipment, from life: CopyHost.Life, to keeper: Owner, answer: @escaping (LogPosition?) -> Void
    ) {
        guard let host = hosts.first(where: { $0.name == keeper.name }) else { return }
        transmit(from: life.host, to: host) {
            let reply = { (end: LogPosition?) in self.transmit(from: host, to: life.host) { answer(end) } }
            guard let there = host.life, there.owner == keeper else { return reply(nil) }
            self.keep(shipment, at: there, reply)
        }
    }

    private func keep(_ shipment: Shipment, at life: CopyHost.Life, _ reply: @escaping (LogPosition?) -> Void) {
        let host = life.host
        switch life.keeper.receive(shipment, hasRoom: host.fullUntil <= now && !host.isDiskDead, now: now) {
        case .answer(let end): reply(end)
        case .write(let number, let preparation, let records):
            if preparation == .relabel { host.copies[number]?.source = shipment.source }
            if case .create(let base) = preparation {
                host.copies[number] = CopyHost.Log(newFolder(shipment.source.log, base: base), source: shipment.source)
                host.copies[number]?.folder.open(by: WriterID(using: &random))
            }
            guard let log = host.copies[number], write(records, to: log, on: host) == nil else {
                return reply(life.keeper.written(number, .refused))
            }
            guard fault != .answeredBeforeSync, records.contains(where: \.holdsReadings) else {
                return reply(life.keeper.written(number, .done))
            }
            sync(log, life) { reply(life.keeper.written(number, $0 ? .done : .broken)) }
        }
    }

    func steer(_ life: CopyHost.Life) {
        guard life.isRunning else { return }
        let host = life.host
        for other in hosts where other !== host { look(at: other, from: life) }
        life.neighbours.see(life.sightings.sorted { $0.key < $1.key }.map(\.value))
        let choice = KeeperChoice(
            policy, for: host.name, at: host.site, among: life.neighbours.peers, isHandingOver: life.leftAt != nil)
        life.isWanted = choice.isWanted
        tell(life.own, life, .keepers(choice))
        let (running, past) = life.neighbours.notices(isLeaving: life.keeper.isLeaving)
        for effect in life.keeper.tick(running: running, past: past, now: now) { perform(effect, at: life) }
        for runner in life.runners where runner.number.map({ life.keeper.maySpread($0, now: now) }) == true {
            tell(runner, life, .keepers(choice))
        }
        let news = life.news
        for other in hosts where other !== host {
            transmit(from: host, to: other) { other.life?.neighbours.hear(news) }
        }
        if hasLeft(life) { return end(host, isPowerLost: false) }
        later(Self.steerPeriod, Self.steerPeriod) { self.steer(life) }
    }

    /// A goodbye spreads at once. A death or a return takes about a second for each step.
    private func look(at other: CopyHost, from life: CopyHost.Life) {
        let old = life.sightings[other.name]
        let there = isCut(life.host, other) ? nil : other.life
        guard old == nil || there?.leftAt != nil || chance(25) else { return }
        guard let owner = there?.owner ?? old?.owner else { return }
        let lost: MemberStatus = old?.status == .left ? .left : old?.status == .alive ? .suspect : .dead
        let status = there.map { $0.leftAt == nil ? MemberStatus.alive : .left } ?? lost
        life.sightings[other.name] = Neighbours.Sighting(
            owner, status: status, isCallable: there != nil || status == .suspect, host: other.name)
    }

    private func perform(_ effect: KeeperCore.Effect, at life: CopyHost.Life) {
        trace.note(now, "keeper", text: "\(life.owner) \(effect)")
        switch effect {
        case .takeOver(let number, let takeover):
            guard let log = life.host.copies[number] else { return problem("\(life.owner) has no copy \(number)") }
            if fault == .neverTakenOver { return life.host.copies[number] = nil }
            takeoversCount += 1
            let core = IngestCore(
                log: log.folder.opened, writer: WriterID(using: &random), limits: limits, copies: .auto,
                takeover: takeover)
            let runner = CopyHost.Runner(core, log: log, number: number)
            life.takeovers[number] = runner
            begin(runner, life)
            tell(runner, life, .drain)
        case .stop(let number):
            guard let runner = life.takeovers[number] else { return }
            runner.isStopped = true
            later(1_000, 500_000) { [self] in
                life.takeovers[number] = nil
                life.keeper.stopped(number, runner.core.notice, now: now)
            }
        case .trim(let number, let position):
            guard let log = life.host.copies[number] else { return }
            log.mark = (log.folder.id, position)
            log.folder.trim(before: fault == .trimmedTooFar ? LogLimits.positionMax : position)
        case .remove(let number): life.host.copies[number] = nil
        }
    }
}
