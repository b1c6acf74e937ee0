import Ports
import Telemetry

/// Narrows the alarms that a receiver gets: `[RECEIVER:] [HOURS:] only WHAT`, or `… nothing`.
///
/// A receiver gets an alarm if all of its rules that are in force admit it.
package struct AlertRule: Hashable, Sendable, CustomStringConvertible {
    private enum Condition: Hashable, Sendable {
        case priorities(Set<AlarmPriority>)
        case places([Place])
        case types([GlobPattern])
        case devices([GlobPattern])
    }

    /// A daily span of local time, in minutes since midnight. It wraps around midnight if `from` is after `to`.
    private struct Hours: Hashable, Sendable {
        let from: Int64
        let to: Int64
    }

    /// The name of the receiver; nil for all receivers.
    package let receiver: String?
    private let hours: Hours?
    private let condition: Condition
    package let description: String

    private static let minutesPerDay: Int64 = 1_440
    private static let namedHours = [
        "night": Hours(from: 22 * 60, to: 6 * 60), "day": Hours(from: 6 * 60, to: 22 * 60),
    ]

    /// - Returns: nil if the text is not a rule.
    package init?(_ text: String) {
        var words = text.split(whereSeparator: \.isWhitespace)[...]
        description = words.joined(separator: " ")
        var (receiver, hours): (String?, Hours?)
        while let word = words.first, word.hasSuffix(":") {
            let name = String(words.removeFirst().dropLast())
            if let span = Self.namedHours[name] ?? Self.hours(name) {
                guard hours == nil else { return nil }
                hours = span
            } else {
                guard receiver == nil, !name.isEmpty, !name.contains(":") else { return nil }
                receiver = name
            }
        }
        guard let condition = Self.condition(words) else { return nil }
        (self.receiver, self.hours, self.condition) = (receiver, hours, condition)
    }

    private static func condition(_ words: ArraySlice<Substring>) -> Condition? {
        if words == ["nothing"] { return .priorities([]) }
        guard words.first == "only", let subject = words.dropFirst().first else { return nil }
        let hasSubject = ["place", "type", "device"].contains(subject)
        let choices = words.dropFirst(hasSubject ? 2 : 1).joined(separator: " ")
            .split(separator: "|", omittingEmptySubsequences: false)
            .map { $0.split(separator: " ").joined(separator: " ") }
        guard !choices.contains("") else { return nil }
        switch subject {
        case "place": return .places(choices.map(Place.init))
        case "type": return .types(choices.map { GlobPattern($0) })
        case "device": return .devices(choices.map { GlobPattern($0) })
        default:
            let priorities = choices.compactMap { name in AlarmPriority.allCases.first { $0.name == name } }
            return priorities.count == choices.count ? .priorities(Set(priorities)) : nil
        }
    }

    /// Parses `22:00-06:30` or `22-6`.
    private static func hours(_ text: String) -> Hours? {
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map(minutes)
        guard ends.count == 2, let from = ends[0], let to = ends[1], from != to else { return nil }
        return Hours(from: from, to: to)
    }

    private static func minutes(_ text: Substring) -> Int64? {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false).map { UInt8($0).map(Int64.init) }
        guard parts.count <= 2, let hour = parts[0], let minute = parts.count == 2 ? parts[1] : 0, minute < 60,
            hour * 60 + minute <= minutesPerDay
        else { return nil }
        return hour * 60 + minute
    }

    func isInForce(at time: Instant, on clock: LocalClock) -> Bool {
        guard let hours else { return true }
        let minutes = time.advanced(byMicroseconds: clock.offset(at: time)).microseconds / 60_000_000
        let minute = (minutes % Self.minutesPerDay + Self.minutesPerDay) % Self.minutesPerDay
        return hours.from < hours.to
            ? hours.from <= minute && minute < hours.to : hours.from <= minute || minute < hours.to
    }

    /// Where the names or a silent device's types are unknown, an extra message is better than a missed one.
    /// - Parameter device: The alert's device, or one member of an incident.
    func admits(_ alert: Alert, of device: DeviceID, names: NameCatalogue) -> Bool {
        switch condition {
        case .priorities(let priorities): return priorities.contains(alert.priority)
        case .places(let places): return names.stamp == nil || places.contains { $0.contains(names[device].place) }
        case .devices(let patterns): return patterns.contains { $0.matches(device.text) }
        case .types(let patterns):
            if alert.cause == .silence, alert.episode.types.isEmpty { return true }
            let all = [alert.episode.series.metric] + alert.episode.types
            return patterns.contains { pattern in all.contains { pattern.matches($0.text) } }
        }
    }
}
