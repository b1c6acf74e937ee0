import Ports
import Telemetry

/// Stores alerts and sends deliveries.
extension AlertCore {
    // MARK: Storing

    mutating func write(_ alert: Alert) {
        unwritten.alerts[alert.id] = alert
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
        guard outbox[delivery.key] == nil, through[delivery.key] == nil else { return }
        unwritten.deliveries[delivery.key] = delivery
        outbox[delivery.key] = Outgoing(delivery: delivery, due: step.moment, isRecorded: false)
        limitOutbox(&step)
    }

    /// Resumes a delivery left by a previous sender or an earlier process run.
    mutating func restore(_ delivery: AlertDelivery, _ step: inout Step) {
        let key = delivery.key
        guard delivery.state == .pending, outbox[key] == nil, through[key] == nil, unwritten.deliveries[key] == nil,
            settings.targets.contains(where: { $0.id == key.target })
        else { return }
        let wait = min(max(0, delivery.next.microseconds(since: step.time)), limits.retryAfterMax)
        outbox[key] = Outgoing(
            delivery: delivery, due: step.moment.advanced(byMicroseconds: wait), isRecorded: true)
        limitOutbox(&step)
    }

    private mutating func limitOutbox(_ step: inout Step) {
        guard outbox.count > limits.outboxMax else { return }
        let order = outbox.values.filter { !$0.isInFlight }.sorted { Self.isBefore($0, $1) }
        for outgoing in order.prefix(max(1, limits.outboxMax / 20)) {
            giveUp(outgoing.delivery, "more than \(limits.outboxMax) wait to be delivered", &step)
        }
    }

    private static func isBefore(_ one: Outgoing, _ other: Outgoing) -> Bool {
        (one.delivery.created, one.delivery.key) < (other.delivery.created, other.delivery.key)
    }

    mutating func post(_ step: inout Step) {
        guard !outbox.isEmpty || !audience.isEmpty else { return }
        for target in settings.targets {
            var lane = lanes[target.id] ?? Lane()
            defer { lanes[target.id] = lane }
            guard step.moment >= lane.pausedUntil, !lane.isRepeating else { continue }
            if target.forgets, step.moment >= lane.repeatAt {
                guard lane.inFlight == 0 else { continue }
                postRepetition(to: target, in: &lane, &step)
            }
            let room = (lane.isWell && target.spacing == 0 ? limits.postsMax : 1) - lane.inFlight
            guard room > 0, !lane.isRepeating else { continue }
            let due = outbox.values.filter { mayGo($0, to: target.id, step) }
            for outgoing in due.sorted(by: Self.isBefore).prefix(room) {
                outbox[outgoing.delivery.key]?.isInFlight = true
                lane.inFlight += 1
                step.effects.append(.post(outgoing.delivery))
            }
        }
    }

    private func mayGo(_ outgoing: Outgoing, to target: String, _ step: Step) -> Bool {
        let key = outgoing.delivery.key
        guard key.target == target, !outgoing.isInFlight, outgoing.due <= step.moment,
            outgoing.isRecorded || isStoreAway
        else { return false }
        // The start first, then the others in the order in which they were made.
        return key.event == .start
            || AlertDelivery.Event.allCases.allSatisfy { event in
                let other = outbox[AlertDelivery.Key(alert: key.alert, event: event, target: key.target)]?.delivery
                guard let other, event != key.event else { return true }
                if event == .start || other.created < outgoing.delivery.created { return false }
                return other.created > outgoing.delivery.created || event.isEnd || !key.event.isEnd
            }
    }

    mutating func note(_ answer: PostAnswer, to key: AlertDelivery.Key, _ step: inout Step) {
        if key == .repetition(to: key.target) {
            lanes[key.target]?.isRepeating = false
            return pause(key.target, after: answer, step)
        }
        guard var outgoing = outbox[key], outgoing.isInFlight else { return }
        pause(key.target, after: answer, step)
        var lane = lanes[key.target] ?? Lane()
        lane.inFlight = max(0, lane.inFlight - 1)
        outgoing.isInFlight = false
        outgoing.delivery.attempts += 1
        outbox[key] = outgoing
        switch PostVerdict(answer) {
        case .delivered:
            lane.isWell = true
            step.effects.append(.note(.delivered(key)))
            settle(outgoing.delivery, as: .delivered, step)
        case .givenUp(let reason):
            lane.isWell = true
            giveUp(outgoing.delivery, reason, &step)
        case .again(let reason, _):
            lane.isWell = false
            retry(outgoing, reason, &step)
        }
        lanes[key.target] = lane
    }

    /// Keeps all requests from a target for its spacing, or for as long as its answer asks.
    private mutating func pause(_ target: String, after answer: PostAnswer, _ step: Step) {
        var lane = lanes[target] ?? Lane()
        var wait: Int64 = 0
        if case .again(_, let after?) = PostVerdict(answer) {
            wait = min(max(0, after), limits.retryAfterMax)
        } else if case .answered(status: 429, _) = answer {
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
        guard step.time.microseconds(since: delivery.created) < limits.givenUpAfter else {
            return giveUp(delivery, "\(reason); it is too old", &step)
        }
        let wait = backOff(after: delivery.attempts)
        var next = outgoing
        next.due = step.moment.advanced(byMicroseconds: wait)
        next.delivery.next = step.time.advanced(byMicroseconds: wait)
        outbox[delivery.key] = next
        unwritten.deliveries[delivery.key] = next.delivery
        if next.isRecorded { unwritten.known.insert(delivery.key) }
        step.effects.append(.note(.failed(delivery.key, reason: reason)))
    }

    /// Exponential back-off with full jitter, so that deliveries that failed together do not retry together.
    private mutating func backOff(after attempts: Int) -> Int64 {
        let longest = min(limits.backOffMax, limits.backOffMin << Int64(min(max(0, attempts - 1), 30)))
        return max(limits.backOffFloor, Int64(random.drawUnit() * Double(longest)))
    }

    private mutating func giveUp(_ delivery: AlertDelivery, _ reason: String, _ step: inout Step) {
        step.effects.append(.note(.gaveUp(delivery.key, reason: reason)))
        settle(delivery, as: .givenUp, step)
    }

    private mutating func settle(_ delivery: AlertDelivery, as state: AlertDelivery.State, _ step: Step) {
        var settled = delivery
        settled.state = state
        if outbox[delivery.key]?.isRecorded == true { unwritten.known.insert(delivery.key) }
        outbox[delivery.key] = nil
        unwritten.deliveries[delivery.key] = settled
        through[delivery.key] = step.moment
        if through.count > 2 * limits.outboxMax {
            let line = through.values.sorted()[limits.outboxMax]
            through = through.filter { $0.value > line }
        }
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
