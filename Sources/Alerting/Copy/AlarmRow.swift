package import Ports
import Telemetry

/// An alarm with what people did about it and what its receivers were told. Merging two versions loses none of these.
package struct AlarmRow: Hashable, Sendable {
    package let id: AlertID
    /// Nil for the messages of a bulletin.
    package var alarm: Alarm?
    /// Finished messages have no bodies.
    package private(set) var told: [AlertDelivery.Key: AlertDelivery] = [:]
    /// Counts the senders' writes. Of two equally bad versions, the later write has the words.
    var writes: UInt64 = 0

    package init(_ id: AlertID, _ alarm: Alarm? = nil, told: [AlertDelivery] = []) {
        (self.id, self.alarm) = (id, alarm)
        take(told)
    }

    /// When the last thing happened that the row tells of; nil while its alarm is active.
    var end: Instant? {
        guard alarm?.isOver != false else { return nil }
        let times = [alarm?.alert.episode.end, alarm?.shelvedUntil, alarm?.acts.last?.seen.at].compactMap(\.self)
        return (times + told.values.map(\.created)).max() ?? .distantPast
    }

    mutating func merge(_ other: AlarmRow) {
        if let theirs = other.alarm {
            alarm = alarm?.merged(with: theirs, isLater: other.writes > writes) ?? theirs
        }
        writes = max(writes, other.writes)
        take(Array(other.told.values))
    }

    /// Forgets superseded messages, as the stores do.
    private mutating func take(_ messages: [AlertDelivery]) {
        for var message in messages {
            if let known = told[message.key] {
                let body = known.body.isEmpty ? message.body : known.body
                if !message.isAhead(of: known) { message = known }
                message.body = body
            }
            if message.state != .pending { message.body = [] }
            told[message.key] = message
        }
        let numbered = told.values.filter { $0.key.event.number != nil }
        let newest = Dictionary(numbered.map { ($0.key.target, $0.created) }, uniquingKeysWith: max)
        for one in numbered where one.state != .pending {
            let age = newest[one.key.target]?.microseconds(since: one.created) ?? 0
            if age > AlertRetention.supersededKept { told[one.key] = nil }
        }
    }
}

extension Alarm {
    /// Adds what another version knows.
    /// - Parameter isLater: Whether the other's words hold if both are equally bad.
    func merged(with other: Alarm, isLater: Bool = false) -> Alarm {
        var alarm = self
        if other.alert != alert {
            alarm.alert = alert.joined(with: isLater ? other.alert : other.alert.joined(with: alert))
            let hasRisen = alarm.alert.priority > alert.priority || alarm.alert.devices > alert.devices
            if hasRisen || alarm.alert.news?.start != alert.news?.start { alarm.rev &+= 1 }
        }
        alarm.take(other.acts)
        return alarm
    }
}

extension AlertDelivery {
    /// A finished message stays finished.
    func isAhead(of known: AlertDelivery) -> Bool {
        let hasOutcome = attempts == known.attempts && receipt == nil && known.receipt != nil
        return known.state == .pending && (state != .pending || attempts > known.attempts || hasOutcome)
    }
}
