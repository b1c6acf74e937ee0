package import Ports
package import Telemetry

/// Leader election: one node's state machine for a lease that a keeper (a Redis server or a locked file) grants to one
/// node at a time.
///
/// It is deterministic, with no clock, socket or randomness of its own. The node drives it, as does a simulated cluster
/// that searches for schedules that violate the guarantees below.
///
/// ## How to drive it
///
/// Send `started`, then `tick` every `LeaseLimits.tickInterval`. Perform the effects in order: `ended` must stop the
/// work before the following `ask` releases the lease. Send each request immediately or not at all, with
/// `LeaseLimits.patience` as its timeout, and report `answered` or `failed`; a missing report is harmless. `now` must
/// be monotonic and include system sleep.
///
/// The lease only decides which node *tries* to lead. An irreversible write checks `mayAct` first and carries the
/// election's fencing token, because a process can stall between check and write for longer than any lease.
///
/// ## Guarantees
///
/// 1. **The holder stops before the lease expires.** Its right to act runs from when it sent the acquire or renew
///    request, for the TTL minus `LeaseLimits.margin`. A holder that cannot renew stops in time on its own.
/// 2. **One request at a time.** Answers are matched by number. An answer to an abandoned request is counted and
///    ignored.
/// 3. **Unknown outcomes are resolved.** An unanswered request may have succeeded, so the retry reuses its owner value:
///    a renewal discovers a granted lease without waiting for it to expire.
/// 4. **Released owner values are never reused.** A delayed `release` therefore cannot free a later lease.
package struct LeaseCore: Hashable, Sendable {
    package let limits: LeaseLimits
    package private(set) var phase = Phase.idle
    package private(set) var counts = Counts()
    private let life: WriterID
    private var random: SeededGenerator
    private var numbersCount: UInt64 = 0
    private var attemptsCount: UInt64 = 0
    /// An owner value under which this node may unknowingly hold the lease.
    private var doubtful: LeaseOwner?
    /// The number of consecutive unanswered requests.
    private var silentCalls = 0

    /// - Parameters:
    ///   - life: identifies this process run; random at every start.
    ///   - seed: the random seed; different on every node.
    package init(life: WriterID, seed: UInt64, limits: LeaseLimits) {
        self.life = life
        self.limits = limits
        random = SeededGenerator(seed: seed)
    }

    /// The term held as of the last event, if any. `mayAct` checks whether it is still valid.
    package var term: LeaseTerm? {
        if case .holding(let term, _) = phase { term } else { nil }
    }

    /// Whether this node may act as the leader in this term at `now`. Check it right before each write.
    package func mayAct(inTerm number: UInt64, now: Moment) -> Bool {
        guard let term else { return false }
        return term.number == number && now < term.until
    }

    package mutating func handle(_ event: Event, now: Moment) -> [Effect] {
        var effects: [Effect] = []
        endRight(now, &effects)
        switch event {
        case .started: if phase == .idle { ask(.acquire, of: newOwner(), now, &effects) }
        case .tick: tick(now, &effects)
        case .answered(let number, let answer):
            guard let call = phase.call, call.request.number == number else {
                counts.lateAnswers += 1
                break
            }
            hear(&effects)
            receive(answer, to: call, now, &effects)
        case .failed(let number):
            guard let call = phase.call, call.request.number == number else { break }
            miss(call, now, retryAt: pause(limits.seekInterval, after: now), &effects)
        case .stepDown: stepDown(now, &effects)
        case .leave: leave(now, &effects)
        }
        return effects
    }

    private mutating func tick(_ now: Moment, _ effects: inout [Effect]) {
        if let call = phase.call, now >= call.sentAt.advanced(byMicroseconds: limits.patience) {
            // A holder retries immediately: its time is running out, and the timeout was delay enough.
            let isHolding = term != nil
            miss(call, now, retryAt: isHolding ? now : pause(limits.seekInterval, after: now), &effects)
        }
        switch phase {
        case .seeking(let askAt) where now >= askAt: ask(.acquire, of: doubtful ?? newOwner(), now, &effects)
        case .holding(let term, .due(let at)) where now >= at: ask(.renew, of: term.owner, now, &effects)
        case .releasing(let owner, .due(let at), _, _) where now >= at: ask(.release, of: owner, now, &effects)
        default: break
        }
    }

    // MARK: Requests

    private mutating func ask(
        _ operation: LeaseRequest.Operation, of owner: LeaseOwner, _ now: Moment, _ effects: inout [Effect]
    ) {
        numbersCount += 1
        let request = LeaseRequest(number: numbersCount, operation: operation, owner: owner)
        let call = Call(request: request, sentAt: now)
        switch phase {
        case .holding(let term, _): phase = .holding(term, .asked(call))
        case .releasing(let owner, _, let asked, let isLeaving):
            phase = .releasing(owner, .asked(call), asked: asked + 1, isLeaving: isLeaving)
        case .idle, .seeking, .asking, .left: phase = .asking(call)
        }
        effects.append(.ask(request))
    }

    private mutating func receive(_ answer: LeaseAnswer, to call: Call, _ now: Moment, _ effects: inout [Effect]) {
        switch (phase, answer) {
        case (.asking, .granted): begin(call, now, &effects)
        case (.asking, .refused):
            if call.request.operation == .acquire, doubtful != nil {
                // The lease is held, possibly by this node.
                ask(.renew, of: call.request.owner, now, &effects)
            } else {
                seek(now)
            }
        case (.holding(var term, _), .granted):
            term.until = call.sentAt.advanced(byMicroseconds: limits.right)
            phase = .holding(term, .due(at: renewal(after: call.sentAt)))
        case (.holding, .refused):
            effects.append(.ended(.taken))
            seek(now)
        case (.releasing(_, _, _, let isLeaving), _): endRelease(isLeaving, now, &effects)
        case (.idle, _), (.seeking, _), (.left, _): break
        }
    }

    private mutating func begin(_ call: Call, _ now: Moment, _ effects: inout [Effect]) {
        let until = call.sentAt.advanced(byMicroseconds: limits.right)
        guard now < until else {
            // The grant arrived too late; another node may hold the lease by now.
            doubtful = call.request.owner
            phase = .seeking(askAt: now)
            return
        }
        doubtful = nil
        counts.elections += 1
        let term = LeaseTerm(number: counts.elections, owner: call.request.owner, until: until)
        phase = .holding(term, .due(at: renewal(after: call.sentAt)))
        effects.append(.elected(term))
    }

    /// Abandons a failed or timed-out request. A late answer is ignored.
    private mutating func miss(_ call: Call, _ now: Moment, retryAt: Moment, _ effects: inout [Effect]) {
        counts.missedAnswers += 1
        silentCalls += 1
        if silentCalls == limits.silentCallsMax { effects.append(.keeperChanged(answers: false)) }
        switch phase {
        case .asking:
            doubtful = call.request.owner
            phase = .seeking(askAt: retryAt)
        case .holding(let term, _): phase = .holding(term, .due(at: retryAt))
        case .releasing(_, _, let asked, let isLeaving) where asked >= limits.releasesMax:
            endRelease(isLeaving, now, &effects)
        case .releasing(let owner, _, let asked, let isLeaving):
            phase = .releasing(owner, .due(at: retryAt), asked: asked, isLeaving: isLeaving)
        case .idle, .seeking, .left: break
        }
    }

    private mutating func hear(_ effects: inout [Effect]) {
        if silentCalls >= limits.silentCallsMax { effects.append(.keeperChanged(answers: true)) }
        silentCalls = 0
    }

    // MARK: Ends

    private mutating func endRight(_ now: Moment, _ effects: inout [Effect]) {
        guard let term, now >= term.until else { return }
        // The keeper may still hold the lease for this node, since a renewal may have succeeded.
        doubtful = term.owner
        phase = .seeking(askAt: now)
        effects.append(.ended(.ranOut))
    }

    private mutating func stepDown(_ now: Moment, _ effects: inout [Effect]) {
        guard let term else { return }
        effects.append(.ended(.steppedDown))
        release(term.owner, isLeaving: false, now, &effects)
    }

    private mutating func leave(_ now: Moment, _ effects: inout [Effect]) {
        switch phase {
        case .holding(let term, _):
            effects.append(.ended(.left))
            release(term.owner, isLeaving: true, now, &effects)
        case .asking(let call): release(call.request.owner, isLeaving: true, now, &effects)
        case .releasing(let owner, let question, let asked, _):
            phase = .releasing(owner, question, asked: asked, isLeaving: true)
        case .seeking where doubtful != nil:
            if let owner = doubtful { release(owner, isLeaving: true, now, &effects) }
        case .idle, .seeking:
            phase = .left
            effects.append(.left)
        case .left: break
        }
    }

    private mutating func release(
        _ owner: LeaseOwner, isLeaving: Bool, _ now: Moment, _ effects: inout [Effect]
    ) {
        doubtful = nil
        phase = .releasing(owner, .due(at: now), asked: 0, isLeaving: isLeaving)
        ask(.release, of: owner, now, &effects)
    }

    private mutating func endRelease(_ isLeaving: Bool, _ now: Moment, _ effects: inout [Effect]) {
        if isLeaving {
            phase = .left
            effects.append(.left)
        } else {
            phase = .seeking(askAt: now.advanced(byMicroseconds: limits.stepDownPause))
        }
    }

    /// Resumes competing after the keeper confirmed that this node does not hold the lease.
    private mutating func seek(_ now: Moment) {
        doubtful = nil
        phase = .seeking(askAt: pause(limits.seekInterval, after: now))
    }

    // MARK: Owner values and jitter

    private mutating func newOwner() -> LeaseOwner {
        attemptsCount += 1
        return LeaseOwner(life: life, attempt: attemptsCount)
    }

    private mutating func pause(_ longest: Int64, after moment: Moment) -> Moment {
        jittered(longest, LeaseLimits.seekJitterPercent, after: moment)
    }

    private mutating func renewal(after sentAt: Moment) -> Moment {
        jittered(limits.renewInterval, LeaseLimits.renewJitterPercent, after: sentAt)
    }

    private mutating func jittered(_ longest: Int64, _ percent: Int64, after moment: Moment) -> Moment {
        let span = longest * percent / 100
        return moment.advanced(byMicroseconds: longest - Int64(random.draw(below: Int(span) + 1)))
    }
}
