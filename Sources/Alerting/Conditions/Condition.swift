package import Ports
package import Telemetry

/// Something that is wrong, by the word of whoever watches for it (docs/develop/decisions/0067).
package struct Condition: Hashable, Sendable {
    /// The alarm that it raises if its series has none of its strand.
    package var alert: Alert
    /// How often an alarm takes its newest words, in microseconds. With nil, the alarm keeps those of its worst reading.
    package var wordsEvery: Int64?

    package init(_ alert: Alert, wordsEvery: Int64? = nil) { (self.alert, self.wordsEvery) = (alert, wordsEvery) }
}

/// Evidence that an alarm's condition is gone.
package struct Absence: Hashable, Sendable {
    let why: Ending
    /// For how many microseconds it must stay gone.
    let patience: Int64

    package init(_ why: Ending, after patience: Int64 = 0) { (self.why, self.patience) = (why, patience) }
}

/// One look at all conditions of a kind. A new kind of alarm is one such type.
package protocol ConditionSource: Sendable {
    var strand: AnomalyEpisode.Strand { get }

    /// What holds now, and what has ended at a known time.
    func conditions(in scene: AlarmScene) -> [Condition]

    /// - Returns: nil while the condition of this active alarm holds, or nobody can tell.
    func absence(of alarm: Alarm, in scene: AlarmScene) -> Absence?
}

/// What the alerting node knows when it asks a source.
package struct AlarmScene {
    /// The source's active alarms.
    package let active: [Series: Alert]
    package let settings: AlertSettings
    package let names: NameCatalogue
    package let valueLimits: LimitIndex
    package let time: Instant
    let pauses: Pauses

    /// Whether a mute or the node's filter keeps such an alarm from all receivers.
    func isUnsent(_ episode: AnomalyEpisode) -> Bool {
        pauses.mute(of: episode, at: time) != nil || !settings.filter.accepts(episode, names: names)
    }
}
