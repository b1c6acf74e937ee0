package import Ports
package import Telemetry

/// Selects many series by `devices`, `types`, `device_id`, `type` and the parameters of `NameFilter`. All must match.
package struct SeriesSelector: Sendable {
    let device: DeviceID?
    private let metric: Metric?
    private let selector: Selector
    private var filter: NameFilter?

    package init(_ query: Query, names: NameCatalogue) throws(Problem) {
        (device, metric) = (try query.device(), try query.metric())
        selector = try Selector(
            devices: Self.patterns(query, "devices"), metrics: Self.patterns(query, "types"), reach: .itself)
        filter = try NameFilter(query, names: names)
    }

    /// Reads patterns separated by `|`. The whole text is a choice too, because a name may contain a `|`.
    private static func patterns(_ query: Query, _ name: String) throws(Problem) -> [GlobPattern]? {
        guard let text = query.text(name), !text.isEmpty else { return nil }
        let patterns = text.split(separator: "|").map { GlobPattern(escaped: String($0)) }
        guard patterns.count <= HTTPLimits.patternsMax else {
            throw .badParameter(name, "must have at most \(HTTPLimits.patternsMax) patterns")
        }
        return patterns + [GlobPattern(literal: text)]
    }

    /// Whether the query asks for many series rather than for one.
    package static func isAsked(by query: Query) -> Bool {
        (query.text("device_id") == nil || query.text("type") == nil)
            && ["devices", "types", "place", "label", "q"].contains { query.text($0) != nil }
    }

    /// The device's metrics that are selected, in their order.
    package mutating func select(_ id: DeviceID, _ metrics: [Metric]) -> [Metric] {
        guard device ?? id == id, selector.covers(Selector.Subject(id)) else { return [] }
        let wanted = metrics.filter { metric ?? $0 == $0 && selector.covers($0) }
        guard filter != nil else { return wanted }
        var found = SeriesSelection()
        filter?.select(id, wanted, into: &found)
        return wanted.filter { found.devices.contains(id) || found.series.contains(Series(device: id, metric: $0)) }
    }
}
