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
    /// The places of the alarm's devices; nil if they are unknown.
    private let places: [Place]?
    /// All receivers that the rules may give the alarm.
    private(set) lazy var targets = settings.targetIndex.targets(for: places)

    init(
        _ alarm: Alarm, conversations: [String: Conversation], settings: AlertSettings, names: NameCatalogue,
        at time: Instant
    ) {
        (alert, devices) = (alarm.alert, settings.distinctDevices(of: alarm, names: names))
        (self.conversations, self.settings, self.names, self.time) = (conversations, settings, names, time)
        let subject: String? = alarm.alert.part == .receiver ? alarm.alert.subject : nil
        failed = subject.flatMap { name in settings.targets.count { $0.name == name } == 1 ? name : nil }
        places = names.isKnown && !devices.contains(nil) ? devices.compactMap { $0.flatMap { names.places[$0] } } : nil
    }

    /// Those of `targets`, and all that have heard of the alarm.
    var concerned: [AlertTarget] { settings.targetIndex.targets(for: places, beside: conversations.keys) }

    /// Those whose deliveries an alarm shows.
    var listed: [AlertTarget] {
        settings.targets.count > Self.listedMax ? concerned.filter { !settings.removed.contains($0) } : settings.targets
    }

    /// With more receivers than this, an alarm does not list those of other places.
    private static let listedMax = 32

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
        let isTaken = settings.targetIndex.ofAllPlaces.contains { other in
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

    /// How the rotas hold the alarm back from a receiver whose rules admit it. They pass over those who would not get it at once,
    /// and hold nobody back if none is left.
    func duty(of target: AlertTarget, at time: Instant? = nil) -> AlertRule? {
        guard !settings.audience.duties.isEmpty else { return nil }
        var (time, found) = (time ?? self.time, [(rota: Rota, wait: Int64?)]())
        for device in devices where takes(target, device, at: time) {
            let duties = settings.audience.duties.of(target.name, in: device.flatMap { names.places[$0] })
                .filter { $0.binds(target.name, at: time) }
            guard !duties.isEmpty else { return nil }
            for duty in duties {
                let line = duty.line(at: time, on: settings.clock).filter { phones in
                    targets.contains {
                        phones.contains($0.name) && takes($0, device, at: time)
                            && ($0 == target || isPrompt($0, at: time))
                    }
                }
                let rank = line.firstIndex { $0.contains(target.name) }
                guard !line.isEmpty, rank != 0 else { return nil }
                found.append((duty.rota, rank.map { Int64($0) * duty.rota.wait }))
            }
        }
        return found.min { $0.wait ?? .max < $1.wait ?? .max }.map { AlertRule(of: $0.rota, wait: $0.wait) }
    }

    /// Set if a rota gives the alarm only to others. The receiver then hears no more of it than its end.
    func offDuty(_ target: AlertTarget) -> AlertRule? { duty(of: target).flatMap { $0.isWait ? nil : $0 } }

    private func isPrompt(_ target: AlertTarget, at time: Instant) -> Bool {
        !isFailing(target) && !rulesInForce(for: target, at: time).contains(where: \.isWait)
    }

    private func takes(_ target: AlertTarget, _ device: DeviceID?, at time: Instant) -> Bool {
        rulesInForce(for: target, at: time).allSatisfy { $0.admits(alert, of: device, names: names) }
    }

    /// The receiver's next digest that can tell of the alarm, if a rule keeps the alarm for it. That is so only if such digests
    /// come often enough to miss nothing.
    func nextDigest(of target: AlertTarget) -> (rule: AlertRule, time: Instant)? {
        let rules = settings.ruleIndex[target]
        guard let rule = rules.lowInDigest, alert.isSlight, !target.isCall else { return nil }
        let refusing = rules.all.filter { !$0.admits(alert, of: alert.episode.series.device, names: names) }
        let minutes = rules.digestMinutes.filter { minute in !refusing.contains { $0.hours.contains(minute) } }
        guard let first = minutes.first else { return nil }
        let (turns, now) = (
            minutes + [first + WeekHours.minutesPerWeek], WeekHours.minute(of: time, on: settings.clock)
        )
        guard zip(turns, turns.dropFirst()).allSatisfy({ $1 - $0 <= CollectedDigest.minutesApartMax }),
            let next = turns.first(where: { $0 > now })
        else { return nil }
        let whole = time.advanced(byMicroseconds: -(time.microseconds % 60_000_000))
        return (rule, settings.clock.time(minutes: next - now, after: whole))
    }

    /// The times within a week at which a receiver's rules or duties change, and the waits that they ask for.
    func turns(of target: AlertTarget) -> (times: [Instant], waits: [Int64]) {
        let minute = WeekHours.minute(of: time, on: settings.clock)
        let whole = time.advanced(byMicroseconds: -(time.microseconds % 60_000_000))
        let rules = settings.ruleIndex[target].all + [duty(of: target)].compactMap(\.self)
        let ends = rules.filter { $0.hours != .always }.flatMap(\.hours.ends).map { end in
            settings.clock.time(
                minutes: (end - minute + WeekHours.minutesPerWeek) % WeekHours.minutesPerWeek, after: whole)
        }
        let duties = (places ?? []).flatMap { settings.audience.duties.of(target.name, in: $0) }
        return (
            ends + duties.flatMap { $0.rota.handOvers(after: time, $0.calendars, on: settings.clock) },
            rules.compactMap(\.wait)
        )
    }

    /// Whether the alarm is high, and no receiver's rules admit it, or one device of its incident.
    func needsFallback(at time: Instant?) -> Bool {
        guard alert.priority == .high else { return false }
        return devices.contains { device in
            !targets.contains { !isAbout($0) && takes($0, device, at: time ?? self.time) }
        }
    }
}
