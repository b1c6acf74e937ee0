import Core
import Ports
import Telemetry

/// Brings messages to their targets: stored first, in order, and at least once. It knows nothing of what they say.
struct Outbox: Hashable, Sendable {
    /// An alert is stored in one transaction with its messages, so both wait here.
    var writes = WriteQueue()
    var conversations = Conversations()
    private(set) var lanes: [String: Lane] = [:]
    private var pending: [AlertDelivery.Key: Outgoing] = [:]
    private var targets: [AlertTarget]
    private var limits: AlertLimits
    private var random: SeededGenerator
    /// Nil while another node is the sender.
    private var sendingSince: Instant?

    init(_ settings: AlertSettings, seed: UInt64) {
        (targets, limits, random) = (settings.targets, settings.limits, SeededGenerator(seed: seed))
    }

    var count: Int { pending.count }
    var isEmpty: Bool { pending.isEmpty && conversations.isEmpty }

    /// The targets with a message that has failed and still waits.
    var troubledTargets: Set<String> {
        Set(pending.lazy.filter { !$0.value.delivery.trouble.isEmpty }.map(\.key.target))
    }

    /// The messages of a removed target stay in the store, where a poll finds them if it comes back.
    mutating func follow(_ settings: AlertSettings) {
        let gone = Set(targets.map(\.id)).subtracting(settings.targets.map(\.id))
        (targets, limits) = (settings.targets, settings.limits)
        if !gone.isEmpty { pending = pending.filter { !gone.contains($0.key.target) } }
        for target in gone { lanes[target] = nil }
    }

    mutating func send(since time: Instant?) {
        sendingSince = time
        for index in lanes.indices { lanes.values[index].failingSince = nil }
        leaveStoredToSuccessor()
    }

    private mutating func leaveStoredToSuccessor() {
        if sendingSince == nil { pending = pending.filter { $0.value.isInFlight || !$0.value.isRecorded } }
    }

    /// Keeps the conversations that have a pending message.
    mutating func forget(where isGone: (AlertID) -> Bool) {
        let waiting = Set(pending.keys.lazy.map(\.alert))
        conversations.forget { isGone($0) && !waiting.contains($0) }
    }

    /// - Returns: Whether the store had a message already, from another sender or a write whose reply was lost. Only a poll
    ///   can tell what became of it.
    mutating func noteRecorded(_ number: UInt64, _ fresh: Set<AlertDelivery.Key>, at now: Moment) -> Bool {
        guard let done = writes.finish(number, limits, at: now) else { return false }
        let own = Set(done.alerts.filter { $0.episode.start >= sendingSince ?? .distantFuture }.map(\.id))
        for key in fresh where key.event == .start && own.contains(key.alert) { conversations.markOwn(key) }
        var needsPoll = false
        for delivery in done.deliveries {
            guard let outgoing = pending[delivery.key], !outgoing.isRecorded else { continue }
            pending[delivery.key]?.isRecorded = true
            if outgoing.isInFlight || outgoing.delivery.attempts > 0 || fresh.contains(delivery.key) { continue }
            (pending[delivery.key], needsPoll) = (nil, true)
        }
        leaveStoredToSuccessor()
        return needsPoll
    }

    // MARK: Queueing

    mutating func takeEvent(preferring named: AlertDelivery.Event, of alert: Alert, to target: AlertTarget)
        -> AlertDelivery.Event
    {
        conversations.takeEvent(preferring: named, of: alert, to: target.id, &random)
    }

    /// Queues a bulletin, or stores a mark that comes with one.
    mutating func add(composed delivery: AlertDelivery, _ step: inout Step) {
        guard sendingSince != nil, pending[delivery.key] == nil else { return }
        if delivery.state == .pending { push(delivery, &step) } else { writes.add(delivery, isKnown: false, limits) }
    }

    mutating func push(_ delivery: AlertDelivery, _ step: inout Step) {
        conversations.add(delivery)
        writes.add(delivery, isKnown: false, limits)
        pending[delivery.key] = Outgoing(delivery: delivery, due: step.moment, isRecorded: false, queuedAt: step.moment)
        lanes[delivery.key.target]?.turns = []
        // A rise to high priority must not wait for the long back-off of the message before it.
        if delivery.priority == .high, let first = conversations[delivery.key]?.firstPending {
            pending[first.key]?.due = step.moment
        }
        makeRoom(&step)
    }

