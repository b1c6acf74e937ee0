import Ports
import Telemetry

/// Routes readings to their slot's owner on the ring, or to the node that this owner redirected them to. Each slot has
/// at most one call in flight. Later readings wait for it to finish, even if the slot has changed owner.
extension IngestCore {
    /// Where a slot's readings wait.
    enum Place: Hashable, Sendable {
        case owner(Owner)
        /// The slot has no owner on the ring.
        case vacant
        case held
    }

    mutating func enter(_ entry: IngestEntry, _ now: Moment) {
        window.append(entry)
        unscoredReadings += entry.unscoredCount
        guard !entry.isComplete, let live = history.enter(entry) else { return }
        for (place, chunk) in divide(live, entry, now) { wait(chunk, at: place) }
    }

    private mutating func wait(_ chunk: Chunk, at place: Place) {
        guard !chunk.isHistory else { return history.putBack(chunk) }
        switch place {
        case .owner(let owner): queues[owner, default: CallQueue()].chunks.append(chunk)
        case .vacant: ownerless.append(chunk)
        case .held: held.append(chunk)
        }
    }

    private func place(of slot: Slot) -> Place {
        if !holds.isEmpty, holds[slot] != nil { return .held }
        if !detours.isEmpty, let owner = detours[slot]?.owner { return .owner(owner) }
        return ring.owner(of: slot).map { .owner($0) } ?? .vacant
    }

    /// Splits a chunk by destination queue.
    func divide(_ chunk: Chunk, _ entry: IngestEntry, _ now: Moment) -> [(place: Place, chunk: Chunk)] {
        if ring.owners.count == 1, holds.isEmpty, detours.isEmpty, !entry.readings.isEmpty {
            return [(.owner(ring.owners[0]), chunk)]
        }
        let places = entry.readings.series.map { place(of: Slot(of: $0.device)) }
        guard let first = places.first, !places.allSatisfy({ $0 == first }) else {
            return [(places.first ?? .vacant, placed(chunk, chunk.readings, places.first ?? .vacant, now))]
        }
        var known: [Place: Int] = [:]
        var parts: [(place: Place, readings: [UInt32])] = []
        for index in chunk.readings {
            let place = places[Int(entry.readings.seriesIndices[Int(index)])]
            let part = known[place] ?? parts.count
            if part == parts.count {
                known[place] = part
                parts.append((place, []))
            }
            parts[part].readings.append(index)
        }
        return parts.map { ($0.place, placed(chunk, $0.readings, $0.place, now)) }
    }

    private func placed(_ chunk: Chunk, _ readings: [UInt32], _ place: Place, _ now: Moment) -> Chunk {
        var trouble = chunk.trouble
        if place == .vacant, hasRing { trouble.since = trouble.since ?? now }
        return Chunk(position: chunk.position, readings: readings, trouble: trouble, isHistory: chunk.isHistory)
    }

    /// Routes chunks to their current queues, keeping each queue in log order.
    mutating func place(_ chunks: [Chunk], _ now: Moment) {
        var touched: Set<Place> = []
        for chunk in chunks {
            // Entries that the checkpoint has passed are no longer in memory and need no verdict.
            guard let index = window.index(at: chunk.position) else { continue }
            for (place, part) in divide(chunk, window[index], now) {
                wait(part, at: place)
                touched.insert(place)
            }
        }
        let isBefore = { (one: Chunk, other: Chunk) in
            (one.position, one.readings.first ?? 0) < (other.position, other.readings.first ?? 0)
        }
        for place in touched {
            switch place {
            case .owner(let owner): queues[owner]?.chunks.sort(by: isBefore)
            case .vacant: ownerless.sort(by: isBefore)
            case .held: held.sort(by: isBefore)
            }
        }
    }

    // MARK: Rings

    /// Switches to a new ring and reroutes queued readings. Calls in flight finish normally. A slot is held back only
    /// if it has a call in flight to a node that no longer owns it.
    mutating func adopt(_ next: Ring, _ now: Moment) {
        let isFirst = !hasRing
        hasRing = true
        guard isFirst || next != ring else { return }
        ring = next
        if ring.owners.count > 1 { hold.end() }
        let waiting = queues.values.flatMap(\.chunks) + ownerless + held
        var kept: [Owner: CallQueue] = [:]
        for owner in ring.owners {
            guard var queue = queues[owner] else { continue }
            queue.chunks = []
            queue.outstanding = nil
            kept[owner] = queue
        }
        (detours, holds, held, ownerless) = ([:], [:], [], [])
        for (number, call) in calls where !call.isHistory {
            if ring.owners.contains(call.owner) { kept[call.owner, default: CallQueue()].outstanding = number }
            for part in call.parts where ring.owner(of: part.slot) != call.owner { holds[part.slot] = .call(number) }
        }
        queues = kept
        place(waiting, now)
    }

