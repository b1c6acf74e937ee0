import Alerting
import Core
import Detection
import Ports
import Telemetry

/// An owner, the live feed and a sender, with one series.
struct SiteBench {
    var owner = FaultBench(for: 0)
    var sender = AlertBench.sender { $0.rules = [AlertRule("repeat 30m")].compactMap(\.self) }
    /// Whether the turns reach the sender only through the store.
    var dropsTurns = false
    /// Stands in for the owner's.
    var verdict: Verdict?
    var alarm: Alarm?
    var feed = LiveEpisodes()

    init(_ limits: AlarmLimit..., clockError: Int64 = 0) {
        owner.offset = sender.time.microseconds / 1_000_000 + clockError
        owner.models.limits = LimitIndex(limits)
    }

    /// - Returns: The messages of the seconds that follow the reading.
    @discardableResult mutating func hear(_ value: Double, for seconds: Int64 = 5) -> [BodyText] {
        let row = LatestMetric(
            metric: Metric(unchecked: "t"), value: value, verdict: verdict ?? owner.hear(value) ?? .unscored,
            time: owner.time(), isSilent: false)
        return pass([LiveReading(device: SlotBench.device, metric: row)], for: seconds)
    }

    mutating func pass(_ rows: [LiveReading] = [], for seconds: Int64) -> [BodyText] {
        owner.wait(1)
        owner.now += seconds - 1
        let turns = exchange(&owner.faults, with: []).filter(\.isTurn)
        if !dropsTurns { sender.give(.turned(turns)) }
        sender.core.note(rows, now: sender.now)
        sender.give(.heard(feed.take(turns: dropsTurns ? [] : turns) + feed.take(rows, at: sender.time)))
        sender.give(.heard(sender.core.ends(shownBy: rows, now: sender.now)))
        return [1, 2, seconds - 4, 1].flatMap { pause in
            sender.wait(Double(pause))
            let handled = [alarm].compactMap(\.self)
            sender.answerLook { ($0.faults, $0.handled) = (turns, handled) }
            store()
            return sender.answerPosts().map { BodyText($0.body) }
        }
    }

    mutating func store() {
        for alert in sender.records.flatMap(\.change.alerts) {
            alarm = Alarm(alarm?.alert.joined(with: alert) ?? alert, acknowledgement: alarm?.acknowledgement)
        }
        sender.recordAll()
    }

    mutating func see() {
        guard case .done(let seen)? = alarm?.after(AlarmAct(.acknowledge, by: "Anna", at: sender.time)) else {
            return
        }
        alarm = seen
        sender.wait(1)
        owner.now += 1
        sender.answerLook { $0.handled = [seen] }
    }

    var state: Alarm.State? { alarm?.state(at: sender.time) }
}