    /// Takes what the store knows of a message. One of 0.1 or 0.2 is taken to have described its alert as that is now.
    mutating func learn(of stored: AlertDelivery, about alert: Alert?, at time: Instant) {
        var message = stored
        if message.priority == nil {
            let known = conversations.message(stored.key)
            (message.priority, message.value) = (
                known?.priority ?? alert?.priority, known?.value ?? alert?.episode.value
            )
        }
        let isExpired = time.microseconds(since: message.created) >= limits.givenUpAfter
        if message.state == .pending, isExpired, pending[stored.key] == nil { message.state = .givenUp }
        if message.state != .pending, pending[stored.key]?.isInFlight == false { pending[stored.key] = nil }
        conversations.add(message, isStored: true)
    }

    /// Resumes a delivery left by a previous sender or an earlier process run.
    mutating func restore(_ delivery: AlertDelivery, _ step: inout Step) {
        let key = delivery.key
        guard pending[key] == nil, !writes.has(key), targets.contains(where: { $0.id == key.target })
        else { return }
        conversations.add(delivery)
        // A poll may still show a delivery as pending that this node has just finished.
        guard conversations.message(key)?.state == .pending else { return }
        // The receiver's settings may have been mended since the last attempt.
        let wait = min(max(0, delivery.next.microseconds(since: step.time)), limits.lookAgain)
        pending[key] = Outgoing(
            delivery: delivery, due: step.moment.advanced(byMicroseconds: wait), isRecorded: true)
        makeRoom(&step)
    }

    private mutating func makeRoom(_ step: inout Step) {
        guard pending.count > limits.outboxMax else { return }
        let order = pending.values.filter { !$0.isInFlight }.sorted {
            ($0.priority, $0.delivery.created, $0.delivery.key) < ($1.priority, $1.delivery.created, $1.delivery.key)
        }
        for outgoing in order.prefix(max(1, limits.outboxMax / 20)) {
            giveUp(outgoing.delivery, "more than \(limits.outboxMax) wait to be delivered", &step)
        }
    }

    // MARK: Sending

    mutating func discardRankings() { for index in lanes.indices { lanes.values[index].turns = [] } }

    mutating func post(to target: AlertTarget, _ step: inout Step) {
        var lane = lanes.removeValue(forKey: target.id) ?? Lane()
        defer { lanes[target.id] = lane }
        let room = (lane.isWell && target.spacing == 0 ? limits.postsMax : 1) - lane.inFlight
        guard room > 0, lane.isOpen(at: step.moment), !target.forgets || step.moment < lane.repeatAt else { return }
        if lane.turns.isEmpty {
            lane.turns = pending.values.lazy.filter { $0.delivery.key.target == target.id }
                .compactMap { [self, step] in turn(of: $0, step) }.sorted(by: >)
        }
        for _ in 0..<room {
            guard let key = lane.turns.popLast()?.key, let outgoing = pending[key] else { break }
            pending[key]?.isInFlight = true
            lane.inFlight += 1
            step.effects.append(.post(outgoing.delivery))
        }
    }

    /// Posts the bodies as one JSON array. A repetition is neither stored nor retried, because the next one replaces it.
    /// - Parameter last: The alert of the last body, if the round goes on after it.
    mutating func post(repetition bodies: [[UInt8]], through last: AlertID?, to target: String, _ step: inout Step) {
        let pause = last == nil ? limits.repeatEvery : limits.repeatPartsEvery
        lanes[target, default: Lane()].repeatedThrough = last
        lanes[target]?.repeatAt = step.moment.advanced(byMicroseconds: pause)
        guard !bodies.isEmpty else { return }
        lanes[target]?.isRepeating = true
        let list = Array("[".utf8) + bodies.joined(separator: ",".utf8) + "]".utf8
        step.effects.append(
            .post(AlertDelivery(key: .repetition(to: target), body: list, created: step.time, next: step.time)))
    }

    /// Active alarms go first, by priority, then ended ones, each oldest first. An alarm's messages go in their order,
    /// and are all as urgent as its last one.
    /// - Returns: nil unless the message may go now.
    private func turn(of outgoing: Outgoing, _ step: Step) -> Turn? {
        let key = outgoing.delivery.key
        guard !outgoing.isInFlight, outgoing.due <= step.moment, outgoing.isRecorded || writes.isStoreAway else {
            return nil
        }
        let conversation = conversations[key]
        guard conversation?.firstPending?.key ?? key == key else { return nil }
        let last = conversation?.lastWord ?? outgoing.delivery
        let priority = Int((last.priority ?? .low).rawValue)
        let rank = last.key.event.isEnd ? AlarmPriority.allCases.count - priority : -priority
        return Turn(rank: rank, created: outgoing.delivery.created, key: key)
    }

