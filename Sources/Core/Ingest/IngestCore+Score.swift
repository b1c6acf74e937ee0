import Ports
package import Telemetry

/// Sends readings to their owners in log order and writes the returned verdicts into the window.
///
/// If an owner dies, its readings are safe in the origin's log. `callFailed` retries them after `callRetry` (100 ms),
/// and the next ring reroutes them (`adopt`). They are stored as `unscored` after `ownersLostMax` (2) lost owners, or
/// when a call fails `unscoredAfter` (5 s) or more after their first failure. An unanswered call fails after
/// `callDeadline` (4 s). Neither time applies to a node's calls to itself, and history gets longer ones.
extension IngestCore {
    mutating func callOwners(_ now: Moment, _ effects: inout [Effect]) {
        // Start no calls while the log is retiring, so that pending ones finish and their verdicts reach the log.
        guard !phase.isRetiring else { return }
        endPauses(now)
        callForHistory(now, &effects)
        for owner in ring.owners {
            guard let queue = queues[owner], queue.outstanding == nil, !queue.chunks.isEmpty, queue.heldUntil <= now
            else { continue }
            if awaitsMore(queue, now) { continue }
            // Entries that the checkpoint has passed are no longer in memory and need no verdict.
            let taken = queues[owner]?.take(isOwn: owner.name == node, limits) ?? []
            let chunks = taken.filter { window.index(at: $0.position) != nil }
            if !chunks.isEmpty { effects.append(.call(owner, makeCall(to: owner, with: chunks, now))) }
        }
    }

    /// Sends one owner's share of the next record of history, once all readings before it have their verdicts.
    private mutating func callForHistory(_ now: Moment, _ effects: inout [Effect]) {
        guard !history.isIdle, !calls.values.contains(where: \.isHistory) else { return }
        place(history.advance(in: window), now)
        let others = queues.values.map(\.chunks) + calls.values.map(\.chunks) + [held, ownerless]
        guard let first = history.first, let index = window.index(at: first.position),
            history.operands.isReady(first.position, in: self),
            others.allSatisfy({ $0.first?.position ?? first.position >= first.position }),
            case let parts = divide(first, window[index], now), case .owner(let owner)? = parts.first?.place,
            queues[owner]?.heldUntil ?? now <= now
        else { return }
        history.replaceFirst(with: parts.dropFirst().map(\.chunk))
        var chunk = parts[0].chunk
        // An owner that stays deaf must not keep all later readings from the store.
        chunk.isHistory = now.microseconds(since: queues[owner]?.failingSince ?? now) < limits.historyPatience
        guard chunk.isHistory else { return place([chunk], now) }
        effects.append(.call(owner, makeCall(to: owner, with: [chunk], now)))
    }

    /// Whether this node has owed itself verdicts for too long, or history holds up live readings.
    package func isScoringStalled(now: Moment, isTraining: Bool = false) -> Bool {
        calls.values.contains { $0.isOverdue(now, isTraining) } || history.isOverdue(in: window, limits, now)
    }

    /// Whether readings that have been failing since then are given up.
    func isOver(_ since: Moment?, _ now: Moment) -> Bool {
        since.map { max($0, wokeAt).advanced(byMicroseconds: limits.unscoredAfter) <= now } ?? false
    }

    /// Whether the call is put off until the end of the append in flight, which brings further readings.
    private func awaitsMore(_ queue: CallQueue, _ now: Moment) -> Bool {
        guard limits.callDelay > 0, append?.readings.isEmpty == false, unscoredReadings < limits.callReadingsMax,
            let index = queue.chunks.first.flatMap({ window.index(at: $0.position) })
        else { return false }
        return now < window[index].since.advanced(byMicroseconds: limits.callDelay)
    }

    private mutating func makeCall(to owner: Owner, with chunks: [Chunk], _ now: Moment) -> ScoreCall {
        callsCount += 1
        let number = CallNumber(callsCount)
        let isHistory = chunks.contains(where: \.isHistory)
        if !isHistory { queues[owner]?.outstanding = number }
        var since = now
        var (draft, added) = (CallDraft(), [Chunk]())
        for chunk in chunks {
            guard let index = window.index(at: chunk.position) else { continue }
            added.append(chunk)
            if !isHistory { since = min(since, window[index].since) }
            draft.add(chunk.readings, of: window[index].readings, at: chunk.position)
        }
        var call = ScoreCall(origin: isHistory ? HistoryLine.origin(of: log) : log, writer: caller, number: number)
        let places = draft.fill(&call)
        if !detours.isEmpty {
            for part in call.parts { call.note(moves: detours[part.slot]?.moves ?? 0, of: part.slot) }
        }
        let deadline = now.advanced(byMicroseconds: isHistory ? limits.historyDeadline : limits.callDeadline)
        calls[number] = OpenCall(
            owner: owner, chunks: added, places: places, parts: call.parts,
            deadline: owner.name == node ? nil : deadline,
            overdueAt: since.advanced(byMicroseconds: isHistory ? limits.historyStalledAfter : limits.stalledAfter))
        return call
    }

