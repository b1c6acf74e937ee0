import Ports
import Telemetry

/// Tells which receivers an alarm is meant for, by its devices, its priority and the hour.
final class Admission {
    private let alert: Alert
    /// The alarm's devices, of which one stands for all that the rules cannot tell apart; nil if they are unknown.
    private let devices: [DeviceID?]
    private let conversations: [String: Conversation]
    private let settings: AlertSettings
    private let names: NameCatalogue
    private let time: Instant
    /// The name of the one receiver whose failure the alarm is about.
    private let failed: String?

    init(
        _ alarm: Alarm, conversations: [String: Conversation], settings: AlertSettings, names: NameCatalogue,
        at time: Instant
    ) {
        (alert, devices) = (alarm.alert, settings.distinctDevices(of: alarm, names: names))
        (self.conversations, self.settings, self.names, self.time) = (conversations, settings, names, time)
        let subject: String? = alarm.alert.part == .receiver ? alarm.alert.subject : nil
        failed = subject.flatMap { name in settings.targets.count { $0.name == name } == 1 ? name : nil }
    }

    func isAbout(_ target: AlertTarget) -> Bool { target.name == failed }

    /// An incident is admitted if one of its devices is.
    func refusal(of target: AlertTarget, among rules: [AlertRule], at time: Instant?) -> AlertRule? {
        var found: AlertRule?
        for device in devices {
            found = rules.first { !$0.admits(alert, of: device, names: names) }
            if found == nil { break }
        }
        return found ?? confinement(of: target, at: time)
    }

    func rulesInForce(for target: AlertTarget, at time: Instant? = nil) -> [AlertRule] {
        let rules = settings.ruleIndex[target]
        guard rules.hasHours else { return rules.all }
        let minute = WeekHours.minute(of: time ?? self.time, on: settings.clock)
        return rules.all.filter { $0.hours.contains(minute) }
    }

    /// The rule that makes this a receiver of some devices, if the alarm is Starling's own and one of the whole plant hears it.
    /// Only a high alarm cannot wait for that one's hours.
    private func confinement(of target: AlertTarget, at time: Instant?) -> AlertRule? {
        guard alert.cause == .system, target.name != settings.fallback,
            let rule = rulesInForce(for: target, at: time).first(where: \.confines)
        else { return nil }
        let isTaken = settings.targets.contains { other in
            guard !isAbout(other), !isFailing(other) else { return false }
            let rules = rulesInForce(for: other, at: time)
            return !rules.contains { $0.isWait || ($0.confines && other.name != settings.fallback) }
                && rules.allSatisfy {
                    $0.admits(alert, of: nil, names: names) || (alert.priority < .high && $0.hours != .always)
                }
        }
        return isTaken ? rule : nil
    }

    private func isFailing(_ target: AlertTarget) -> Bool {
        guard let message = conversations[target.id]?.firstPending else { return false }
        return time.microseconds(since: message.created) >= settings.limits.receiverPatience
    }

    /// Whether the alarm is high, and no receiver's rules admit it, or one device of its incident.
    func needsFallback(at time: Instant?) -> Bool {
        guard alert.priority == .high else { return false }
        let all = settings.targets.filter { !isAbout($0) }.map { rulesInForce(for: $0, at: time) }
        return devices.contains { device in
            !all.contains { $0.allSatisfy { $0.admits(alert, of: device, names: names) } }
        }
    }
}
