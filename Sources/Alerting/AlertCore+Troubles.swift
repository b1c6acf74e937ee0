import Core
import Ports
package import Telemetry

/// A system alarm that the sender tracks.
struct SystemAlarm: Hashable, Sendable {
    var alert: Alert
    /// When its row last changed.
    var touched: Moment
    /// Since when no node has reported its trouble.
    var missingSince: Moment?

    var key: Metric { alert.episode.series.metric }
    var isOver: Bool { alert.episode.end != nil }
    var observer: String { ReasonText.trouble(in: alert.episode.reason).node }
}

/// Keeps the system alarms in line with the troubles that the nodes report (docs/develop/decisions/0044).
extension AlertCore {
    private typealias Observation = (trouble: Trouble, node: String)

    /// Whether all alarms are muted for good, or there are receivers and all of them have failed for some time.
    package func reachesNobody(now: Moment) -> Bool {
        pauses.muteAllForGood || hasTargets && settings.targets.allSatisfy { hasFailed($0, now: now) }
    }

    mutating func take(_ health: FlockHealth, _ step: inout Step) {
        guard isSender, hasPolled else { return }
        let all =
            health.reports.flatMap { report in report.troubles.map { ($0, report.node) } }
            + failingReceivers(step).map { ($0, settings.node) }
        let observed: [Metric: [Observation]] = Dictionary(grouping: all, by: \.0.key)
        for id in troubles.keys.sorted() { endIfOver(id, observed, health, step) }
        for (key, same) in observed.sorted(by: { $0.key < $1.key }) {
            let confirmed = same.filter(\.trouble.isConfirmed)
            guard let gravest = confirmed.map(\.trouble.priority).max(),
                let (trouble, node) = confirmed.first(where: { $0.trouble.priority == gravest })
            else { continue }
            let new = Alert(trouble, noticedBy: node, at: step.time)
            let open = troubles.filter { $0.value.key == key && !$0.value.isOver }.keys.sorted()
            if open.isEmpty { begin(system: new, &step) }
            for id in open { update(id, with: new, step) }
        }
        for id in troubles.keys.sorted() { follow(system: id, &step) }
        let old = step.moment.advanced(byMicroseconds: -2 * limits.lookBack - limits.sameWithin)
        troubles = troubles.filter { !$0.value.isOver || $0.value.touched >= old }
        // A trouble may be confirmed later than the silences that it causes are noticed.
        causes = troubles.values.map(\.alert) + all.map { Alert($0, noticedBy: $1, at: step.time) }
    }

    mutating func restore(system alert: Alert, _ step: Step) {
        var alarm = troubles[alert.id] ?? SystemAlarm(alert: alert, touched: step.moment)
        alarm.alert = alert.joined(with: alarm.alert)
        troubles[alert.id] = alarm
        causes = causes.filter { $0.id != alert.id } + [alarm.alert]
    }

    private mutating func begin(system new: Alert, _ step: inout Step) {
        var alert = new
        let earlier = troubles.values.map(\.alert).filter { old in
            guard let end = old.episode.end, old.episode.series == new.episode.series else { return false }
            return old.id == new.id
                || old.priority == new.priority && (0..<limits.sameWithin).contains(step.time.microseconds(since: end))
        }
        if let old = earlier.max(by: { ($0.through, $0.id) < ($1.through, $1.id) }) {
            alert.through = max(new.through, old.through.advanced(byMicroseconds: 1))
            alert.times = old.times == .max ? .max : old.times + 1
            alert = old.joined(with: alert)
        }
        alert.fate = hasTargets ? .told : .unwanted
        keep(system: alert, step)
        follow(system: alert.id, isNews: true, &step)
    }

    private mutating func update(_ id: AlertID, with new: Alert, _ step: Step) {
        guard let known = troubles[id], new.priority >= known.alert.priority else { return }
        let isOtherObserver = ReasonText.trouble(in: new.episode.reason).node != known.observer
        let isStale =
            new.episode.reason != known.alert.episode.reason
            && step.moment.microseconds(since: known.touched) >= limits.troubleWordsEvery
        let isUntold = hasTargets && known.alert.fate != .told
        guard new.priority > known.alert.priority || isOtherObserver || isStale || isUntold else { return }
        var alert = known.alert
        alert.episode =
            new.priority > alert.priority
            ? alert.episode.with(peakOf: new.episode, end: nil) : alert.episode.with(reason: new.episode.reason)
        alert.priority = new.priority
        if hasTargets { alert.fate = .told }
        keep(system: alert, step)
    }

    /// An alarm's priority never falls, so it also ends when only a milder trouble is left. That then gets its own.
    private mutating func endIfOver(
        _ id: AlertID, _ observed: [Metric: [Observation]], _ health: FlockHealth, _ step: Step
    ) {
        guard let known = troubles[id], !known.isOver else { return }
        let same = observed[known.key] ?? []
        guard !same.contains(where: { $0.trouble.priority >= known.alert.priority }),
            isShownOver(known, health) || handled[id]?.acknowledgement != nil
        else {
            troubles[id]?.missingSince = nil
            return
        }
        let since = known.missingSince ?? step.moment
        troubles[id]?.missingSince = since
        guard step.moment.microseconds(since: since) >= limits.troubleEndsAfter else { return }
        var alert = known.alert
        let end = step.time.advanced(byMicroseconds: -limits.troubleEndsAfter)
        alert.episode = alert.episode.with(end: max(end, alert.episode.start))
        keep(system: alert, step)
    }

    /// A trouble may also be unreported because nobody who knows of it can speak.
    private func isShownOver(_ alarm: SystemAlarm, _ health: FlockHealth) -> Bool {
        let observer = alarm.observer
        guard !alarm.alert.isLoss, !health.missing.contains(observer),
            health.reports.first(where: { $0.node == observer })?.hasLookedAround != false
        else { return false }
        guard alarm.alert.part == .member, let member = alarm.alert.subject, !member.hasSuffix(" peers") else {
            return true
        }
        return health.left.contains(member) || health.reports.contains { $0.node == member }
    }

    private mutating func keep(system alert: Alert, _ step: Step) {
        troubles[alert.id] = SystemAlarm(alert: alert, touched: step.moment)
        write(alert)
    }

    // MARK: Receivers

    private func hasFailed(_ target: AlertTarget, now: Moment) -> Bool {
        outbox.lanes[target.id]?.failingSince.map { now.microseconds(since: $0) >= limits.receiverPatience } ?? false
    }

    private func failingReceivers(_ step: Step) -> [Trouble] {
        let waiting = outbox.troubledTargets
        return settings.targets.compactMap { target in
            let lane = outbox.lanes[target.id] ?? Lane()
            guard lane.failingSince != nil || waiting.contains(target.id) else { return nil }
            var trouble = Trouble(
                .receiver, of: target.name, .high,
                "The receiver \(target.name) takes no messages, so it hears of no alarm. Check its address with "
                    + "'starling receivers test'. The cause: \(lane.trouble)")
            trouble.isConfirmed = hasFailed(target, now: step.moment)
            trouble.since = lane.failingSince.map {
                step.time.advanced(byMicroseconds: $0.microseconds(since: step.moment))
            }
            return trouble
        }
    }
}
