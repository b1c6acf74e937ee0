import Ports
import Telemetry

/// Sends readings to their owners in log order and writes the returned verdicts into the window.
///
/// If an owner dies, its readings are safe in the origin's log. `callFailed` retries them after `callRetry` (100 ms),
/// and the next ring reroutes them (`adopt`). They are stored as `unscored` after `ownersLostMax` (2) lost owners, or
/// when a call fails `unscoredAfter` (5 s) or more after their first failure. An unanswered call fails after
/// `callDeadline` (4 s).
extension IngestCore {
    /// The readings of one entry that wait in the same queue.
    struct Chunk: Hashable, Sendable {
        let position: LogPosition
        /// Indices into the entry, in ascending order.
        let readings: [UInt32]
        var trouble: Trouble
    }

    /// The failure history of a chunk. It is kept when the chunk moves to another owner.
    struct Trouble: Hashable, Sendable {
        /// When a call with these readings first failed, or they first had no owner.
        var since: Moment?
        /// How many owners were lost during calls with these readings, and the last one, so that retries count once.
        var ownersLost = 0
        var lastLost: Owner?
    }

    /// The chunks queued for one owner, in log order.
    struct CallQueue: Hashable, Sendable {
        var chunks: [Chunk] = []
        var outstanding: CallNumber?
        /// Earliest time for a retry after a failed call.
        var heldUntil = Moment(microseconds: .min)
        /// Start of the current run of failed calls, or nil if the last call succeeded.
        var failingSince: Moment?
    }

    /// A call in flight. `refs[i]` locates the call's reading `i` in the window.
    struct Call: Hashable, Sendable {
        let owner: Owner
        let chunks: [Chunk]
        let refs: [Ref]
        let parts: [ScoreCall.Part]
        let deadline: Moment
    }

    struct Ref: Hashable, Sendable {
        let position: LogPosition
        let reading: UInt32
    }

    mutating func callOwners(_ now: Moment, _ effects: inout [Effect]) {
        // Start no calls while the log is retiring, so that pending ones finish and their verdicts reach the log.
        guard !phase.isRetiring else { return }
        endPauses(now)
        for owner in ring.owners {
            guard let queue = queues[owner], queue.outstanding == nil, !queue.chunks.isEmpty, queue.heldUntil <= now
            else { continue }
            if awaitsMore(queue, now) { continue }
            let chunks = takeChunks(of: owner)
            if !chunks.isEmpty { effects.append(.call(owner, makeCall(to: owner, with: chunks, now))) }
        }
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
        queues[owner]?.outstanding = number
        var draft = CallDraft(capacity: chunks.reduce(0) { $0 + $1.readings.count })
        for chunk in chunks {
            guard let index = window.index(at: chunk.position) else { continue }
            draft.add(chunk.readings, of: window[index].readings, at: chunk.position)
        }
        var call = ScoreCall(origin: log, writer: caller, number: number)
        let refs = draft.fill(&call)
        if !detours.isEmpty {
            for part in call.parts { call.note(moves: detours[part.slot]?.moves ?? 0, of: part.slot) }
        }
        calls[number] = Call(
            owner: owner, chunks: chunks, refs: refs, parts: call.parts,
            deadline: now.advanced(byMicroseconds: limits.callDeadline))
        return call
    }

    /// Dequeues whole chunks up to the call size limit, and at least one (a record never exceeds the limit).
    private mutating func takeChunks(of owner: Owner) -> [Chunk] {
        guard let waiting = queues[owner]?.chunks else { return [] }
        // Once appends wait for scoring, each client waits for a whole call.
        let isCrowded = waiting.count >= limits.crowdedChunksMin
        let most = owner.name == node && !isCrowded ? limits.ownCallReadingsMax : limits.callReadingsMax
        var count = 0
        var readings = 0
        while count < waiting.count, count == 0 || readings + waiting[count].readings.count <= most {
            readings += waiting[count].readings.count
            count += 1
        }
        // Entries that the checkpoint has passed are no longer in memory and need no verdict.
        let taken = waiting[..<count].filter { window.index(at: $0.position) != nil }
        queues[owner]?.chunks = Array(waiting[count...])
        return taken
    }

