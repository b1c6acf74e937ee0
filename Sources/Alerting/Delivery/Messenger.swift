import Core
import Ports
import Telemetry

/// Keeps what each target has heard in line with the book. `DeliveryPlan` decides what a target is owed.
struct Messenger: Hashable, Sendable {
    var outbox: Outbox
    var newest = NewestReadings()
    /// Lines with an alarm in its off-delay, and when to check them next.
    private(set) var closing: Set<AlertLine> = []
    private(set) var closingAt = Instant.distantFuture

    init(_ outbox: Outbox) { self.outbox = outbox }

    mutating func forget(allBut book: AlarmBook) {
        let known = Set(book.lines.all.map(\.episode.id)).union(book.incidents.all.keys).union(book.bygone.ids)
        let writes = outbox.writes
        outbox.forget { !known.contains($0) && !writes.has($0) }
        newest.forget(allBut: Set(book.lines.keys.map(\.series)))
    }

    /// Stores and tells what the book has done since the last call.
    mutating func follow(_ book: AlarmBook, _ step: inout Step) {
        guard !step.changes.isEmpty else { return }
        for change in exchange(&step.changes, with: []) {
            switch change {
            case .row(let alert): outbox.writes.add(alert, book.limits)
            case .alarm(let entry, let line, let isNews, let hasRisen):
                follow(entry, among: line, isNews: isNews, hasRisen: hasRisen, book, &step)
            case .unpaused(let entry, let fault, let isNews): follow(entry, with: fault, isNews: isNews, book, &step)
            case .begun(let entry, let line):
                guard closing.contains(AlertLine(entry.episode)) else { continue }
                for old in line where old.isReplaced(by: entry, book.context) {
                    follow(old, among: line, book, &step)
                }
            case .incident(let alert, let isNews): follow(incident: alert, isNews: isNews, book, &step)
            case .restored(let alert): awaitEnd(of: alert, book, &step)
            case .doubted(let id): outbox.conversations.doubtEnd(of: id)
            case .taken(let fault): outbox.writes.add(taken: fault)
            case .evicted(let ids): outbox.forget(where: ids.contains)
            }
        }
    }

    mutating func send(_ book: AlarmBook, _ step: inout Step) {
        outbox.writes.start(pendingCount: outbox.count, book.limits, &step)
        // Each idle target would search all messages for its own, so one search serves them all.
        var awaiting: Set<String>?
        for target in outbox.targets where !outbox.isEmpty {
            if awaiting == nil, outbox.lanes[target.id]?.turns.isEmpty != false { awaiting = outbox.awaitingTargets }
            guard target.forgets || awaiting?.contains(target.id) != false else { continue }
            if target.forgets, !book.context.settings.removed.contains(target) { repeatAlarms(to: target, book, &step) }
            outbox.post(to: target, &step)
        }
    }

    private mutating func awaitEnd(of alert: Alert, _ book: AlarmBook, _ step: inout Step) {
        let lastWords = outbox.conversations[alert.id].values.compactMap { $0.lastWord(ofAlarmOver: true) }
        guard lastWords.contains(where: { !$0.key.event.isEnd }) else { return }
        guard alert.episode.kind != .fleet else { return follow(incident: alert, book, &step) }
        closing.insert(AlertLine(alert.episode))
        closingAt = .distantPast
    }

    /// Sends a fault from before a pause, unless each receiver has heard of it at its priority.
    private mutating func follow(
        _ entry: AlertEntry, with fault: AnomalyEpisode, isNews: Bool, _ book: AlarmBook, _ step: inout Step
    ) {
        let told = outbox.conversations[entry.episode.id]
        let lacks = book.context.settings.targets.map { told[$0.id]?.lacks(fault, book.limits) }
        let isUntold = lacks.contains { $0 ?? entry.isOver }
        let alarm = isUntold ? Alarm(entry.alert) : book.context.alarm(of: entry.written(.told))
        guard entry.fate == .told,
            (lacks.contains(true) && entry.isOver && fault.end ?? .distantFuture <= step.time)
                || book.context.pauses.hold(on: alarm, isKnown: isUntold || isNews, at: step.time) != nil
        else { return }
        outbox.writes.add(entry.written(.told), book.limits)
        follow(
            entry, among: book.lines[AlertLine(entry.episode)], isNews: isNews, unpaused: fault, book, &step
        )
    }

