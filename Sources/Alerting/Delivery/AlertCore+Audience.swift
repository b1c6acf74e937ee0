package import Ports
import Telemetry

/// Keeps what each target has heard in line with the alarms' states, and repeats alerts to the targets that would
/// forget them. `DeliveryPlan` decides what a target is owed.
extension AlertCore {
    /// Queues the messages that the targets are owed about an alarm.
    /// - Parameter isNews: The sender has just learned of the alarm, or of its return.
    /// - Parameter pauses: Those that apply, if not all do.
    mutating func follow(
        _ entry: AlertEntry, isNews: Bool = false, hasRisen: Bool = false, under pauses: Pauses? = nil,
        _ step: inout Step
    ) {
        guard entry.fate == .told, !outbox.targets.isEmpty else { return }
        index(entry)
        let line = AlertLine(entry.episode)
        let others = (lines[line] ?? []).filter { $0.episode.id != entry.episode.id }
        var plan = plan(for: alarm(of: entry, beside: others), under: pauses, step)
        (plan.isNews, plan.hasRisen) = (isNews, hasRisen)
        // A sender that died in a store outage may have used the id of the start, for a milder value or an earlier occurrence.
        if entry.hasVaried || entry.alert.times > 1, entry.episode.start < sendingSince {
            outbox.conversations.doubtStart(of: entry.episode.id, to: settings.targets)
        }
        // The end comes before the start of an alarm that replaces this one, or the series' last word would be "over".
        // Any other held episode may continue this one.
        let isReplaced = others.contains { entry.isReplaced(by: $0, sendingSince: sendingSince, limits) }
        let mayGoOn = others.contains { $0.fate == .held }
        for (target, delay) in tellStarts(plan, of: entry.written(.told), &step) {
            if isReplaced || (entry.alert.hasBeenOver(for: delay, at: step.time) && (delay == 0 || !mayGoOn)) {
                tellEnd(of: entry.written(.told), to: target, &step)
            } else if let end = entry.episode.end {
                closing.insert(line)
                closingAt = min(closingAt, end.advanced(byMicroseconds: delay))
            }
        }
    }

    mutating func follow(incident alert: Alert, isNews: Bool = false, _ step: inout Step) {
        guard alert.fate == .told, !outbox.targets.isEmpty else { return }
        var plan = plan(for: alarm(of: alert), step)
        plan.growth = fleets[alert.id]?.growth ?? plan.growth
        (plan.isNews, plan.hasRisen) = (isNews, true)
        guard !alert.members.isEmpty || fleets[alert.id]?.isWhole != false else { return }
        for (target, _) in tellStarts(plan, of: alert, &step) { tellEnd(of: alert, to: target, &step) }
    }

    private func plan(for alarm: Alarm, under pauses: Pauses? = nil, _ step: Step) -> DeliveryPlan {
        var plan = DeliveryPlan(
            alarm, conversations: outbox.conversations[alarm.id], settings: settings, names: names,
            pauses: pauses ?? self.pauses, at: step.time)
        plan.reminded = step.reminded
        return plan
    }

    func alarm(of alert: Alert) -> Alarm {
        var alarm = handled[alert.id] ?? Alarm(alert)
        alarm.alert = alert
        return alarm
    }

    /// The alarm with its present fault. An operator acts on the listed alarm, which may be a twin row or an incident.
    private func alarm(of entry: AlertEntry, beside others: [AlertEntry]) -> Alarm {
        var own = alarm(of: entry.presentAlert)
        if !handled.isEmpty, own.acknowledgement == nil, !entry.isOver {
            let twin = others.first { handled[$0.episode.id] != nil && $0.isListed(with: entry) }?.alert
            let incident = fleets.of(entry.episode.series.device).first {
                !$0.isOver && $0.alert.cause == .silence && $0.alert.includes(entry.episode)
            }
            own.acknowledgement = (twin ?? incident?.alert).flatMap { handled[$0.id]?.acknowledgement }
        }
        // The operator saw the worst reading of all. A milder present one is no move.
        if let seen = own.acknowledgement, let value = seen.value, !entry.episode.hasGoneFurther(than: value),
            !isWorseThanTold(entry)
        {
            own.acknowledgement = Alarm.Acknowledgement(
                by: seen.by, at: seen.at, note: seen.note, priority: seen.priority,
                acceptedThrough: seen.acceptedThrough)
        }
        return own
    }