    mutating func scored(_ number: CallNumber, _ answer: ScoreAnswer, _ now: Moment) {
        guard let asked = calls[number] else { return }
        let moved = Dictionary(answer.moved.map { ($0.slot, $0.owner) }) { first, _ in first }
        let judged = asked.parts.filter { moved[$0.slot] == nil }
        let judgedCount = judged.reduce(0) { $0 + $1.readings.count }
        let isAnswer = asked.parts.count == judged.count + moved.count && judgedCount == answer.verdicts.count
        guard isAnswer, let call = settle(number) else { return callFailed(number, .noAnswer, now) }
        queues[call.owner]?.failingSince = nil
        var places = call.places(among: judged)[...]
        for chunk in call.chunks {
            defer { places.removeFirst(chunk.readings.count) }
            guard let index = window.index(at: chunk.position) else { continue }
            unscoredReadings -= window.modify(at: index) { entry in
                let count = entry.verdicts.set(chunk.readings, to: places, of: answer.verdicts)
                entry.unscoredCount -= count
                return count
            }
        }
        recordVerdicts(of: Set(call.chunks.map(\.position)).sorted())
        if !detours.isEmpty { for part in judged { arrived(part.slot) } }
        if !moved.isEmpty { follow(moved, call, now) }
        release(number, now)
    }

    /// Retries the call's readings, but abandons those that lost two owners or have been failing for too long.
    mutating func callFailed(_ number: CallNumber, _ failure: CallFailure, _ now: Moment) {
        guard let call = settle(number) else { return }
        var again: [Chunk] = []
        var lost: [Chunk] = []
        let isOwn = call.owner.name == node
        for var chunk in call.chunks {
            chunk.trouble.note(failure, of: call.owner, now)
            let isLost =
                chunk.trouble.ownersLost >= limits.ownersLostMax
                || (!isOwn && !chunk.isHistory && isOver(chunk.trouble.since, now))
            if isLost { lost.append(chunk) } else { again.append(chunk) }
        }
        giveUp(lost)
        if leaveDetours(to: call.owner, call) { placeWithQueue(of: call.owner, again, now) } else { place(again, now) }
        release(number, now)
        guard ring.owners.contains(call.owner) else { return }
        queues[call.owner, default: CallQueue()].heldUntil = now.advanced(byMicroseconds: limits.callRetry)
        if !isOwn { giveUpOnQueue(of: call.owner, now) }
    }

    /// Abandons all overdue chunks of an unresponsive owner at once, rather than one failed call at a time.
    private mutating func giveUpOnQueue(of owner: Owner, _ now: Moment) {
        guard var queue = queues.removeValue(forKey: owner) else { return }
        let since = queue.failingSince ?? now
        queue.failingSince = since
        var lost: [Chunk] = []
        if isOver(since, now) {
            let isOld = { (chunk: Chunk) in
                guard let index = window.index(at: chunk.position) else { return true }
                return window[index].since.advanced(byMicroseconds: limits.unscoredAfter) <= now
            }
            lost = queue.chunks.filter(isOld)
            queue.chunks.removeAll(where: isOld)
        }
        queues[owner] = queue
        giveUp(lost)
    }

    /// Fails calls that are past their deadline. Late responses to them are ignored.
    mutating func expireCalls(_ now: Moment) {
        let expired = calls.filter { $0.value.deadline.map { $0 <= now } ?? false }
        for number in expired.keys.sorted() { callFailed(number, .noAnswer, now) }
    }

    /// The chunks' readings stay `unscored`.
    mutating func giveUp(_ chunks: [Chunk]) {
        for chunk in chunks {
            guard let index = window.index(at: chunk.position) else { continue }
            unscoredReadings -= chunk.readings.count
            window.modify(at: index) { $0.unscoredCount -= chunk.readings.count }
        }
        recordVerdicts(of: Set(chunks.map(\.position)).sorted())
    }

    /// Lets readings that found no owner in time be stored `unscored`, so that they do not block the rest. This happens
    /// only with an empty ring; `callFailed` handles unresponsive owners.
    mutating func giveUpOnOwners(_ now: Moment) {
        guard hasRing, !ownerless.isEmpty else { return }
        let lost = ownerless.filter { isOver($0.trouble.since, now) }
        guard !lost.isEmpty else { return }
        ownerless = ownerless.filter { !isOver($0.trouble.since, now) }
        giveUp(lost)
    }

    /// Queues verdict records for the entries that are now fully scored.
    private mutating func recordVerdicts(of positions: [LogPosition]) {
        verdictRecords += window.verdictRecords(at: positions, readingsMax: limits.recordReadingsMax)
    }
}

extension EntryWindow {
    /// The records of those entries that are fully scored. Adjacent entries share one.
    fileprivate func verdictRecords(at positions: [LogPosition], readingsMax: Int) -> [LogRecord] {
        var records: [LogRecord] = []
        var run: (start: LogPosition, verdicts: VerdictBatch)?
        for position in positions {
            guard let index = index(at: position), self[index].isComplete else { continue }
            let verdicts = self[index].verdicts
            if let open = run, open.start + open.verdicts.count == position,
                open.verdicts.count + verdicts.count <= readingsMax
            {
                run?.verdicts.append(0..<verdicts.count, of: verdicts)
            } else {
                if let open = run { records.append(.verdicts(open.start, open.verdicts)) }
                run = (position, verdicts)
            }
        }
        if let open = run { records.append(.verdicts(open.start, open.verdicts)) }
        return records
    }
}