    /// Queues the messages that the targets are owed about an alarm.
    /// - Parameter fault: A part of the alarm to which no pause applies.
    private mutating func follow(
        _ entry: AlertEntry, among entries: [AlertEntry], isNews: Bool = false, hasRisen: Bool = false,
        unpaused fault: AnomalyEpisode? = nil, _ book: AlarmBook, _ step: inout Step
    ) {
        guard entry.fate == .told, !outbox.targets.isEmpty else { return }
        let line = AlertLine(entry.episode)
        let others = entries.filter { $0.episode.id != entry.episode.id }
        let pauses = fault == nil ? nil : Pauses()
        let plan = plan(for: presentAlarm(of: entry, beside: others, book), under: pauses, book, step)
        (plan.isNews, plan.hasRisen, plan.fault) = (isNews, hasRisen, fault)
        plan.further = entry.course.further.flatMap { $0.start == entry.alert.news?.start ? $0 : nil }
        // A sender that died in a store outage may have used the id of the start, for a milder value or an earlier occurrence.
        if entry.hasVaried || entry.alert.times > 1, entry.episode.start < book.context.sendingSince {
            outbox.conversations.doubtStart(of: entry.episode.id, to: book.context.settings.targets)
        }
        // The end comes before the start of an alarm that replaces this one, or the series' last word would be "over".
        // Any other held episode may continue this one.
        let isReplaced = entry.isReplaced(among: others, book.context)
        let mayGoOn =
            entry.isOver
            && book.lines[line].contains { $0.fate == .held || (!$0.isOver && $0.episode.id == entry.episode.id) }
        let waits = newest.belies(entry, in: line, book.context, step)
        for (target, delay) in tellStarts(plan, of: entry.written(.told), book, &step) {
            let mayReturn = waits || (mayGoOn && (delay > 0 || line.kind == .silence))
            let left = entry.rest(ofOffDelay: delay, book.context.leap, step)
            if isReplaced || (left <= 0 && !mayReturn) {
                tellEnd(of: entry.written(.told), to: target, book, &step)
            } else if entry.isOver {
                closing.insert(line)
                closingAt = min(
                    closingAt, step.time.advanced(byMicroseconds: max(left, waits ? book.limits.reviewEvery : 0)))
            }
        }
    }

    private mutating func follow(incident alert: Alert, isNews: Bool = false, _ book: AlarmBook, _ step: inout Step) {
        guard alert.fate == .told, !outbox.targets.isEmpty else { return }
        let plan = plan(for: book.context.alarm(of: alert), book, step)
        plan.growth = book.incidents.all[alert.id]?.growth ?? plan.growth
        (plan.isNews, plan.hasRisen) = (isNews, true)
        guard !alert.members.isEmpty || book.incidents.all[alert.id]?.isWhole != false else { return }
        for (target, _) in tellStarts(plan, of: alert, book, &step) { tellEnd(of: alert, to: target, book, &step) }
    }

    private func plan(for alarm: Alarm, under pauses: Pauses? = nil, _ book: AlarmBook, _ step: Step) -> DeliveryPlan {
        let plan = DeliveryPlan(
            alarm, conversations: outbox.conversations[alarm.id], settings: book.context.settings,
            names: book.context.names,
            pauses: pauses ?? book.context.pauses, at: step.time)
        plan.reminded = step.reminded
        return plan
    }