    /// Puts an alarm's next message into the ranking, once the one before it has its answer.
    private func admitNext(after key: AlertDelivery.Key, to lane: inout Lane, _ step: Step) {
        guard !lane.turns.isEmpty, let next = conversations[key]?.firstPending,
            let turn = pending[next.key].flatMap({ turn(of: $0, step) })
        else { return }
        lane.turns.insert(turn, at: lane.turns.partitionPoint { $0 > turn })
    }

    mutating func note(_ answer: PostAnswer, to key: AlertDelivery.Key, _ step: inout Step) {
        if key == .repetition(to: key.target) {
            lanes[key.target]?.isRepeating = false
            return pause(key.target, after: answer, step)
        }
        guard var outgoing = pending[key], outgoing.isInFlight else { return }
        pause(key.target, after: answer, step)
        var lane = lanes.removeValue(forKey: key.target) ?? Lane()
        lane.inFlight = max(0, lane.inFlight - 1)
        outgoing.isInFlight = false
        outgoing.delivery.attempts += 1
        outgoing.delivery.tried = step.time
        pending[key] = outgoing
        switch PostVerdict(answer) {
        case .delivered:
            if !lane.isWell {
                hurry(key.target, step)
                lane.turns = []
            }
            lane.failingSince = nil
            outgoing.delivery.trouble = ""
            step.effects.append(.note(.delivered(key)))
            settle(outgoing.delivery, as: .delivered, step)
        case .again(let reason, _):
            (lane.failingSince, lane.trouble) = (lane.failingSince ?? step.moment, reason)
            outgoing.delivery.trouble = reason
            retry(outgoing, reason, &step)
        }
        admitNext(after: key, to: &lane, step)
        lanes[key.target] = lane
    }

    /// A receiver that works again need not wait for the back-off of its other messages.
    private mutating func hurry(_ target: String, _ step: Step) {
        for key in pending.keys.filter({ $0.target == target }) { pending[key]?.due = step.moment }
    }

    private mutating func pause(_ target: String, after answer: PostAnswer, _ step: Step) {
        let spacing = targets.first { $0.id == target }?.spacing ?? 0
        lanes[target, default: Lane()].pause(after: answer, spacing: spacing, limits, at: step.moment)
    }

    private mutating func retry(_ outgoing: Outgoing, _ reason: String, _ step: inout Step) {
        let delivery = outgoing.delivery
        guard delivery.attempts < limits.attemptsMax else {
            return giveUp(delivery, "\(reason); \(delivery.attempts) attempts", &step)
        }
        // A clock that jumps ahead does not age a message.
        let waited = outgoing.queuedAt.map { step.moment.microseconds(since: $0) } ?? .max
        guard min(waited, step.time.microseconds(since: delivery.created)) < limits.givenUpAfter else {
            return giveUp(delivery, "\(reason); it is too old", &step)
        }
        let last = conversations[delivery.key]?.lastWord
        let wait = backOff(after: delivery.attempts, isUrgent: outgoing.priority == .high || last?.priority == .high)
        var next = outgoing
        next.due = step.moment.advanced(byMicroseconds: wait)
        next.delivery.next = step.time.advanced(byMicroseconds: wait)
        pending[delivery.key] = next
        writes.add(next.delivery, isKnown: next.isRecorded, limits)
        step.effects.append(.note(.failed(delivery.key, reason: reason)))
    }

    /// Exponential back-off with full jitter, so that deliveries that failed together do not retry together.
    private mutating func backOff(after attempts: Int, isUrgent: Bool) -> Int64 {
        let cap = isUrgent ? min(limits.urgentBackOffMax, limits.backOffMax) : limits.backOffMax
        let longest = min(cap, limits.backOffMin << Int64(min(max(0, attempts - 1), 30)))
        return max(limits.backOffFloor, Int64(random.drawUnit() * Double(longest)))
    }

    private mutating func giveUp(_ delivery: AlertDelivery, _ reason: String, _ step: inout Step) {
        lanes[delivery.key.target]?.turns = []
        step.effects.append(.note(.gaveUp(delivery.key, reason: reason)))
        var delivery = delivery
        delivery.trouble = reason
        settle(delivery, as: .givenUp, step)
    }

    private mutating func settle(_ delivery: AlertDelivery, as state: AlertDelivery.State, _ step: Step) {
        var settled = delivery
        settled.state = state
        settled.next = conversations[delivery.key]?.next(at: step.time) ?? step.time
        conversations.add(settled)
        writes.add(settled, isKnown: pending.removeValue(forKey: delivery.key)?.isRecorded == true, limits)
    }
}
