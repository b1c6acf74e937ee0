package import Telemetry

/// An episode relevant to operators, or a fleet incident: episodes that began on many devices together.
package struct Alert: Hashable, Sendable {
    /// Whether the alert is sent. Raw values are stored: never renumber.
    package enum Fate: UInt8, Sendable, CaseIterable {
        /// Sent to every target.
        case told = 0
        /// Stored but not sent, because a mute was in force when it began.
        case muted = 1
        /// Excluded by the filter, at least for now: becomes `told` once it has lasted long enough.
        case unwanted = 2
    }

    /// The episode as reported. A fleet incident has the kind `fleet` and the device `*`.
    package var episode: AnomalyEpisode
    /// The kind of the underlying episodes.
    package let cause: AnomalyEpisode.Kind
    /// The start of the alert's latest episode.
    package var through: Instant
    /// The number of affected devices.
    package var devices: Int
    package var fate: Fate
    /// The number of occurrences. A recurrence soon after the end belongs to the same alert.
    package var times: Int
    package var priority: AlarmPriority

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
}

/// One message to one target. Its id is the same across nodes and retries, so receivers can deduplicate.
package struct AlertDelivery: Hashable, Sendable {
    /// Raw values are in the store: never renumber.
    package enum Event: UInt8, Sendable, CaseIterable {
        case start = 0
        case end = 1
        /// The priority rose: the start is sent again under a different delivery id.
        case medium = 2
        case high = 3
        /// The end of a recurring alarm, which may have ended before at a lower priority.
        case endOfMedium = 4
        case endOfHigh = 5

        package var isEnd: Bool { self == .end || self == .endOfMedium || self == .endOfHigh }
        package var name: String { isEnd ? "end" : "start" }
    }

    /// Raw values are in the store: never renumber.
    package enum State: UInt8, Sendable, CaseIterable {
        case pending = 0
        case delivered = 1
        case givenUp = 2
    }

    package struct Key: Hashable, Comparable, Sendable {
        package let alert: AlertID
        package let event: Event
        /// `AlertTarget.id`.
        package let target: String

        package init(alert: AlertID, event: Event, target: String) {
            self.alert = alert
            self.event = event
            self.target = target
        }

        package static func < (lhs: Key, rhs: Key) -> Bool {
            (lhs.alert, lhs.event.rawValue, lhs.target) < (rhs.alert, rhs.event.rawValue, rhs.target)
        }

        /// The delivery id sent to the receiver.
        package var deliveryID: String {
            switch event {
            case .start, .end: "\(alert)/\(event.name)"
            case .medium, .endOfMedium: "\(alert)/medium/\(event.name)"
            case .high, .endOfHigh: "\(alert)/high/\(event.name)"
            }
        }
    }

    package let key: Key
    package let body: [UInt8]
    package let created: Instant
    package var state = State.pending
    package var attempts = 0
    /// The earliest time of the next attempt.
    package var next: Instant

    package init(
        key: Key, body: [UInt8], created: Instant, state: State = .pending, attempts: Int = 0, next: Instant
    ) {
        self.key = key
        self.body = body
        self.created = created
        self.state = state
        self.attempts = attempts
        self.next = next
    }
}

/// Alerts and their deliveries, stored in one transaction.
package struct AlertChange: Hashable, Sendable {
    package var alerts: [Alert] = []
    package var deliveries: [AlertDelivery] = []
    /// Previously stored deliveries. If one is missing, its device was deleted and it must not be reinserted.
    package var known: Set<AlertDelivery.Key> = []

    package init(
        alerts: [Alert] = [], deliveries: [AlertDelivery] = [], known: Set<AlertDelivery.Key> = []
    ) {
        self.alerts = alerts
        self.deliveries = deliveries
        self.known = known
    }
}

/// Suppresses notifications for alerts that begin on the matching series while it is in force.
package struct Mute: Hashable, Sendable {
    /// The series to mute; all of them if both fields are nil. Each scope has at most one mute.
    package struct Scope: Hashable, Sendable {
        package var device: DeviceID?
        package var metric: Metric?

        package init(device: DeviceID? = nil, metric: Metric? = nil) {
            self.device = device
            self.metric = metric
        }

        package func covers(_ series: Series) -> Bool {
            (device.map { $0 == series.device } ?? true) && (metric.map { $0 == series.metric } ?? true)
        }
    }

    package let scope: Scope
    package let since: Instant
    /// The expiry time; nil if the mute lasts until it is removed.
    package let until: Instant?
    package let reason: String

    package static let reasonBytesMax = 1_024
    /// Maximum number of mutes in force at once.
    package static let countMax = 10_000

    package init(scope: Scope, since: Instant, until: Instant?, reason: String) {
        self.scope = scope
        self.since = since
        self.until = until
        self.reason = reason
    }

    package func isInForce(at time: Instant) -> Bool { until.map { time < $0 } ?? true }

    /// Formats a duration for `length(_:)`, in the largest unit that divides it evenly.
    package static func text(_ microseconds: Int64) -> String {
        let seconds = microseconds / 1_000_000
        for (unit, name) in [(86_400, "d"), (3_600, "h"), (60, "m")] as [(Int64, String)]
        where seconds > 0 && seconds % unit == 0 { return "\(seconds / unit)\(name)" }
        return "\(seconds)s"
    }

    /// Parses a duration such as `90s`, `15m`, `1h` or `7d` into microseconds.
    /// - Returns: nil if the text is invalid or the duration exceeds ten years.
    package static func length(_ text: String) -> Int64? {
        let units: [Character: Int64] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]
        guard let last = text.last, let unit = units[last], let count = Int64(text.dropLast()), count > 0,
            text.dropLast().allSatisfy({ ("0"..."9").contains($0) }), count <= 3_650 * 86_400 / unit
        else { return nil }
        return count * unit * 1_000_000
    }
}

/// An alert receiver. Omits the URL, which may contain a secret.
package struct AlertTarget: Hashable, Sendable {
    /// A fingerprint of the URL, identical on every node.
    package let id: String
    /// For logs: scheme, host and port.
    package let label: String
    /// The name by which rules select the receiver.
    package let name: String
    /// The pause between two messages that the receiver's service asks for, in microseconds.
    package let spacing: Int64
    /// Whether the receiver drops an alert that is not repeated.
    package let forgets: Bool

    package init(id: String, label: String, name: String = "", spacing: Int64 = 0, forgets: Bool = false) {
        self.id = id
        self.label = label
        self.name = name
        self.spacing = spacing
        self.forgets = forgets
    }
}

/// The outcome of one webhook request.
package enum PostAnswer: Hashable, Sendable {
    /// - Parameter retryAfter: the value of the `Retry-After` header, in microseconds.
    case answered(status: Int, retryAfter: Int64?)
    case unanswered(reason: String)
    /// A final refusal in a protocol other than HTTP.
    case refused(reason: String)
}

/// Makes one delivery attempt and returns the outcome. Never throws or exceeds its own timeout.
package protocol AlertPoster: Sendable {
    var targets: [AlertTarget] { get }
    func post(_ delivery: AlertDelivery, at time: Instant) async -> PostAnswer
    /// Cancels requests in flight.
    func close() async
}