    /// The alarm with its present fault. An operator acts on the listed alarm, which may be a twin row or an incident.
    private func presentAlarm(of entry: AlertEntry, beside others: [AlertEntry], _ book: AlarmBook) -> Alarm {
        var own = book.context.alarm(of: entry.presentAlert)
        own.take(present: entry.course.present(in: entry.alert))
        if !book.context.handled.isEmpty, own.acknowledgement == nil, !entry.isOver {
            let twin = others.first {
                book.context.handled[$0.episode.id] != nil && $0.isListed(with: entry)
            }?.alert
            let incident = book.incidents.all.of(entry.episode.series.device).first {
                !$0.isOver && $0.alert.cause == .silence && $0.alert.includes(entry.episode)
            }
            own.acknowledgement = (twin ?? incident?.alert).flatMap { book.context.handled[$0.id]?.acknowledgement }
        }
        // The operator saw the worst reading of all. A milder present one is no move.
        if let seen = own.acknowledgement, let value = seen.value, !entry.episode.hasGoneFurther(than: value),
            !isWorseThanTold(entry, before: seen.at, to: book.context.settings.targets)
        {
            own.acknowledgement = Alarm.Acknowledgement(
                by: seen.by, at: seen.at, note: seen.note, priority: seen.priority,
                acceptedThrough: seen.acceptedThrough)
        }
        return own
    }

    /// Whether a worse value has a lower score than the alarm's, as under a less urgent limit, and is still news to a target.
    /// A value that any target had been told before the alarm was seen is part of what was seen.
    private func isWorseThanTold(_ entry: AlertEntry, before seen: Instant, to targets: [AlertTarget]) -> Bool {
        guard let present = entry.present, present.isWorse(than: entry.episode.value, times: 1) else { return false }
        let words = targets.compactMap { outbox.conversations[entry.episode.id][$0.id]?.lastWord }
        func isWorse(than word: AlertDelivery) -> Bool? {
            word.value.map { present.isWorse(than: $0, times: Alarm.worseTimesSeen) }
        }
        return words.contains { isWorse(than: $0) == true }
            && !words.contains { isWorse(than: $0) == false && $0.state == .delivered && $0.created <= seen }
    }

    /// - Parameter stored: The alert as it is stored. The plan's may describe a later reading.
    /// - Returns: The targets that are owed the alarm's end, each with its off-delay.
    private mutating func tellStarts(_ plan: DeliveryPlan, of stored: Alert, _ book: AlarmBook, _ step: inout Step)
        -> [(AlertTarget, Int64)]
    {
        var ends: [(AlertTarget, Int64)] = []
        for target in plan.targets {
            let conversation = outbox.conversations[stored.id][target.id] ?? Conversation()
            if let key = outbox.unheardReminder(in: conversation) {
                let body =
                    plan.mayRemind(target)
                    ? body(of: plan.alarm.alert, key.event, on: .reminder, by: plan, to: target, book) : nil
                outbox.renew(reminder: key, with: body, step)
            }
            if conversation.firstPending != nil { outbox.conversations.note(stored, for: target.id) }
            switch plan.owed(to: target) {
            case .start(let occasion):
                // A message that was dropped for lack of room would only push out another.
                guard conversation.messages.last?.state != .givenUp || outbox.count < book.limits.outboxMax / 2 else {
                    continue
                }
                let rise: AlertDelivery.Event = stored.priority == .high ? .high : .medium
                let hasRisen = conversation.lastWord?.priority ?? stored.priority < stored.priority
                let named = occasion == .graver || hasRisen ? rise : .start
                let event = outbox.takeEvent(preferring: named, of: stored, to: target)
                outbox.writes.add(stored, book.limits)
                queue(plan.alarm.alert, event, on: occasion, by: plan, to: target, book, &step)
                if occasion == .reminder, target.isRead { step.reminded.insert(target.id) }
                if stored.episode.end != nil { ends.append((target, plan.endDelay(in: conversation))) }
            case .end(let delay): ends.append((target, delay))
            case .nothing, .held: break
            }
        }
        return ends
    }

    private mutating func tellEnd(of alert: Alert, to target: AlertTarget, _ book: AlarmBook, _ step: inout Step) {
        let isPlain = alert.times == 1 || alert.priority == .low
        let named: AlertDelivery.Event = isPlain ? .end : alert.priority == .high ? .endOfHigh : .endOfMedium
        outbox.writes.add(alert, book.limits)
        let event = outbox.takeEvent(preferring: named, of: alert, to: target)
        queue(alert.ended(toldAt: step.time), event, on: nil, to: target, book, &step)
    }

