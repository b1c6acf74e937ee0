package import Telemetry

/// An episode relevant to operators, or a fleet incident: episodes that began on many devices together.
package struct Alert: Hashable, Sendable {
    /// Whether the alert is sent. Raw values are stored: never renumber.
    package enum Fate: UInt8, Sendable, CaseIterable {
        /// Sent to every target whose rules admit it.
        case told = 0
        /// Not sent, because a mute or a shelving has covered it so far.
        case muted = 1
        /// Excluded by the filter, at least for now: becomes `told` once the filter accepts it.
        case unwanted = 2
    }

    /// The last fault that came while the alarm was active.
    package struct News: Hashable, Comparable, Sendable {
        /// The time of its reading, which identifies it.
        package let start: Instant
        /// When the sender learned of it. A device's clock cannot be compared with the time of a person's act.
        package let heard: Instant

        package init(start: Instant, heard: Instant) { (self.start, self.heard) = (start, heard) }

        /// Of two records of one fault, the first is the greater.
        package static func < (lhs: Self, rhs: Self) -> Bool { (lhs.start, rhs.heard) < (rhs.start, lhs.heard) }

        package func came(after time: Instant, by now: Instant) -> Bool { time < heard && heard <= now }
    }

    /// The episode as reported. A fleet incident has the kind `fleet` and the device `*`.
    package var episode: AnomalyEpisode
    /// The kind of the underlying episodes.
    package let cause: AnomalyEpisode.Kind
    /// The start of the alert's latest episode.
    package var through: Instant
    /// The number of affected devices.
    package var devices: Int
    /// The devices of a fleet incident. `AlertStore.handledAlarms` may leave them out.
    package var members: [DeviceID: IncidentMember] = [:]
    package var fate: Fate
    /// The number of occurrences. A recurrence soon after the end belongs to the same alert.
    package var times: Int
    package var priority: AlarmPriority
    package var news: News?
    /// The start of the last fault that a mute or repair has held back although its limit was broken before that. It is
    /// sent afterwards.
    package var deferred: Instant?
    /// How often late readings have moved the end. Of two ends of one occurrence, that of the higher count holds.
    package var corrections = 0

    /// The placeholder device of a fleet incident. `kind` distinguishes it from a real device of that name.
    package static let fleetDevice = DeviceID(unchecked: "*")

    package init(
        _ episode: AnomalyEpisode, cause: AnomalyEpisode.Kind, through: Instant, devices: Int, fate: Fate,
        times: Int = 1, priority: AlarmPriority = .low
    ) {
        self.episode = episode
        self.cause = cause
        self.through = through
        self.devices = devices
        self.fate = fate
        self.times = times
        self.priority = priority
    }

    /// Creates an alert for a single episode.
    package init(_ episode: AnomalyEpisode, fate: Fate) {
        self.init(episode, cause: episode.kind, through: episode.start, devices: 1, fate: fate)
    }

    package var id: AlertID { episode.id }
    /// Whether this is a silence without a length, which a late reading has cancelled.
    package var isVoid: Bool { episode.end == through }
}

/// Alerts and their deliveries, stored in one transaction.
package struct AlertChange: Hashable, Sendable {
    package var alerts: [Alert] = []
    package var deliveries: [AlertDelivery] = []
    /// Previously stored deliveries. If one is missing, its device was deleted and it must not be reinserted.
    package var known: Set<AlertDelivery.Key> = []
    /// The faults that are part of an alarm once this change is stored. They go to `FaultStore.markTaken`.
    package var taken: [AnomalyEpisode] = []

    package init(
        alerts: [Alert] = [], deliveries: [AlertDelivery] = [], known: Set<AlertDelivery.Key> = []
    ) {
        self.alerts = alerts
        self.deliveries = deliveries
        self.known = known
    }
}

