import Detection
import Ports
import Telemetry

/// Slot hand-over: the new owner pulls the state, and the old owner sends it and redirects later calls.
extension SlotCore {
    mutating func owned(from former: Owner?, _ now: Moment, _ models: inout ModelRegistry) -> [Effect] {
        holder = .me
        switch state {
        case .cold: return warm(from: former.map { [$0] } ?? [], now, &models)
        case .warming(var warming):
            var effects: [Effect] = []
            if let former, !warming.asked.contains(former) { ask(former, &warming, now, &effects) }
            warming.awaitsRing = false
            return effects + goOn(warming, now, &models)
        case .open(var open):
            // The ring may have returned the slot before it was pulled, so it stays open.
            open.offeredAt = nil
            state = .open(open)
            // Devices that were connected to a departed node need time to reconnect.
            watch.begin(now)
            return []
        case .sealed(let sealed):
            let owners = [sealed.to] + (former.map { $0 == sealed.to ? [] : [$0] } ?? [])
            return warm(from: owners, keeping: sealed.open, now, &models)
        }
    }

    mutating func disowned(to next: Owner?, _ now: Moment, _ models: inout ModelRegistry) -> [Effect] {
        let before = holder
        holder = next.map { .other($0) } ?? .vacant
        if case .warming(let warming) = state, warming.awaitsRing {
            // Handle the queued calls and pulls as if they had just arrived.
            state = .cold
            var effects = warming.calls.flatMap { score($0.ticket, $0.call, $0.part, now, &models) }
            for pull in warming.pulls { effects += pullRequested(pull.ticket, by: pull.owner, now) }
            return effects
        }
        guard holder != before, case .open(var open) = state else { return [] }
        open.offeredAt = nil
        open.offersCount = 0
        state = .open(open)
        return offerIfDue(now)
    }

    // MARK: Serving pulls

    /// Seals the slot and sends its state to the requester. A repeated pull gets it again, as responses can be lost.
    mutating func pullRequested(_ ticket: PullTicket, by owner: Owner, _ now: Moment) -> [Effect] {
        switch state {
        case .cold: return [.give(ticket, .nothing)]
        case .warming(var warming):
            // The state may be in transit from the node that now wants it back, so queue the pull briefly.
            guard warming.pulls.count < Self.waitingPullsMax else { return [.give(ticket, .nothing)] }
            warming.pulls.append(WaitingPull(ticket: ticket, owner: owner, since: now))
            state = .warming(warming)
            return []
        case .open(let open):
            state = .sealed(Sealed(to: owner, open: open, since: now))
            return [.give(ticket, SlotTransfer(state: given(open)))]
        case .sealed(let sealed):
            let passedOn = sealed.to == owner ? nil : sealed.to
            state = .sealed(Sealed(to: owner, open: sealed.open, since: sealed.since))
            return [.give(ticket, SlotTransfer(state: given(sealed.open), passedOn: passedOn))]
        }
    }

    private func given(_ open: Open) -> SlotState {
        SlotState(
            series: open.series.dictionary, replies: open.replies.byOrigin, tombstones: tombstones,
            awaitsRows: open.rowsAskedAt != nil)
    }

    /// Keeps a sealed slot's state for a while in case the transfer failed. If the ring still assigns the slot to this
    /// node, pulls it back.
    mutating func keep(_ sealed: Sealed, _ now: Moment, _ models: inout ModelRegistry) -> [Effect] {
        let kept = holder == .me ? Self.sealedMineKept : Self.sealedKept
        guard sealed.since.advanced(byMicroseconds: kept) <= now else { return [] }
        guard holder == .me else {
            state = .cold
            return []
        }
        return warm(from: [sealed.to], keeping: sealed.open, now, &models)
    }

    // MARK: Offering

    /// Offers the state until the ring's owner pulls it. That node may not know of it, or have opened without it.
    mutating func offerIfDue(_ now: Moment) -> [Effect] {
        guard case .other(let owner) = holder, case .open(var open) = state else { return [] }
        guard open.offeredAt.map({ $0.advanced(byMicroseconds: Self.offerRetry) <= now }) ?? true else { return [] }
        let isTold = !open.series.contains { $0.value.isChanged }
        open.quietSince = isTold ? open.quietSince ?? now : nil
        let isForgotten = open.quietSince.map { $0.advanced(byMicroseconds: Self.offeredKept) <= now } ?? false
        if isForgotten || open.offersCount >= Self.offersMax {
            // Drop the state. The next owner can load the slot from the store.
            state = .cold
            return []
        }
        open.offeredAt = now
        open.offersCount += 1
        state = .open(open)
        return [.offer(slot, to: owner)]
    }

    /// Handles an offer, unless this node's ring names another owner. The sender retries if its ring was right.
    mutating func offered(by owner: Owner, _ now: Moment, _ models: inout ModelRegistry) -> [Effect] {
        if case .other = holder { return [] }
        switch state {
        case .cold: return warm(from: [owner], now, &models)
        case .sealed(let sealed):
            let owners = sealed.to == owner ? [owner] : [owner, sealed.to]
            return warm(from: owners, keeping: sealed.open, now, &models)
        case .warming(var warming):
            var effects: [Effect] = []
            ask(owner, &warming, now, &effects)
            // The offer shows that this node owns the slot and names the previous owner, so no ring is needed.
            warming.awaitsRing = false
            return effects + goOn(warming, now, &models)
        case .open(var open):
            guard open.ask(owner, now) else { return [] }
            state = .open(open)
            return [.pull(slot, from: owner)]
        }
    }

    // MARK: Receiving state

    mutating func pulled(
        _ gift: SlotTransfer, from owner: Owner, _ now: Moment, _ models: inout ModelRegistry
    ) -> [Effect] {
        switch state {
        case .cold, .sealed: return []
        case .warming(var warming):
            state = .cold
            warming.open.pulls[owner] = nil
            var effects: [Effect] = []
            if let given = gift.state {
                effects += take(given, into: &warming.open, isTieTaken: true, now)
                warming.hasState = true
                warming.hasGaps = warming.hasGaps || given.awaitsRows
            }
            if let next = gift.passedOn, !warming.asked.contains(next) { ask(next, &warming, now, &effects) }
            return effects + goOn(warming, now, &models)
        case .open(var open):
            state = .cold
            open.pulls[owner] = nil
            var effects: [Effect] = []
            if let given = gift.state {
                effects += take(given, into: &open, isTieTaken: false, now)
                open.quietSince = nil
            }
            state = .open(open)
            return effects
        }
    }

    mutating func pullFailed(from owner: Owner, _ now: Moment, _ models: inout ModelRegistry) -> [Effect] {
        switch state {
        case .cold, .sealed: return []
        case .warming(var warming):
            // The pull is retried once the slot is open.
            warming.open.pulls[owner]?.isAwaited = false
            return goOn(warming, now, &models)
        case .open(var open):
            open.pulls[owner]?.isAwaited = false
            state = .open(open)
            return []
        }
    }

    private mutating func take(
        _ given: SlotState, into open: inout Open, isTieTaken: Bool, _ now: Moment
    ) -> [Effect] {
        for (device, time) in given.tombstones.sorted(by: { $0.key < $1.key }) {
            bury(Tombstone(device: device, time: time), in: &open)
        }
        return open.take(given, but: tombstones, isTieTaken: isTieTaken, now).map(Effect.silenceEnded)
    }
}
