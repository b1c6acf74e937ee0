/// Finds the limits that cover a series. Most series have none.
package struct LimitIndex: Hashable, Sendable {
    private struct Entry: Hashable, Sendable {
        let limit: AlarmLimit
        let metrics: GlobPattern
        let place: Place?
    }

    private struct Group: Hashable, Sendable {
        var named: [Metric: [Entry]] = [:]
        var patterned: [Entry] = []

        mutating func add(_ entry: Entry) {
            if entry.limit.metric.text.utf8.contains(UInt8(ascii: "*")) {
                patterned.append(entry)
            } else {
                named[entry.limit.metric, default: []].append(entry)
            }
        }
    }

    /// The limits of single devices are apart, so that they cost the other devices nothing.
    private var ofDevice: [DeviceID: Group] = [:]
    private var shared = Group()
    private var places: [DeviceID: Place] = [:]

    /// - Parameter places: The place of each device that has one. It is read only if a limit names a place.
    package init(_ limits: [AlarmLimit] = [], places: @autoclosure () -> [DeviceID: Place] = [:]) {
        for limit in limits {
            let text = limit.metric.text
            let entry = Entry(limit: limit, metrics: GlobPattern(escaped: text), place: limit.place.map(Place.init))
            if limit.devices.isLiteral {
                ofDevice[DeviceID(unchecked: limit.devices.unescaped), default: Group()].add(entry)
            } else {
                shared.add(entry)
            }
        }
        if limits.contains(where: { $0.place != nil }) { self.places = places() }
    }

    package var isEmpty: Bool { ofDevice.isEmpty && shared.named.isEmpty && shared.patterned.isEmpty }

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
        func search(_ group: Group) {
            for entry in group.named[series.metric] ?? [] { consider(entry) }
            for entry in family.flatMap({ group.named[$0] }) ?? [] { consider(entry) }
            for entry in group.patterned where entry.metrics.covers(series.metric) { consider(entry) }
        }
        search(shared)
        if let own = ofDevice[series.device] { search(own) }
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