    mutating func settle(_ number: CallNumber) -> OpenCall? {
        guard let call = calls.removeValue(forKey: number) else { return nil }
        if queues[call.owner]?.outstanding == number { queues[call.owner]?.outstanding = nil }
        return call
    }

    /// Requeues the readings held for this call, after any of the call's own readings that need a retry.
    mutating func release(_ number: CallNumber, _ now: Moment) {
        endHolds(now) { $0 == .call(number) }
    }

    mutating func endPauses(_ now: Moment) {
        endHolds(now) { if case .until(let moment) = $0 { moment <= now } else { false } }
    }

    private mutating func endHolds(_ now: Moment, _ isOver: (SlotHold) -> Bool) {
        guard !holds.isEmpty else { return }
        let left = holds.filter { !isOver($0.value) }
        guard left.count < holds.count else { return }
        holds = left
        let chunks = held
        held = []
        place(chunks, now)
    }

    // MARK: Slots that moved

    /// Follows redirects to the slots' new owners. Pauses first if the new owner is not in the ring yet or the slot was
    /// redirected too often.
    mutating func follow(_ moved: [Slot: Owner], _ call: OpenCall, _ now: Moment) {
        var wanderers: Set<Slot> = []
        for (slot, owner) in moved {
            let moves = min(detours[slot]?.moves ?? 0, .max - 1) + 1
            let isKnown = ring.owners.contains(owner)
            detours[slot] = SlotRedirect(owner: isKnown ? owner : nil, moves: moves)
            if moves > SlotCore.movesMax { wanderers.insert(slot) }
            if !isKnown || moves > SlotCore.movesMax {
                holds[slot] = .until(now.advanced(byMicroseconds: limits.movedPause))
            }
        }
        var again: [Chunk] = []
        var lost: [Chunk] = []
        for chunk in call.chunks {
            guard let index = window.index(at: chunk.position) else { continue }
            let readings = window[index].readings
            let slots = readings.series.map { Slot(of: $0.device) }
            let slot = { (reading: UInt32) in slots[Int(readings.seriesIndices[Int(reading)])] }
            for isWandering in [false, true] {
                let mine = chunk.readings.filter {
                    moved[slot($0)] != nil && wanderers.contains(slot($0)) == isWandering
                }
                guard !mine.isEmpty else { continue }
                var trouble = chunk.trouble
                if isWandering { trouble.since = trouble.since ?? now }
                let isLost = isWandering && isOver(trouble.since, now)
                let part = Chunk(position: chunk.position, readings: mine, trouble: trouble, isHistory: chunk.isHistory)
                if isLost { lost.append(part) } else { again.append(part) }
            }
        }
        giveUp(lost)
        placeWithQueue(of: call.owner, again, now)
    }

    /// Reroutes `chunks` together with the owner's whole queue, because their slots may have changed owner.
    mutating func placeWithQueue(of owner: Owner, _ chunks: [Chunk], _ now: Moment) {
        let waiting = queues[owner]?.chunks ?? []
        queues[owner]?.chunks = []
        place(chunks + waiting, now)
    }

    /// Resets the redirect count of a slot that returned verdicts.
    mutating func arrived(_ slot: Slot) {
        guard let detour = detours[slot] else { return }
        detours[slot] = detour.owner.map { SlotRedirect(owner: $0, moves: 0) }
    }

    /// Falls back to the owner on the ring for slots whose redirect target did not respond.
    /// - Returns: Whether any slot was affected.
    mutating func leaveDetours(to owner: Owner, _ call: OpenCall) -> Bool {
        guard !detours.isEmpty else { return false }
        let left = call.parts.map(\.slot).filter { detours[$0]?.owner == owner }
        for slot in left { detours[slot]?.owner = nil }
        return !left.isEmpty
    }
}
