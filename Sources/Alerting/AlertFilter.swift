package import Ports
package import Telemetry

/// Selects the episodes to send: those that match a type pattern, a device pattern and a place. For a silence, any
/// of the device's types may match.
package struct AlertFilter: Hashable, Sendable {
    package var types: [GlobPattern]
    package var devices: [GlobPattern]
    /// Empty selects all devices, also those without a place.
    package var places: [Place] = []
    /// Microseconds for which an alarm of each priority must hold until it is sent; a priority without an entry is sent at once.
    package var after: [AlarmPriority: Int64] = [:]

    /// How long a doubtful alarm must last until it is sent, in microseconds.
    package static let doubtedFor: Int64 = 86_400_000_000

    package init(types: [GlobPattern] = [.all], devices: [GlobPattern] = [.all]) {
        self.types = types
        self.devices = devices
    }

    package func accepts(_ episode: AnomalyEpisode, names: NameCatalogue = NameCatalogue()) -> Bool {
        refusal(of: episode, names: names) == nil
    }

    /// What excludes the episode, if anything, as words that follow "held".
    func refusal(of episode: AnomalyEpisode, names: NameCatalogue) -> String? {
        guard episode.kind != .system else { return nil }
        guard !episode.series.device.isOfDemo else { return "because it belongs to the demo" }
        // A node that could never read the places sends alerts for all of them.
        if !places.isEmpty, names.stamp != nil, !places.contains(where: { $0.contains(names.of(episode).place) }) {
            return "by the setting --webhook-places"
        }
        guard devices.contains(where: { $0.matches(episode.series.device.text) }) else {
            return "by the setting --webhook-devices"
        }
        // If the device's types are unknown, prefer an extra message to a missed one.
        guard let all = episode.metrics else { return nil }
        return types.contains { type in all.contains(where: type.covers) } ? nil : "by the setting --webhook-types"
    }

    /// Whether the alarm has lasted as long as its priority and its evidence require. A start far ahead dates from before the clock
    /// was set back.
    func hasLasted(_ alert: Alert, at time: Instant) -> Bool {
        guard let after = alert.isDoubtful ? max(Self.doubtedFor, after[.low] ?? 0) : after[alert.priority] else {
            return true
        }
        let lasted = (alert.episode.end ?? time).microseconds(since: alert.episode.start)
        return lasted >= after || lasted < -Alert.aheadMax
    }
}