    private mutating func queue(
        _ alert: Alert, _ event: AlertDelivery.Event, on occasion: DeliveryPlan.Occasion?, by plan: DeliveryPlan? = nil,
        to target: AlertTarget, _ book: AlarmBook, _ step: inout Step
    ) {
        // The list may show the alarms of one line as one, and then needs their messages in order.
        outbox.conversations.join([alert.id] + book.lines[AlertLine(alert.episode)].map(\.episode.id))
        let key = AlertDelivery.Key(alert: alert.id, event: event, target: target.id)
        var delivery = AlertDelivery(
            key: key, body: body(of: alert, event, on: occasion, by: plan, to: target, book),
            created: outbox.conversations.place(for: key, at: step.time), next: step.time)
        (delivery.priority, delivery.value) = (alert.priority, alert.episode.value.isFinite ? alert.episode.value : nil)
        (delivery.isOfLimit, delivery.devices) = (alert.what == .limit, alert.devices)
        if step.told.insert(AlertDelivery.Key(alert: alert.id, event: event, target: "")).inserted {
            step.effects.append(.note(.told(alert, event)))
        }
        outbox.push(delivery, &step)
    }

    private func body(
        of alert: Alert, _ event: AlertDelivery.Event, on occasion: DeliveryPlan.Occasion?,
        by plan: DeliveryPlan? = nil, to target: AlertTarget, _ book: AlarmBook
    ) -> [UInt8] {
        let (shown, members) = book.context.settings.shown(
            plan?.presentAlert ?? alert, to: target, names: book.context.names)
        let standing = plan?.isOfPresent == true ? plan?.alarm.present : nil
        let givesNewest = standing != nil || (occasion == .reminder && alert.episode.kind == .anomaly)
        return AlertBody.bytes(
            of: shown, event, on: occasion,
            ending: book.context.alarm(of: alert).ending,
            present: givesNewest ? newest[alert.episode.series] : nil, standing: standing,
            advice: standing == nil ? book.context.advice(on: alert) : nil, flock: book.context.settings.flock,
            node: book.context.settings.node, names: book.context.names, members: members,
            also: book.parts.metrics(ledBy: alert, isEnd: event.isEnd), publicURL: book.context.settings.publicURL,
            language: book.context.settings.language)
    }

    /// Sends the ends whose off-delay is over.
    mutating func releaseEnds(_ book: AlarmBook, _ step: inout Step) {
        guard
            closingAt <= step.time
                || closingAt < .distantFuture
                    && closingAt.microseconds(since: step.time) > Alert.offDelayMax + Alert.aheadMax
        else { return }
        let waiting = closing.sorted()
        (closing, closingAt) = ([], .distantFuture)
        for line in waiting {
            for entry in book.lines[line] where entry.isOver { follow(entry, among: book.lines[line], book, &step) }
        }
    }

    /// Posts the present state of the target's next alarms, if that is due.
    private mutating func repeatAlarms(to target: AlertTarget, _ book: AlarmBook, _ step: inout Step) {
        let lane = outbox.lanes[target.id] ?? Lane()
        guard lane.isRepetitionDue(at: step.moment) else { return }
        var alerts = book.lines.all.filter { $0.fate == .told }.map(\.presentAlert)
        alerts += book.incidents.all.values.map(\.alert)
        let due = alerts.sorted { $0.id < $1.id }.compactMap { alert -> (alert: Alert, isEnded: Bool)? in
            guard let last = outbox.conversations[alert.id][target.id]?.lastWord, last.state == .delivered,
                lane.repeatedThrough.map({ $0 < alert.id }) ?? true
            else { return nil }
            guard last.key.event.isEnd else { return (alert, false) }
            let sinceEnd = step.time.microseconds(since: last.created)
            guard alert.episode.end != nil, sinceEnd < book.limits.endsRepeatedFor else { return nil }
            return (alert.ended(toldAt: last.created), true)
        }
        let part = due.prefix(book.limits.repeatedMax)
        let bodies = part.map { body(of: $0.alert, $0.isEnded ? .end : .start, on: nil, to: target, book) }
        outbox.post(
            repetition: bodies, through: part.count < due.count ? part.last?.alert.id : nil, to: target.id, &step)
    }
}
