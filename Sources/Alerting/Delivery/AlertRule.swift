package import Ports
import Telemetry

/// Says which alarms a receiver gets and when: `[RECEIVER:] [HOURS:] CONDITION` (docs/reference/delivery.md).
///
/// A receiver gets an alarm if all of its rules that are in force admit it.
package struct AlertRule: Hashable, Sendable, CustomStringConvertible {
    enum Condition: Hashable, Sendable {
        case priorities(Set<AlarmPriority>)
        case only(Selector)
        /// Admits an alarm once it has been unacknowledged for this many microseconds.
        case unseen(Int64)
        /// Repeats unacknowledged alarms at this interval, or never.
        case repeats(Int64?)
        /// Sends a bulletin at these minutes after midnight.
        case sends(Bulletin.Kind, at: [Int])
        /// Keeps slight alarms for the digest, if one will tell of them (docs/develop/decisions/0082).
        case lowInDigest
    }

    /// The name of the receiver; nil for all receivers.
    package let receiver: String?
    let hours: WeekHours
    let condition: Condition
    package let description: String
    private(set) var isOfRota = false

    /// - Parameter receivers: The receivers' names. One such as `sun` is then not read as a day.
    /// - Returns: nil if the text is not a rule.
    package init?(_ text: String, receivers: Set<String> = []) {
        var words = text.split(whereSeparator: \.isWhitespace)[...]
        description = words.joined(separator: " ")
        var (receiver, hours): (String?, WeekHours?)
        var namesDays = false
        while Self.condition(words) == nil, let end = words.prefix(2).firstIndex(where: { $0.hasSuffix(":") }) {
            let prefix = words[..<end] + [words[end].dropLast()]
            words = words[(end + 1)...]
            let name = prefix.joined(separator: " ")
            if receiver != nil || !receivers.contains(name), let span = WeekHours(Array(prefix)) {
                guard hours == nil else { return nil }
                (hours, namesDays) = (span, name.first?.isLetter == true)
            } else {
                guard receiver == nil, prefix.count == 1, !name.isEmpty, !name.contains(":") else { return nil }
                receiver = name
            }
        }
        guard var condition = Self.condition(words), condition != .lowInDigest || hours == nil else { return nil }
        if namesDays, case .sends(.report, let minutes) = condition { condition = .sends(.days, at: minutes) }
        (self.receiver, self.hours, self.condition) = (receiver, hours ?? .always, condition)
    }

    /// How a rota holds an alarm back from a receiver.
    /// - Parameter wait: Nil while the receiver is off duty.
    init(of rota: Rota, wait: Int64?) {
        (receiver, hours, condition) = (nil, .always, wait.map(Condition.unseen) ?? .priorities([]))
        description = (wait == nil ? "off duty in " : "next on duty in ") + rota.place
        isOfRota = true
    }

    /// How it shows that the rule holds an alarm back from a receiver.
    func status(for receiver: String, until time: Instant?, isOver: Bool = false) -> DeliveryStatus {
        var status = DeliveryStatus(
            receiver, .held, at: time, "by the rule \"\(self)\"" + (isOver ? " until it was over" : ""))
        status.isOfRota = isOfRota
        return status
    }

    private static func condition(_ words: ArraySlice<Substring>) -> Condition? {
        if words == ["nothing"] { return .priorities([]) }
        if ReceiverEntry.isDigestRule(words.joined(separator: " ")) { return .lowInDigest }
        if words == ["repeat", "never"] { return .repeats(nil) }
        if let kind = words.first.flatMap({ Bulletin.Kind(rawValue: String($0)) }) {
            if words.dropFirst() == ["never"] { return .sends(kind, at: []) }
            let times = words.dropFirst(2).joined().split(separator: "|", omittingEmptySubsequences: false)
            let minutes = times.compactMap(WeekHours.minutes)
            return words.dropFirst().first == "at" && minutes.count == times.count ? .sends(kind, at: minutes) : nil
        }
        if let length = words.last.flatMap({ Mute.length(String($0)) }) {
            if words.dropLast() == ["repeat"] { return .repeats(length) }
            if words.dropLast() == ["unseen", "for"] { return .unseen(length) }
        }
        guard words.first == "only", let subject = words.dropFirst().first else { return nil }
        let hasSubject = ["place", "type", "device"].contains(subject)
        let choices = words.dropFirst(hasSubject ? 2 : 1).joined(separator: " ")
            .split(separator: "|", omittingEmptySubsequences: false)
            .map { $0.split(separator: " ").joined(separator: " ") }
        guard !choices.contains("") else { return nil }
        switch subject {
        case "place": return .only(Selector(places: choices.map(Place.init)))
        case "type": return .only(Selector(metrics: choices.map { GlobPattern($0) }, reach: .states))
        case "device": return .only(Selector(devices: choices.map { GlobPattern($0) }))
        default:
            let priorities = choices.compactMap { name in AlarmPriority.allCases.first { $0.name == name } }
            return priorities.count == choices.count ? .priorities(Set(priorities)) : nil
        }
    }

    /// Where the names or a silent device's types are unknown, an extra message is better than a missed one.
    /// - Parameter device: The alert's device, or one member of an incident; nil if those are unknown, and for a system
    ///   alarm, which concerns all devices.
    func admits(_ alert: Alert, of device: DeviceID?, names: NameCatalogue) -> Bool {
        switch condition {
        case .priorities(let priorities): return priorities.contains(alert.priority)
        case .only(let selector):
            if let device, selector.places == nil || names.isKnown,
                !selector.covers(selector.devices == nil ? names.subject(device) : names.subject(ofAlarm: device))
            {
                return false
            }
            guard selector.metrics != nil, alert.episode.kind.isOfDevice || alert.cause == .anomaly else { return true }
            return names.metrics(of: alert.episode)?.contains(where: selector.covers) ?? true
        case .unseen, .repeats, .sends, .lowInDigest: return true
        }
    }

    /// What to tell an administrator if the rule names a place in which no device is.
    package func doubt(names: NameCatalogue) -> String? {
        guard let places = selector?.places, names.isKnown,
            places.contains(where: { place in !names.places.contains { place.contains($0.value) } })
        else { return nil }
        return "'\(description)' names a place that no device has: check its spelling"
    }

    var selector: Selector? { if case .only(let selector) = condition { selector } else { nil } }

    var deviceSelector: Selector? { selector?.metrics == nil ? selector : nil }

    /// Whether the rule gives one receiver only some places or devices.
    var confines: Bool { receiver != nil && deviceSelector != nil }

    /// Of two rules that set the same time, the one that names a receiver counts, and then the one with hours.
    var rank: Int { (receiver == nil ? 0 : 2) + (hours == .always ? 0 : 1) }

    /// By how many microseconds the rule delays the first message, if that is all it does.
    var wait: Int64? { if case .unseen(let wait) = condition { wait } else { nil } }
    var isWait: Bool { wait != nil }

    // MARK: Contradictions

    /// The first two rules that cannot both be meant.
    package static func contradiction(in rules: [AlertRule]) -> (AlertRule, AlertRule)? {
        for (index, rule) in rules.enumerated() {
            if let other = rules[(index + 1)...].first(where: rule.contradicts) { return (rule, other) }
        }
        return nil
    }

    /// A rule for all receivers at night may leave nothing to one that takes only low alarms. That is no mistake.
    private func contradicts(_ other: AlertRule) -> Bool {
        let isForBoth = receiver == nil || other.receiver == nil
        guard receiver == other.receiver ? hours.overlaps(other.hours) : isForBoth && hours == other.hours else {
            return false
        }
        switch (condition, other.condition) {
        case (.repeats, .repeats), (.unseen, .unseen): return rank == other.rank && condition != other.condition
        case (.sends, _), (_, .sends), (.lowInDigest, _), (_, .lowInDigest): return false
        case (.priorities([]), _), (_, .priorities([])):
            return receiver == other.receiver && hours == other.hours && condition != other.condition
        case (.priorities(let own), .priorities(let others)): return own.isDisjoint(with: others)
        case (.only(let own), .only(let others)): return !own.overlaps(others)
        default: return false
        }
    }
}
