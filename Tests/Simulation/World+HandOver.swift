import Core
import Ports
import Telemetry

/// The part of the `SlotCore` driver that handles ring changes and slot hand-over.
extension World {
    /// The deadline after the last fault for rings to agree and every slot to have exactly one owner.
    static let handOverMax: Int64 = 20_000_000

    mutating func adopt(_ ring: Ring, at address: Address) {
        guard let life = nodes[address.node].life else { return }
        if life.ring != ring { life.movesInRow = [:] }
        life.ring = ring
        if ring.owners.isEmpty {
            // With an empty ring, any logged or incoming reading may time out waiting for an owner.
            for number in synced[nodes[address.node].folder] { truth.allowUnscored(number) }
            for batch in life.requests.values {
                for value in batch.values { truth.allowUnscored(Truth.number(of: value)) }
            }
        }
        tell(address, .ring(ring))
        // Fail the calls to dead or unreachable owners. An owner that is leaving may still reply.
        for (owner, call) in life.open.sorted(by: { $0.key < $1.key }) where !ring.owners.contains(owner) {
            guard let there = self.address(of: owner), isAlive(there), !isCutOff(address.node, there.node) else {
                tell(address, .callFailed(call.number, .ownerLost))
                continue
            }
        }
        // For the first change, use the ring that `RingChange` would derive itself, but from the cache.
        let before = life.ringBefore ?? self.ring(of: ring.owners.filter { $0 != me(address) })
        let change = RingChange(to: ring, from: before, by: me(address))
        if !ring.owners.isEmpty { life.ringBefore = ring }
        for slot in slots { handle(change.event(for: slot), slot: slot, at: address) }
    }

    func me(_ address: Address) -> Owner { Owner(name: nodes[address.node].name, incarnation: address.life) }

    /// The slots of the simulated devices.
    var slots: [Slot] { Set((0..<scenario.devicesCount).map { Slot(of: Self.device($0)) }).sorted() }

    // MARK: Messages

    mutating func pull(_ slot: Slot, from owner: Owner, by address: Address) {
        guard let there = self.address(of: owner), isAlive(there) else {
            // Usually the connection is refused. Otherwise the call gets no reply.
            if random.draw(below: 3) > 0 {
                send(.pullFailed(slot, from: owner), to: address, after: delay(100, 50_000))
            }
            return
        }
        carry(.pull(slot, by: me(address)), to: there, from: address)
    }

    mutating func offer(_ slot: Slot, to owner: Owner, by address: Address) {
        guard !faults.contains(.offersIgnored), let there = self.address(of: owner), isAlive(there) else { return }
        carry(.offer(slot, by: me(address)), to: there, from: address)
    }

    mutating func pullArrived(_ slot: Slot, by owner: Owner, at address: Address) {
        guard let life = nodes[address.node].life, nodes[address.node].swallowsUntil <= now else { return }
        life.ticketsCount += 1
        let ticket = SlotCore.PullTicket(life.ticketsCount)
        life.pulls[ticket] = (slot, owner)
        handle(.pullRequested(ticket, by: owner), slot: slot, at: address)
    }

    /// Sends a slot's state together with its reference model.
    mutating func give(_ gift: SlotCore.SlotTransfer, _ ticket: SlotCore.PullTicket, at address: Address) {
        guard let life = nodes[address.node].life, let (slot, owner) = life.pulls.removeValue(forKey: ticket),
            let there = self.address(of: owner), isAlive(there)
        else { return }
        let reference = life.references[slot] ?? SlotReferenceModel()
        carry(.gift(slot, inBytes(gift), reference, from: me(address)), to: there, from: address)
    }

    private mutating func carry(_ message: Delivery, to there: Address, from here: Address) {
        let copies = badNetworkUntil > now && random.draw(below: 4) == 0 ? 2 : 1
        for _ in 0..<copies {
            guard let time = transit(here.node, there.node) else { continue }
            send(message, to: there, after: time)
        }
    }

    mutating func transferArrived(
        _ gift: SlotCore.SlotTransfer, _ reference: SlotReferenceModel, of slot: Slot, from owner: Owner,
        at address: Address
    ) {
        var gift = gift
        if faults.contains(.pulledStateDropped) { gift = .nothing }
        if let state = gift.state {
            if faults.contains(.repliesNotMoved) {
                let bare = SlotState(
                    series: state.series, tombstones: state.tombstones, awaitsRows: state.awaitsRows)
                gift = .init(state: bare, passedOn: gift.passedOn)
            }
            if faults.contains(.statesMerged), let mine = nodes[address.node].life?.slots[slot]?.series {
                gift = .init(state: merged(state, mine), passedOn: gift.passedOn)
            }
        }
        if gift.state != nil { nodes[address.node].life?.hasUncheckedState = true }
        handle(.pulled(gift, from: owner), slot: slot, at: address, taking: gift.state == nil ? nil : reference)
    }

    // MARK: Shutdown

    /// Whether every slot is open only at its owner, and all rings agree on that owner.
    var isEverySlotAtOwner: Bool { strayed == nil }

    /// Describes the first misplaced slot, if any.
    var strayed: String? {
        for slot in slots {
            let open = nodes.compactMap { node in
                node.life.flatMap { life in
                    life.slots[slot]?.series == nil ? nil : Owner(name: node.name, incarnation: life.number)
                }
            }
            for node in nodes {
                guard let ring = node.life?.ring else { continue }
                if open != [ring.owner(of: slot)] {
                    return "slot \(slot.number) is open at \(open), \(node.name) sees \(ring.owners)"
                }
            }
        }
        return nil
    }

    /// Checks in a fault-free run that a slot's state is the same as if the slot had never moved.
    mutating func checkUnmoved(_ slot: Slot, at address: Address) {
        guard let state = nodes[address.node].life?.slots[slot], state.series != nil,
            let series = unmoved[slot, default: SlotReferenceModel()].firstDifference(from: state)
        else { return }
        problem("\(nodes[address.node].name): the state of \(series) is not as if it had never moved")
    }
}
