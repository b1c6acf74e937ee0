import Ports
import Telemetry

/// A pending delivery.
struct Outgoing: Hashable, Sendable {
    var delivery: AlertDelivery
    /// The earliest time of the next attempt.
    var due: Moment
    /// Whether the delivery has been stored.
    var isRecorded: Bool
    var isInFlight = false
    /// Nil if another sender queued it.
    var queuedAt: Moment?

    var priority: AlarmPriority { delivery.priority ?? .low }
}

/// A message's place in its target's queue. The lesser goes first.
struct Turn: Hashable, Comparable, Sendable {
    let rank: Int
    let created: Instant
    let key: AlertDelivery.Key

    static func < (one: Turn, other: Turn) -> Bool {
        (one.rank, one.created, one.key) < (other.rank, other.created, other.key)
    }
}

/// The delivery state of one target.
struct Lane: Hashable, Sendable {
    var inFlight = 0
    /// The messages that were due when the outbox was last ranked, the next one last. Answers use the ranking up, and any
    /// other event or new message discards it.
    var turns: [Turn] = []
    /// Since when all requests have failed, and why the last one did.
    var failingSince: Moment?
    var trouble = ""
    var isWell: Bool { failingSince == nil }
    /// The end of the pause that the receiver requested, or that its spacing requires.
    var pausedUntil = Moment(microseconds: .min)
    /// The number of 429 answers since the last success.
    var throttled = 0
    /// Whether a repetition is in flight, when the next one is due, and the last alert of an unfinished round.
    var isRepeating = false
    var repeatAt = Moment(microseconds: .min)
    var repeatedThrough: AlertID?
}

/// Changes that are not stored yet.
struct Unwritten: Hashable, Sendable {
    var alerts: [AlertID: Alert] = [:]
    var deliveries: [AlertDelivery.Key: AlertDelivery] = [:]
    /// The `deliveries` whose earlier state is already stored.
    var known: Set<AlertDelivery.Key> = []
    var taken: [AlertID: AnomalyEpisode] = [:]

    var isEmpty: Bool { alerts.isEmpty && deliveries.isEmpty && taken.isEmpty }

    /// Whether a delivery is waiting to be stored before its first attempt.
    var isUrgent: Bool { deliveries.values.contains { $0.state == .pending && $0.attempts == 0 } }

    /// Removes a batch to store. An alert and its deliveries stay together; otherwise a crash could leave an alert that
    /// is never sent.
    mutating func take(atMost max: Int) -> AlertChange {
        var change = AlertChange()
        let ids = Set(alerts.keys).union(deliveries.keys.lazy.map(\.alert)).sorted()
        let keys = Dictionary(grouping: deliveries.keys, by: \.alert)
        for id in ids where change.alerts.count + change.deliveries.count < max {
            if let alert = alerts.removeValue(forKey: id) { change.alerts.append(alert) }
            for key in (keys[id] ?? []).sorted() {
                if let delivery = deliveries.removeValue(forKey: key) { change.deliveries.append(delivery) }
                if known.remove(key) != nil { change.known.insert(key) }
            }
        }
        // A fault counts as taken only once its alarm is stored.
        if alerts.isEmpty { change.taken = exchange(&taken, with: [:]).values.sorted { $0.id < $1.id } }
        return change
    }

    /// Requeues a failed write without overwriting newer changes. The next poll brings its faults again.
    mutating func putBack(_ change: AlertChange) {
        for alert in change.alerts { alerts[alert.id] = alerts[alert.id].map(alert.joined) ?? alert }
        for delivery in change.deliveries where deliveries[delivery.key] == nil {
            deliveries[delivery.key] = delivery
        }
        known.formUnion(change.known)
    }
}

struct WriteInFlight: Hashable, Sendable {
    let number: UInt64
    let change: AlertChange
}
