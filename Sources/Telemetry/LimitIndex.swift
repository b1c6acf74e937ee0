/// Finds the limits that cover a series. Most series have none.
package struct LimitIndex: Hashable, Sendable {
    private struct Entry: Hashable, Sendable {
        let limit: AlarmLimit
        let metrics: GlobPattern
        let place: Place?
    }

    private var named: [Metric: [Entry]] = [:]
    private var patterned: [Entry] = []
    private var places: [DeviceID: Place] = [:]

    /// - Parameter places: The place of each device that has one. It is read only if a limit names a place.
    package init(_ limits: [AlarmLimit] = [], places: @autoclosure () -> [DeviceID: Place] = [:]) {
        for limit in limits {
            let text = limit.metric.text
            let entry = Entry(limit: limit, metrics: GlobPattern(escaped: text), place: limit.place.map(Place.init))
            if text.utf8.contains(UInt8(ascii: "*")) {
                patterned.append(entry)
            } else {
                named[limit.metric, default: []].append(entry)
            }
        }
        if limits.contains(where: { $0.place != nil }) { self.places = places() }
    }

    package var isEmpty: Bool { named.isEmpty && patterned.isEmpty }

    /// - Returns: The limits, highest priority first.
    package func limits(of series: Series) -> [AlarmLimit] {
        guard !isEmpty else { return [] }
        var found: [AlarmLimit] = []
        func consider(_ entry: Entry) {
            guard entry.limit.devices.matches(series.device.text) else { return }
            if let place = entry.place, !place.contains(places[series.device] ?? Place("")) { return }
            found.append(entry.limit)
        }
        let family = series.metric.family
        for entry in named[series.metric] ?? [] { consider(entry) }
        for entry in family.flatMap({ named[$0] }) ?? [] { consider(entry) }
        for entry in patterned
        where entry.metrics.covers(series.metric) {
            consider(entry)
        }
        if found.count > 1 { found.sort { ($1.priority, $0.id) < ($0.priority, $1.id) } }
        return found
    }
}

extension GlobPattern {
    /// Whether the pattern matches a metric or its family.
    package func covers(_ metric: Metric) -> Bool {
        matches(metric.text) || metric.family.map { matches($0.text) } == true
    }
}
