import Core
import Ports
import Telemetry

/// Stores alerts and sends deliveries.
extension AlertCore {
    // MARK: Storing

    mutating func write(_ alert: Alert) {
        // The store joins the versions of a row, and one that waits may be the only one to end its latest recurrence.
        unwritten.alerts[alert.id] = unwritten.alerts[alert.id]?.joined(with: alert) ?? alert
        // In a long store outage the oldest alerts are dropped, and later senders will not see them.
        if unwritten.alerts.count > limits.entriesMax {
            let order = unwritten.alerts.values.sorted { ($0.episode.start, $0.id) < ($1.episode.start, $1.id) }
            for alert in order.prefix(limits.entriesMax / 10) { unwritten.alerts[alert.id] = nil }
        }
    }

    mutating func record(_ step: inout Step) {
        guard recording == nil, !unwritten.isEmpty, step.moment >= recordAt else { return }
        guard step.moment >= upkeepAt || unwritten.isUrgent else { return }
        recordsCount += 1
        let change = unwritten.take(atMost: limits.recordMax)
        recording = WriteInFlight(number: recordsCount, change: change)
        step.effects.append(.record(recordsCount, change))
    }

    mutating func noteRecorded(_ number: UInt64, _ fresh: Set<AlertDelivery.Key>, _ step: inout Step) {
        guard let done = recording, done.number == number else { return }
        recording = nil
        isStoreAway = false
        upkeepAt = step.moment.advanced(byMicroseconds: limits.upkeepEvery)
        let own = Set(done.change.alerts.lazy.filter { [sendingSince] in $0.episode.start >= sendingSince }.map(\.id))
        for key in fresh where key.event == .start && own.contains(key.alert) {
            conversations[key.alert]?[key.target]?.isOwn = true
        }
        for delivery in done.change.deliveries {
            guard let outgoing = outbox[delivery.key], !outgoing.isRecorded else { continue }
            outbox[delivery.key]?.isRecorded = true
            let isTried = outgoing.isInFlight || outgoing.delivery.attempts > 0
            if isTried || fresh.contains(delivery.key) { continue }
            // Stored by another sender, or by a write of ours whose reply was lost. The next poll resolves it.
            outbox[delivery.key] = nil
            lookAt = step.moment
        }
        // A former sender leaves stored deliveries to its successor.
        if !isSender { outbox = outbox.filter { $0.value.isInFlight || !$0.value.isRecorded } }
    }

    mutating func noteRecordFailed(_ number: UInt64, _ step: inout Step) {
        guard let failed = recording, failed.number == number else { return }
        recording = nil
        isStoreAway = true
        unwritten.putBack(failed.change)
        recordAt = step.moment.advanced(byMicroseconds: limits.recordAgain)
    }

    // MARK: Sending

    mutating func push(_ delivery: AlertDelivery, _ step: inout Step) {
        remember(delivery)
        unwritten.deliveries[delivery.key] = delivery
        outbox[delivery.key] = Outgoing(delivery: delivery, due: step.moment, isRecorded: false, queuedAt: step.moment)
        lanes[delivery.key.target]?.turns = []
        // A rise to high priority must not wait for the long back-off of the message before it.
        if delivery.priority == .high, let first = conversations[delivery.key.alert]?[delivery.key.target]?.firstPending
        {
            outbox[first.key]?.due = step.moment
        }
        limitOutbox(&step)
    }

    mutating func remember(_ delivery: AlertDelivery, isStored: Bool = false) {
        conversations[delivery.key.alert, default: [:]][delivery.key.target, default: Conversation()]
            .merge(delivery, isStored: isStored)
    }

    /// Resumes a delivery left by a previous sender or an earlier process run.
    mutating func restore(_ delivery: AlertDelivery, _ step: inout Step) {
        let key = delivery.key
        guard outbox[key] == nil, unwritten.deliveries[key] == nil,
            settings.targets.contains(where: { $0.id == key.target })
        else { return }
        remember(delivery)
        // A poll may still show a delivery as pending that this node has just finished.
        guard
            conversations[key.alert]?[key.target]?.messages.contains(where: { $0.key == key && $0.state == .pending })
                == true
        else { return }
        // The receiver's settings may have been mended since the last attempt.
        let wait = min(max(0, delivery.next.microseconds(since: step.time)), limits.lookAgain)
        outbox[key] = Outgoing(
            delivery: delivery, due: step.moment.advanced(byMicroseconds: wait), isRecorded: true)
        limitOutbox(&step)
    }

    private mutating func limitOutbox(_ step: inout Step) {
        guard outbox.count > limits.outboxMax else { return }
        let order = outbox.values.filter { !$0.isInFlight }.sorted {
            ($0.priority, $0.delivery.created, $0.delivery.key) < ($1.priority, $1.delivery.created, $1.delivery.key)
        }
        for outgoing in order.prefix(max(1, limits.outboxMax / 20)) {
            giveUp(outgoing.delivery, "more than \(limits.outboxMax) wait to be delivered", &step)
        }
    }