    /// Whether a worse value has a lower score than the alarm's, as under a less urgent limit, and is still news to a target.
    private func isWorseThanTold(_ entry: AlertEntry) -> Bool {
        guard let present = entry.present, present.isWorse(than: entry.episode.value, times: 1) else { return false }
        return outbox.conversations[entry.episode.id].values.contains {
            $0.lastWord?.value.map { present.isWorse(than: $0, times: limits.worseTimesSeen) } == true
        }
    }

    /// - Parameter stored: The alert as it is stored. The plan's may describe a later reading.
    /// - Returns: The targets that are owed the alarm's end, each with its off-delay.
    private mutating func tellStarts(_ plan: DeliveryPlan, of stored: Alert, _ step: inout Step) -> [(
        AlertTarget, Int64
    )] {
        var ends: [(AlertTarget, Int64)] = []
        for target in outbox.targets {
            let conversation = outbox.conversations[stored.id][target.id] ?? Conversation()
            if let key = outbox.unheardReminder(in: conversation) {
                let body =
                    plan.mayRemind(target) ? body(of: plan.alarm.alert, key.event, on: .reminder, to: target) : nil
                outbox.renew(reminder: key, with: body, step)
            }
            switch plan.owed(to: target) {
            case .start(let occasion):
                // A message that was dropped for lack of room would only push out another.
                guard conversation.messages.last?.state != .givenUp || outbox.count < limits.outboxMax / 2 else {
                    continue
                }
                let rise: AlertDelivery.Event = stored.priority == .high ? .high : .medium
                let named = occasion == .graver || isRise(stored, in: conversation) ? rise : .start
                let event = outbox.takeEvent(preferring: named, of: stored, to: target)
                write(stored)
                queue(plan.alarm.alert, event, on: occasion, to: target, &step)
                if occasion == .reminder, target.isRead { step.reminded.insert(target.id) }
                if stored.episode.end != nil { ends.append((target, plan.endDelay(in: conversation))) }
            case .end(let delay): ends.append((target, delay))
            case .nothing, .held: break
            }
        }
        return ends
    }

    private func isRise(_ alert: Alert, in conversation: Conversation) -> Bool {
        conversation.lastWord?.priority.map { $0 < alert.priority } ?? false
    }

    private mutating func tellEnd(of alert: Alert, to target: AlertTarget, _ step: inout Step) {
        let isPlain = alert.times == 1 || alert.priority == .low
        let named: AlertDelivery.Event = isPlain ? .end : alert.priority == .high ? .endOfHigh : .endOfMedium
        write(alert)
        queue(alert, outbox.takeEvent(preferring: named, of: alert, to: target), on: nil, to: target, &step)
    }

    private mutating func queue(
        _ alert: Alert, _ event: AlertDelivery.Event, on occasion: DeliveryPlan.Occasion?, to target: AlertTarget,
        _ step: inout Step
    ) {
        // The list may show the alarms of one line as one, and then needs their messages in order.
        let ids = [alert.id] + (lines[AlertLine(alert.episode)] ?? []).map(\.episode.id)
        let created = ids.compactMap { outbox.conversations[$0][target.id]?.next(at: step.time) }.max() ?? step.time
        var delivery = AlertDelivery(
            key: AlertDelivery.Key(alert: alert.id, event: event, target: target.id),
            body: body(of: alert, event, on: occasion, to: target),
            created: created, next: step.time)
        (delivery.priority, delivery.value) = (alert.priority, alert.episode.value.isFinite ? alert.episode.value : nil)
        delivery.isOfLimit = alert.what == .limit
        if step.told.insert(AlertDelivery.Key(alert: alert.id, event: event, target: "")).inserted {
            step.effects.append(.note(.told(alert, event)))
        }
        outbox.push(delivery, &step)
    }