/// Holds back the alerts of the matching series while it is in force.
package struct Mute: Hashable, Sendable {
    /// The series to mute; all of them if both fields are nil. Each scope has at most one mute.
    package struct Scope: Hashable, Sendable {
        package var device: DeviceID?
        package var metric: Metric?

        package init(device: DeviceID? = nil, metric: Metric? = nil) {
            self.device = device
            self.metric = metric
        }

        package var selector: Selector {
            Selector(
                devices: device.map { [GlobPattern(literal: $0.text)] },
                metrics: metric.map { [GlobPattern(literal: $0.text)] })
        }

        /// The text of the `/audit` entry for a mute of this scope, or for its end.
        package func told(by name: String, _ what: String) -> String {
            "\(name): \(metric.map { "alarms of \($0)" } ?? "all alarms") \(what)"
        }
    }

    package let scope: Scope
    private let selector: Selector
    package let since: Instant
    /// The expiry time; nil if the mute lasts until it is removed.
    package let until: Instant?
    package let reason: String

    package static let reasonBytesMax = 1_024
    /// Maximum number of mutes in force at once.
    package static let countMax = 10_000

    package init(scope: Scope, since: Instant, until: Instant?, reason: String) {
        self.scope = scope
        selector = scope.selector
        self.since = since
        self.until = until
        self.reason = reason
    }

    package func covers(_ series: Series) -> Bool { selector.covers(series.metric, of: .init(series.device)) }

    /// Whether it holds back every alarm, and has no end.
    package var isTotal: Bool { scope == Scope() && until == nil }

    package func isInForce(at time: Instant) -> Bool { until.map { time < $0 } ?? true }

    /// The mute that holds an episode back for the longest time. A silent device is muted only if all its metrics are.
    package static func holding(_ episode: AnomalyEpisode, among mutes: [Mute], at time: Instant) -> Mute? {
        func longest(where covers: (Mute) -> Bool) -> Mute? {
            mutes.filter { $0.isInForce(at: time) && covers($0) }.max(by: endsEarlier)
        }
        func endsEarlier(_ one: Mute, _ other: Mute) -> Bool {
            one.until ?? .distantFuture < other.until ?? .distantFuture
        }
        guard !mutes.isEmpty else { return nil }
        if episode.kind == .system || (episode.kind == .fleet && episode.what == .silence) {
            return longest { $0.scope == Scope() }
        }
        let metrics = episode.metrics ?? [episode.series.metric]
        let each = metrics.compactMap { metric in
            longest { $0.covers(Series(device: episode.series.device, metric: metric)) }
        }
        return each.count == metrics.count ? each.min(by: endsEarlier) : nil
    }

    package func told(by name: String) -> String {
        let end = until.map { "for \(SpanText(microseconds: $0.microseconds(since: since)))" } ?? "until further notice"
        return scope.told(by: name, "are muted \(end)\(reason.isEmpty ? "" : ": \(reason)")")
    }

    /// Formats a duration for `length(_:)`, in the largest unit that divides it evenly.
    package static func text(_ microseconds: Int64) -> String {
        let seconds = microseconds / 1_000_000
        for (unit, name) in [(86_400, "d"), (3_600, "h"), (60, "m")] as [(Int64, String)]
        where seconds > 0 && seconds % unit == 0 { return "\(seconds / unit)\(name)" }
        return "\(seconds)s"
    }

    /// Parses a duration such as `90s`, `1h30m` or `7d` into microseconds. Its units must fall.
    /// - Returns: nil if the text is invalid or the duration exceeds ten years.
    package static func length(_ text: String) -> Int64? {
        var units: ArraySlice<(Character, Int64)> = [("s", 1), ("m", 60), ("h", 3_600), ("d", 86_400)]
        let secondsMax: Int64 = 3_650 * 86_400
        var (rest, seconds) = (text[...], Int64(0))
        while !rest.isEmpty {
            let digits = rest.prefix { ("0"..."9").contains($0) }
            rest = rest[digits.endIndex...]
            guard let count = Int64(digits), let letter = rest.popFirst(), count <= secondsMax,
                let index = units.firstIndex(where: { $0.0 == letter })
            else { return nil }
            (seconds, units) = (seconds + count * units[index].1, units[..<index])
        }
        return (1...secondsMax).contains(seconds) ? seconds * 1_000_000 : nil
    }
}
