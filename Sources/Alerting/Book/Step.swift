import Ports
import Telemetry

/// What the book has done, for the `Messenger` to store and to tell.
enum AlarmChange {
    case row(Alert)
    /// An alarm may be sent, or has changed since it was. `DeliveryPlan` explains the flags.
    case alarm(AlertEntry, line: [AlertEntry], isNews: Bool, hasRisen: Bool)
    /// The alarm has this fault, which no pause covers.
    case unpaused(AlertEntry, AnomalyEpisode, isNews: Bool)
    case begun(AlertEntry, line: [AlertEntry])
    case incident(Alert, isNews: Bool)
    case restored(Alert)
    /// An earlier sender may have told of this alarm's end, and of more, while it could not store its messages.
    case doubted(AlertID)
    /// An owner's record is part of an alarm.
    case taken(AnomalyEpisode)
    case evicted(Set<AlertID>)
}

/// The time and the results of one call of `AlertCore.handle`.
struct Step {
    let moment: Moment
    let time: Instant
    var changes: [AlarmChange] = []
    var effects: [AlertCore.Effect] = []
    /// The messages noted so far, without their targets.
    var told: Set<AlertDelivery.Key> = []
    /// See `DeliveryPlan.reminded`.
    var reminded: Set<String> = []

    mutating func store(_ alert: Alert) { changes.append(.row(alert)) }

    mutating func store(muted entry: AlertEntry) {
        let alert = entry.written(.muted)
        store(alert)
        effects.append(.note(.muted(alert)))
    }

    /// Does nothing if the entry has no row of its own.
    mutating func store(_ entry: AlertEntry) { if let fate = entry.fate.written { store(entry.written(fate)) } }
}
