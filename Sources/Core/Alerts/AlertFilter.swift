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

    package init(types: [GlobPattern] = [.all], devices: [GlobPattern] = [.all]) {
        self.types = types
        self.devices = devices
    }

    package func accepts(_ episode: AnomalyEpisode, names: NameCatalogue = NameCatalogue()) -> Bool {
        // A node that could never read the places sends alerts for all of them.
        if !places.isEmpty, names.stamp != nil {
            guard places.contains(where: { $0.contains(names.of(episode).place) }) else { return false }
        }
        guard devices.contains(where: { $0.matches(episode.series.device.text) }) else { return false }
        // If the device's types are unknown, prefer an extra message to a missed one.
        if episode.kind == .silence, episode.types.isEmpty { return true }
        let all = [episode.series.metric] + episode.types
        return types.contains { type in all.contains { type.matches($0.text) } }
    }
}