    private func body(
        of alert: Alert, _ event: AlertDelivery.Event, on occasion: DeliveryPlan.Occasion?, to target: AlertTarget
    ) -> [UInt8] {
        let own = settings.part(of: alert, for: target, names: names)
        return AlertBody.bytes(
            of: own.count < alert.members.count ? alert.part(naming: own.sorted()) : alert, event, on: occasion,
            ending: alarm(of: alert).ending,
            present: occasion == .reminder && alert.episode.kind == .anomaly ? newest[alert.episode.series] : nil,
            flock: settings.flock, node: settings.node, names: names, members: Set(own),
            also: metrics(ledBy: alert, isEnd: event.isEnd), publicURL: settings.publicURL, language: settings.language)
    }

    /// Looks at all active alarms, because rules, mutes and reminders change with time alone. With many alarms it does
    /// so less often.
    mutating func review(_ step: inout Step) {
        if hasTargets, step.moment >= reviewAt { followActive(&step) }
        // A person's reminder takes along the alarms that were looked at before it fell due.
        var served: Set<String> = []
        while exchange(&served, with: step.reminded) != step.reminded { followActive(&step) }
    }

    private mutating func followActive(_ step: inout Step) {
        reviewAt = step.moment.advanced(
            byMicroseconds: max(limits.reviewEvery, Int64(entriesCount) * limits.reviewPerEntry))
        for line in lines.filter({ $0.value.contains { !$0.isOver } }).keys.sorted() {
            for (index, var entry) in (lines[line] ?? []).enumerated() where !entry.isOver {
                if admit(&entry, &step) { lines[line]?[index] = entry }
                follow(entry, &step)
            }
        }
        for id in fleets.values.filter({ !$0.isOver && $0.tellAt == nil }).map(\.alert.id).sorted() {
            guard var fleet = fleets[id] else { continue }
            if fleet.alert.fate != .told, fate(of: fleet, step) == .told {
                fleet.alert.fate = .told
                fleets.edit(id) { $0 = fleet }
                write(fleet.alert)
            }
            follow(incident: fleet.alert, &step)
        }
    }

    /// Posts the present state of the target's next alarms, if that is due.
    mutating func repeatAlarms(to target: AlertTarget, _ step: inout Step) {
        let lane = outbox.lanes[target.id] ?? Lane()
        guard lane.isRepetitionDue(at: step.moment) else { return }
        var alerts = lines.values.joined().filter { $0.fate == .told }.map(\.presentAlert)
        alerts += fleets.values.map(\.alert)
        let due = alerts.sorted { $0.id < $1.id }.compactMap { alert -> (alert: Alert, isEnded: Bool)? in
            guard let last = outbox.conversations[alert.id][target.id]?.lastWord, last.state == .delivered,
                lane.repeatedThrough.map({ $0 < alert.id }) ?? true
            else { return nil }
            guard last.key.event.isEnd else { return (alert, false) }
            let sinceEnd = step.time.microseconds(since: last.created)
            return alert.episode.end != nil && sinceEnd < limits.endsRepeatedFor ? (alert, true) : nil
        }
        let part = due.prefix(limits.repeatedMax)
        let bodies = part.map { body(of: $0.alert, $0.isEnded ? .end : .start, on: nil, to: target) }
        outbox.post(
            repetition: bodies, through: part.count < due.count ? part.last?.alert.id : nil, to: target.id, &step)
    }
}

extension AlertDelivery.Key {
    /// No alert has this id, because the id of an alert always contains a slash.
    package static func repetition(to target: String) -> Self {
        Self(alert: "repetition", event: .start, target: target)
    }
}