    mutating func scored(_ number: CallNumber, _ answer: ScoreAnswer, _ now: Moment) {
        guard let asked = calls[number] else { return }
        let moved = Dictionary(answer.moved.map { ($0.slot, $0.owner) }) { first, _ in first }
        let judged = asked.parts.filter { moved[$0.slot] == nil }
        let judgedCount = judged.reduce(0) { $0 + $1.readings.count }
        let isAnswer = asked.parts.count == judged.count + moved.count && judgedCount == answer.verdicts.count
        guard isAnswer, let call = settle(number) else { return callFailed(number, .noAnswer, now) }
        queues[call.owner]?.failingSince = nil
        var place = 0
        var index = 0
        for part in judged {
            for reading in part.readings {
                enter(answer.verdicts[place], at: call.refs[reading], &index)
                place += 1
            }
        }
        recordVerdicts(of: Set(call.chunks.map(\.position)).sorted())
        if !detours.isEmpty { for part in judged { arrived(part.slot) } }
        if !moved.isEmpty { follow(moved, call, now) }
        release(number, now)
    }

    /// - Parameter index: The entry index of the previous verdict, used as a lookup hint.
    private mutating func enter(_ verdict: Verdict, at ref: Ref, _ index: inout Int) {
        if index >= window.count || window[index].position != ref.position {
            guard let found = window.index(at: ref.position) else { return }
            index = found
        }
        window.modify(at: index) { entry in
            entry.verdicts[Int(ref.reading)] = verdict
            entry.unscoredCount -= 1
        }
        unscoredReadings -= 1
    }

    /// Retries the call's readings, but abandons those that lost two owners or have been failing for too long.
    mutating func callFailed(_ number: CallNumber, _ failure: CallFailure, _ now: Moment) {
        guard let call = settle(number) else { return }
        var again: [Chunk] = []
        var lost: [Chunk] = []
        for chunk in call.chunks {
            var chunk = chunk
            let since = chunk.trouble.since ?? now
            chunk.trouble.since = since
            if failure == .ownerLost, chunk.trouble.lastLost != call.owner {
                chunk.trouble.ownersLost += 1
                chunk.trouble.lastLost = call.owner
            }
            let isLost =
                chunk.trouble.ownersLost >= limits.ownersLostMax
                || since.advanced(byMicroseconds: limits.unscoredAfter) <= now
            if isLost { lost.append(chunk) } else { again.append(chunk) }
        }
        giveUp(lost)
        if leaveDetours(to: call.owner, call) { placeWithQueue(of: call.owner, again, now) } else { place(again, now) }
        release(number, now)
        guard ring.owners.contains(call.owner) else { return }
        queues[call.owner, default: CallQueue()].heldUntil = now.advanced(byMicroseconds: limits.callRetry)
        giveUpOnQueue(of: call.owner, now)
    }

    /// Abandons all overdue chunks of an unresponsive owner at once, rather than one failed call at a time.
    private mutating func giveUpOnQueue(of owner: Owner, _ now: Moment) {
        guard var queue = queues.removeValue(forKey: owner) else { return }
        let since = queue.failingSince ?? now
        queue.failingSince = since
        var lost: [Chunk] = []
        if since.advanced(byMicroseconds: limits.unscoredAfter) <= now {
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
        for number in calls.filter({ $0.value.deadline <= now }).keys.sorted() { callFailed(number, .noAnswer, now) }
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
        let isLost = { (chunk: Chunk) in
            chunk.trouble.since.map { $0.advanced(byMicroseconds: limits.unscoredAfter) <= now } ?? false
        }
        let lost = ownerless.filter(isLost)
        guard !lost.isEmpty else { return }
        ownerless.removeAll(where: isLost)
        giveUp(lost)
    }

    /// Queues verdict records for the entries that are now fully scored. Adjacent entries share a record.
    private mutating func recordVerdicts(of positions: [LogPosition]) {
        var run: (start: LogPosition, verdicts: VerdictBatch)?
        for position in positions {
            guard let index = window.index(at: position), window[index].isComplete else { continue }
            let verdicts = window[index].verdicts
            if let open = run, open.start + open.verdicts.count == position,
                open.verdicts.count + verdicts.count <= limits.recordReadingsMax
            {
                run?.verdicts.append(0..<verdicts.count, of: verdicts)
            } else {
                if let open = run { verdictRecords.append(.verdicts(open.start, open.verdicts)) }
                run = (position, verdicts)
            }
        }
        if let open = run { verdictRecords.append(.verdicts(open.start, open.verdicts)) }
    }
}
