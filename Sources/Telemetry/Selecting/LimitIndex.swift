/// Finds the limits that cover a series. Most series have none.
package struct LimitIndex: Hashable, Sendable {
    private var index = SelectorIndex<AlarmLimit>()
    /// The place of each device that has one.
    package var places: DeviceMap<Place>

    package init(_ limits: some Sequence<AlarmLimit> = [], places: DeviceMap<Place> = DeviceMap()) {
        self.places = places
        for limit in limits { add(limit) }
    }

    package var isEmpty: Bool { index.isEmpty }

    package mutating func add(_ limit: AlarmLimit) { index.add(limit, for: limit.selector) }
    package mutating func remove(_ limit: AlarmLimit) { index.remove(limit, for: limit.selector) }

    /// - Returns: The limits, highest priority first.
    package func limits(of series: Series) -> [AlarmLimit] {
        guard !isEmpty else { return [] }
        var found: [AlarmLimit] = []
        index.forEach(covering: series.metric, of: .init(series.device, in: places[series.device])) { found.append($0) }
        if found.count > 1 { found.sort { ($1.priority, $0.id) < ($0.priority, $1.id) } }
        return found
    }
}

extension AlarmLimit {
    /// The one device that the limit names; nil for a pattern.
    package var device: DeviceID? { devices.isLiteral ? DeviceID(unchecked: devices.unescaped) : nil }

    package var selector: Selector {
        let isPattern = metric.text.utf8.contains(UInt8(ascii: "*"))
        return Selector(
            devices: [devices], places: place.map { [Place($0)] },
            metrics: [isPattern ? GlobPattern(escaped: metric.text) : GlobPattern(literal: metric.text)],
            reach: states.isEmpty ? .family : .states)
    }

    /// The place outside of which the limit can cover nothing.
    package func home(_ places: DeviceMap<Place>) -> Place? {
        if let device { places[device] } else { place.map(Place.init) }
    }
}
