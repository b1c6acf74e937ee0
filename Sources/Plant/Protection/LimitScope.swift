import Ports
package import Telemetry

/// Narrows the work for a limit or a rule to the devices that it can concern. A result may have more than those, and nil means all.
extension PlantState {
    private static let alwaysNarrowedMax = 5_000

    package func devices(under limits: [AlarmLimit]) -> Set<DeviceID>? {
        var (named, places) = ([DeviceID](), Set<Place>())
        for limit in limits {
            if let device = limit.device { named.append(device) } else { places.insert(Place(limit.place ?? "")) }
        }
        return devices(named, andIn: places)
    }

    func devices(withValidRangesUnder limits: [AlarmLimit]) -> [DeviceID] {
        guard !names.roles.isEmpty else { return [] }
        return (devices(under: limits).map(Array.init) ?? Array(names.devices.keys)).filter { device in
            names[device].metrics.keys.contains {
                names.roles.validRange(of: Series(device: device, metric: $0)) != nil
            }
        }
    }

    /// For the selectors of receivers, which know a device by its name too.
    func devices(heardUnder selectors: [Selector]) -> Set<DeviceID>? {
        var (texts, places) = (Set<String>(), Set<Place>())
        for selector in selectors {
            if let patterns = selector.devices, patterns.allSatisfy(\.isLiteral) {
                texts.formUnion(patterns.map(\.unescaped))
            } else {
                places.formUnion(selector.places ?? [.whole])
            }
        }
        let called =
            texts.isEmpty ? [] : names.devices.compactMap { texts.contains($0.value.name ?? "") ? $0.key : nil }
        return devices(texts.map(DeviceID.init(unchecked:)) + called, andIn: places)
    }

    private func devices(_ ids: [DeviceID], andIn places: Set<Place>) -> Set<DeviceID>? {
        // A set of most devices of a large plant costs more than it saves.
        let count = places.reduce(0) { $0 + (census.rows[$1]?.spellings.values.reduce(0, +) ?? 0) }
        guard !places.contains(.whole), count <= max(Self.alwaysNarrowedMax, names.places.count / 2) else { return nil }
        // A limit for one id passes along fittings in both directions.
        var (named, found) = (ids, Set<DeviceID>())
        while let device = named.popLast() {
            if found.insert(device).inserted { named += names.fittings[device].flatMap { [$0.old, $0.new] } }
        }
        return found.union(places.flatMap(census.devices))
    }

    package func devices(withOtherLimitsThanIn former: PlantState) -> Set<DeviceID>? {
        guard former.isKnown, names.fittings == former.names.fittings,
            limitIndex.calendars == former.limitIndex.calendars
        else { return nil }
        let ids = limitsByID.keys(differingFrom: former.limitsByID)
        return devices(under: ids.compactMap(limit) + ids.compactMap(former.limit))?
            .union(names.places.keys(differingFrom: former.names.places))
            .union(names.kinds.keys(differingFrom: former.names.kinds))
    }
}
