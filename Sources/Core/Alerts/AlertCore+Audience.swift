package import Ports
import Telemetry

/// Decides which targets get an alert, and repeats alerts to the targets that would forget them.
///
/// A target with rules gets the end of exactly those alarms whose start it got. An alarm that its rules held back is
/// sent as soon as they admit it, if it is still active.
extension AlertCore {
    /// Stores the alert and, unless it is suppressed, queues a delivery to every target that should get it.
    mutating func tell(_ alert: Alert, _ event: AlertDelivery.Event, _ step: inout Step) {
        write(alert)
        guard alert.fate == .told else { return }
        step.effects.append(.note(.told(alert, event)))
        let targets = settings.targets.filter { target in
            guard !settings.rules(of: target).isEmpty else { return true }
            return hasHeard(target, of: alert) || (!event.isEnd && admits(alert, to: target, at: step.time))
        }
        queue(alert, event, to: targets, &step)
    }

    private mutating func queue(
        _ alert: Alert, _ event: AlertDelivery.Event, to targets: [AlertTarget], _ step: inout Step
    ) {
        guard !targets.isEmpty else { return }
        let body = body(of: alert, event)
        for target in targets {
            if settings.isTracked(target) { audience[alert.id, default: []].insert(target.id) }
            let key = AlertDelivery.Key(alert: alert.id, event: event, target: target.id)
            push(AlertDelivery(key: key, body: body, created: step.time, next: step.time), &step)
        }
    }

    private func body(of alert: Alert, _ event: AlertDelivery.Event) -> [UInt8] {
        AlertBody.bytes(
            of: alert, event, flock: settings.flock, node: settings.node, names: names,
            members: fleets[alert.id]?.devices ?? [], publicURL: settings.publicURL)
    }

    private func hasHeard(_ target: AlertTarget, of alert: Alert) -> Bool {
        audience[alert.id]?.contains(target.id) == true
    }

    /// An incident is admitted if one of its devices is.
    private func admits(_ alert: Alert, to target: AlertTarget, at time: Instant) -> Bool {
        let rules = settings.rules(of: target).filter { $0.isInForce(at: time, on: settings.clock) }
        let devices = alert.episode.kind == .fleet ? fleets[alert.id]?.devices ?? [] : [alert.episode.series.device]
        return rules.isEmpty
            || devices.contains { device in rules.allSatisfy { $0.admits(alert, of: device, names: names) } }
    }

    /// The alerts that were not suppressed, ordered by id. One that waits for its off-delay has no end yet.
    private func toldAlerts(at time: Instant) -> [(alert: Alert, isEnded: Bool)] {
        let singles = lines.values.joined().filter { $0.fate == .told }
            .map { (alert: $0.written(.told), isEnded: $0.isEndTold && $0.alert.isEndSure(at: time)) }
        let incidents = fleets.values.filter { $0.tellAt == nil && $0.alert.fate == .told }
            .map { (alert: $0.alert, isEnded: $0.isOver) }
        return (singles + incidents).sorted { $0.alert.id < $1.alert.id }
    }

    /// Sends the active alarms that a target has not heard of and now admits. Call it after a full poll.
    mutating func catchUp(_ step: inout Step) {
        let tracked = settings.targets.filter(settings.isTracked)
        guard !tracked.isEmpty else { return }
        let told = toldAlerts(at: step.time)
        let known = Set(told.map(\.alert.id))
        audience = audience.filter { known.contains($0.key) }
        for (alert, _) in told where alert.episode.end == nil && !isMuted(alert.episode.series, at: step.time) {
            let late = tracked.filter { !hasHeard($0, of: alert) && admits(alert, to: $0, at: step.time) }
            queue(alert, .start, to: late, &step)
        }
    }

    /// Posts the present state of the target's next alarms as one JSON array. A repetition is neither stored nor
    /// retried, because the next one replaces it. The lane must be idle, or a repetition could overtake an end.
    mutating func postRepetition(to target: AlertTarget, in lane: inout Lane, _ step: inout Step) {
        let waiting = Set(outbox.keys.lazy.filter { $0.target == target.id }.map(\.alert))
        let due = toldAlerts(at: step.time).filter { alert, isEnded in
            let sinceEnd = step.time.microseconds(since: alert.episode.end ?? step.time)
            return hasHeard(target, of: alert) && !waiting.contains(alert.id)
                && lane.repeatedThrough.map { $0 < alert.id } ?? true
                && (!isEnded || sinceEnd < alert.offDelay + limits.endsRepeatedFor)
        }
        let part = due.prefix(limits.repeatedMax)
        lane.repeatedThrough = part.count < due.count ? part.last?.alert.id : nil
        let pause = lane.repeatedThrough == nil ? limits.repeatEvery : limits.repeatPartsEvery
        lane.repeatAt = step.moment.advanced(byMicroseconds: pause)
        guard !part.isEmpty else { return }
        let bodies = part.map { body(of: $0.alert, $0.isEnded ? .end : .start) }
        let list = Array("[".utf8) + bodies.joined(separator: ",".utf8) + "]".utf8
        lane.isRepeating = true
        step.effects.append(
            .post(AlertDelivery(key: .repetition(to: target.id), body: list, created: step.time, next: step.time)))
    }
}

extension AlertDelivery.Key {
    /// No alert has this id, because the id of an alert always contains a slash.
    package static func repetition(to target: String) -> Self {
        Self(alert: "repetition", event: .start, target: target)
    }
}
