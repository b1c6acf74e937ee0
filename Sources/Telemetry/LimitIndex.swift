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

        var isEmpty: Bool { named.isEmpty && patterned.isEmpty }

        mutating func add(_ limit: AlarmLimit) {
            let text = limit.metric.text
            let entry = Entry(limit: limit, metrics: GlobPattern(escaped: text), place: limit.place.map(Place.init))
            if text.utf8.contains(UInt8(ascii: "*")) {
                patterned.append(entry)
            } else {
                named[limit.metric, default: []].append(entry)
            }
        }

        mutating func remove(_ limit: AlarmLimit) {
            patterned.removeAll { $0.limit.id == limit.id }
            named[limit.metric]?.removeAll { $0.limit.id == limit.id }
            if named[limit.metric]?.isEmpty == true { named[limit.metric] = nil }
        }
    }

    /// The limits of single devices are apart, so that they cost the other devices nothing.
    private var ofDevice: [DeviceID: Group] = [:]
    private var shared = Group()
    /// The place of each device that has one.
    package var places: DeviceMap<Place>

    package init(_ limits: some Sequence<AlarmLimit> = [], places: DeviceMap<Place> = DeviceMap()) {
        self.places = places
        for limit in limits { add(limit) }
    }

    package var isEmpty: Bool { ofDevice.isEmpty && shared.isEmpty }

    package mutating func add(_ limit: AlarmLimit) {
        guard let device = limit.device else { return shared.add(limit) }
        ofDevice[device, default: Group()].add(limit)
    }

    package mutating func remove(_ limit: AlarmLimit) {
        guard let device = limit.device else { return shared.remove(limit) }
        ofDevice[device]?.remove(limit)
        if ofDevice[device]?.isEmpty == true { ofDevice[device] = nil }
    }

    /// - Returns: The limits, highest priority first.
    package func limits(of series: Series) -> [AlarmLimit] {
        guard !isEmpty else { return [] }
        var found = limits(naming: series)
        // A limit on the states of `temperature` also means those that are stored as `temperature.state`.
        if let origin = StateWord.origin(of: series.metric) {
            let known = Set(found.map(\.id))
            found += limits(naming: Series(device: series.device, metric: origin)).filter {
                !$0.states.isEmpty && !known.contains($0.id)
            }
        }
        if found.count > 1 { found.sort { ($1.priority, $0.id) < ($0.priority, $1.id) } }
        return found
    }

    private func limits(naming series: Series) -> [AlarmLimit] {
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
        return found
    }
}

extension AlarmLimit {
    /// The one device that the limit names; nil for a pattern.
    package var device: DeviceID? { devices.isLiteral ? DeviceID(unchecked: devices.unescaped) : nil }
}

extension GlobPattern {
    /// Whether the pattern matches a metric or its family.
    package func covers(_ metric: Metric) -> Bool {
        matches(metric.text) || metric.family.map { matches($0.text) } == true
    }
}
