package import Ports
import Telemetry

/// The holds that people set for a time: mutes, shelvings and planned work.
///
/// A person who sets one cannot know of a fault whose readings are still on their way. So it does not hide such a fault.
package struct Pauses: Hashable, Sendable {
    private let mutes: [Mute]
    private let shelvings: [DeviceID: [Shelving]]

    package init(mutes: [Mute] = [], shelvings: [Shelving] = []) {
        (self.mutes, self.shelvings) = (mutes, Dictionary(grouping: shelvings, by: \.device))
    }

    var muteAllForGood: Bool { mutes.contains(where: \.isTotal) }

    /// - Parameter isKnown: Whether a receiver has heard that the fault is there.
    func hold(on alarm: Alarm, isKnown: Bool, at time: Instant) -> Hold? {
        let alert = alarm.alert
        if let mute = Mute.holding(alert.episode, among: mutes, at: time), !isBeforeItsMutes(alert, at: time) {
            return .mute(mute)
        }
        if let hold = hold(spanning: alert) { return hold }
        // Work that follows other work takes over what that has held back.
        let own = shelvings[alert.episode.series.device, default: []].filter {
            alert.episode.kind.isOfDevice
                && (isKnown || alert.fate == .muted || alert.through >= $0.since || $0.covers(alert))
        }
        guard let until = (own.map(\.until) + [alarm.shelvedUntil].compactMap(\.self)).max(), time < until else {
            return nil
        }
        return .repair(until: until)
    }

    /// A fault that began and ended within a pause stays held, even if its readings come after that.
    private func hold(spanning alert: Alert) -> Hold? {
        let episode = alert.episode
        guard let end = episode.end, episode.kind == .anomaly else { return nil }
        return Mute.holding(episode, among: mutes.filter { $0.since <= episode.start }, at: end).map(Hold.mute)
            ?? shelvings[episode.series.device]?.first { $0.covers(alert) && end <= $0.until }.map {
                .repair(until: $0.until)
            }
    }

    /// Whether a limit of a muted series was broken before any of its mutes began, and is kept again.
    /// The end of the mute would not send it. The margin allows for a slow clock.
    func isBeforeItsMutes(_ alert: Alert, at time: Instant) -> Bool {
        let episode = alert.episode
        guard let end = episode.end, episode.kind == .anomaly, episode.isWatchedFault,
            let since = mutes.filter({ $0.isInForce(at: time) && $0.covers(episode.series) }).map(\.since).min()
        else { return false }
        // A mute that begins in the future dates from before the clock was set back.
        return min(end, alert.through.advanced(byMicroseconds: Alert.aheadMax)) < since && since <= time
    }
}
