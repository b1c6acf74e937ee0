package import Ports
package import Telemetry

/// Selects many series by `devices`, `types`, `device_id`, `type` and the parameters of `NameFilter`. All must match.
package struct SeriesSelector: Sendable {
    /// Patterns separated by `|`. The whole text matches too, because a name may contain a `|`.
    private struct Choice {
        private let text: String
        private let patterns: [GlobPattern]

        init?(_ query: Query, _ name: String) throws(Problem) {
            guard let text = query.text(name), !text.isEmpty else { return nil }
            self.text = text
            patterns = text.split(separator: "|").map { GlobPattern(escaped: String($0)) }
            guard patterns.count <= HTTPLimits.patternsMax else {
                throw .badParameter(name, "must have at most \(HTTPLimits.patternsMax) patterns")
            }
        }

        func matches(_ name: String) -> Bool { name == text || patterns.contains { $0.matches(name) } }
    }

    let device: DeviceID?
    private let metric: Metric?
    private let devices: Choice?
    private let types: Choice?
    private var filter: NameFilter?

    package init(_ query: Query, names: NameCatalogue) throws(Problem) {
        (device, metric) = (try query.device(), try query.metric())
        (devices, types) = (try Choice(query, "devices"), try Choice(query, "types"))
        filter = try NameFilter(query, names: names)
    }

    /// Whether the query asks for many series rather than for one.
    package static func isAsked(by query: Query) -> Bool {
        (query.text("device_id") == nil || query.text("type") == nil)
            && ["devices", "types", "place", "label", "q"].contains { query.text($0) != nil }
    }

    /// The device's metrics that are selected, in their order.
    package mutating func select(_ id: DeviceID, _ metrics: [Metric]) -> [Metric] {
        guard device ?? id == id, devices?.matches(id.text) ?? true else { return [] }
        let wanted = metrics.filter { metric ?? $0 == $0 && types?.matches($0.text) ?? true }
        guard filter != nil else { return wanted }
        var found = SeriesSelection()
        filter?.select(id, wanted, into: &found)
        return wanted.filter { found.devices.contains(id) || found.series.contains(Series(device: id, metric: $0)) }
    }
}