    mutating func post(_ step: inout Step) {
        guard !outbox.isEmpty || !conversations.isEmpty else { return }
        for target in settings.targets {
            var lane = lanes.removeValue(forKey: target.id) ?? Lane()
            defer { lanes[target.id] = lane }
            guard step.moment >= lane.pausedUntil, !lane.isRepeating else { continue }
            if target.forgets, step.moment >= lane.repeatAt {
                guard lane.inFlight == 0 else { continue }
                postRepetition(to: target, in: &lane, &step)
            }
            let room = (lane.isWell && target.spacing == 0 ? limits.postsMax : 1) - lane.inFlight
            guard room > 0, !lane.isRepeating else { continue }
            if lane.turns.isEmpty {
                lane.turns = outbox.values.lazy.filter { $0.delivery.key.target == target.id }
                    .compactMap { [self, step] in turn(of: $0, step) }.sorted(by: >)
            }
            for _ in 0..<room {
                guard let key = lane.turns.popLast()?.key, let outgoing = outbox[key] else { break }
                outbox[key]?.isInFlight = true
                lane.inFlight += 1
                step.effects.append(.post(outgoing.delivery))
            }
        }
    }

    /// Active alarms go first, by priority, then ended ones, each oldest first. An alarm's messages go in their order,
    /// and are all as urgent as its last one.
    /// - Returns: nil unless the message may go now.
    private func turn(of outgoing: Outgoing, _ step: Step) -> Turn? {
        let key = outgoing.delivery.key
        guard !outgoing.isInFlight, outgoing.due <= step.moment, outgoing.isRecorded || isStoreAway else { return nil }
        let conversation = conversations[key.alert]?[key.target]
        guard conversation?.firstPending?.key ?? key == key else { return nil }
        let last = conversation?.lastWord ?? outgoing.delivery
        let priority = Int((last.priority ?? .low).rawValue)
        let rank = last.key.event.isEnd ? AlarmPriority.allCases.count - priority : -priority
        return Turn(rank: rank, created: outgoing.delivery.created, key: key)
    }

    /// Puts an alarm's next message into the ranking, once the one before it has its answer.
    private func admitNext(after key: AlertDelivery.Key, to lane: inout Lane, _ step: Step) {
        guard !lane.turns.isEmpty, let next = conversations[key.alert]?[key.target]?.firstPending,
            let turn = outbox[next.key].flatMap({ turn(of: $0, step) })
        else { return }
        lane.turns.insert(turn, at: lane.turns.partitionPoint { $0 > turn })
    }

    mutating func note(_ answer: PostAnswer, to key: AlertDelivery.Key, _ step: inout Step) {
        if key == .repetition(to: key.target) {
            lanes[key.target]?.isRepeating = false
            return pause(key.target, after: answer, step)
        }
        guard var outgoing = outbox[key], outgoing.isInFlight else { return }
        pause(key.target, after: answer, step)
        var lane = lanes.removeValue(forKey: key.target) ?? Lane()
        lane.inFlight = max(0, lane.inFlight - 1)
        outgoing.isInFlight = false
        outgoing.delivery.attempts += 1
        outgoing.delivery.tried = step.time
        outbox[key] = outgoing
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
        for key in outbox.keys.filter({ $0.target == target }) { outbox[key]?.due = step.moment }
    }

    /// Keeps all requests from a target for its spacing, or for as long as its answer asks.
    private mutating func pause(_ target: String, after answer: PostAnswer, _ step: Step) {
        var lane = lanes[target] ?? Lane()
        var wait: Int64 = 0
        if case .again(_, let after?) = PostVerdict(answer) {
            wait = min(max(0, after), limits.retryAfterMax)
        } else if case .answered(status: 429, _, _) = answer {
            wait = min(limits.throttledMax, limits.backOffMin << Int64(min(lane.throttled, 30)))
            lane.throttled += 1
        } else {
            lane.throttled = 0
        }
        wait = max(wait, settings.targets.first { $0.id == target }?.spacing ?? 0)
        lane.pausedUntil = max(lane.pausedUntil, step.moment.advanced(byMicroseconds: wait))
        lanes[target] = lane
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
        let last = conversations[delivery.key.alert]?[delivery.key.target]?.lastWord
        let wait = backOff(after: delivery.attempts, isUrgent: outgoing.priority == .high || last?.priority == .high)
        var next = outgoing
        next.due = step.moment.advanced(byMicroseconds: wait)
        next.delivery.next = step.time.advanced(byMicroseconds: wait)
        outbox[delivery.key] = next
        unwritten.deliveries[delivery.key] = next.delivery
        if next.isRecorded { unwritten.known.insert(delivery.key) }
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
        settled.next = conversations[delivery.key.alert]?[delivery.key.target]?.next(at: step.time) ?? step.time
        remember(settled)
        if outbox[delivery.key]?.isRecorded == true { unwritten.known.insert(delivery.key) }
        outbox[delivery.key] = nil
        unwritten.deliveries[delivery.key] = settled
        // Outcomes pile up in a store outage. Drop the oldest; a later sender may resend those deliveries.
        if unwritten.deliveries.count > 2 * limits.outboxMax {
            let ended = unwritten.deliveries.values.filter { $0.state != .pending }
            let order = ended.sorted { ($0.created, $0.key) < ($1.created, $1.key) }
            for one in order.prefix(limits.outboxMax / 10) {
                unwritten.deliveries[one.key] = nil
                unwritten.known.remove(one.key)
            }
        }
    }
}
