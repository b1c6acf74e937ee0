package import Ports
import Telemetry

/// The holds that people set for a time: mutes, shelvings and planned work.
///
/// A pause hides a broken limit for good only if that lay within it, whenever the readings come
/// (docs/reference/delivery.md).
package struct Pauses: Hashable, Sendable {
    /// How long the rest of an upload is awaited, in microseconds.
    static let uploadPatience: Int64 = 30_000_000

    private let mutes: [Mute]
    private let shelvings: [DeviceID: [Shelving]]

    package init(mutes: [Mute] = [], shelvings: [Shelving] = []) {
        (self.mutes, self.shelvings) = (mutes, Dictionary(grouping: shelvings, by: \.device))
    }

    var muteAllForGood: Bool { mutes.contains(where: \.isTotal) }

    func mute(of episode: AnomalyEpisode, at time: Instant) -> Mute? { Mute.holding(episode, among: mutes, at: time) }

    /// - Parameters:
    ///   - isKnown: Whether a receiver has heard that the fault is there.
    ///   - heard: When the sender learned of the fault. If its pause was over by then, its end may be on its way.
    func hold(on alarm: Alarm, isKnown: Bool, heard: Instant = .distantPast, at time: Instant) -> Hold? {
        let (alert, episode) = (alarm.alert, alarm.alert.episode)
        // A mute that begins in the future dates from before the clock was set back.
        let mutes =
            episode.kind == .anomaly && alarm.isOver
            ? mutes.filter { alert.through >= $0.since || time < $0.since } : mutes
        if let mute = Mute.holding(episode, among: mutes, at: time) { return .mute(mute) }
        // Work that follows other work takes over what that has held back.
        let repairs = shelvings[episode.series.device, default: []].filter {
            episode.kind.isOfDevice
                && (isKnown || alert.fate == .muted || alert.through >= $0.since || $0.covers(alert))
        }
        let until = repairs.map(\.until).reduce(alarm.shelvedUntil ?? time, max)
        if time < until { return .repair(until: until) }
        if let end = episode.end {
            if let pause = pause(around: alert, through: end) { return pause.hold }
            // A logger's present reading stands in for an end that it has yet to upload.
            guard heard.microseconds(since: end).magnitude < ReadingBatch.historyAge,
                heard.microseconds(since: episode.peak) > ReadingAge.lateMin
            else { return nil }
        }
        guard episode.isBreach, time < heard.advanced(byMicroseconds: Self.uploadPatience) else { return nil }
        return pause(around: alert, through: episode.peak).flatMap { $0.until <= heard ? $0.hold : nil }
    }

    /// Whether an alarm may have to be sent although it is over, because its limit was also broken outside its pauses.
    /// - Parameter time: Up to when the pause that muted it may have begun, if later than its end.
    func owes(_ entry: AlertEntry, by time: Instant? = nil) -> Bool {
        guard entry.fate == .muted || entry.alert.deferred != nil, entry.episode.isBreach, let end = entry.episode.end
        else { return false }
        return all(of: entry.episode).contains { $0.since <= time ?? end && entry.episode.start < $0.until }
            && pause(around: entry.written(.muted), through: end) == nil
    }

    /// Whether nobody can tell if a fault has outlasted the pause that held it under an earlier sender. A clock that went
    /// back hides the mutes that are over.
    func haveLost(_ entry: AlertEntry) -> Bool {
        entry.fate == .muted && entry.isRestored && entry.isOver && entry.episode.isBreach
            && all(of: entry.episode).isEmpty
    }

    /// Whether an owner's record lies in a pause, and its value was beyond a limit before that.
    func interrupt(_ fault: AnomalyEpisode) -> Bool {
        guard let since = fault.otherSince ?? fault.limitSince, since < fault.start else { return false }
        let pauses = all(of: fault)
        return last(of: pauses, from: fault.start, through: fault.start) != nil
            && last(of: pauses, from: since, through: fault.start) == nil
    }

    private typealias Pause = (since: Instant, until: Instant, hold: Hold)

    /// The last of the pauses that cover a fault without a gap. A limit's fault begins before its `for` runs out.
    private func pause(around alert: Alert, through end: Instant) -> Pause? {
        let (pauses, first) = (all(of: alert.episode), alert.episode.start)
        guard alert.deferred == nil, last(of: pauses, from: first, through: first) != nil else { return nil }
        // A muted alarm takes up only recurrences that are paused too, so the gaps between them do not count.
        let start = alert.fate == .muted ? alert.through : first
        return last(of: pauses, from: min(start, alert.episode.limitSince ?? start), through: end)
    }

    private func last(of pauses: [Pause], from start: Instant, through end: Instant) -> Pause? {
        var covered = start
        for pause in pauses where pause.since <= covered && covered < pause.until {
            if end <= pause.until { return pause }
            covered = pause.until
        }
        return nil
    }

    private func all(of episode: AnomalyEpisode) -> [Pause] {
        guard episode.kind == .anomaly else { return [] }
        let muted: [Pause] = mutes.filter { $0.covers(episode.series) }.map {
            ($0.since, $0.until ?? .distantFuture, .mute($0))
        }
        let repairs: [Pause] = shelvings[episode.series.device, default: []].map {
            ($0.since, $0.until, .repair(until: $0.until))
        }
        return (muted + repairs).sorted { $0.since < $1.since }
    }
}

extension AnomalyEpisode {
    fileprivate var isBreach: Bool { kind == .anomaly && isWatchedFault }
}
