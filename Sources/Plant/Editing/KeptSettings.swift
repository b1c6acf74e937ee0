package import Ports
package import Telemetry

/// Settings from a file, which may be older than the plant.
package struct KeptSettings: Sendable {
    package var names: NameChange
    /// By their ids. Nil removes one.
    package var limits: [String: AlarmLimit?] = [:]

    package init(by author: String) { names = NameChange(by: .person(author)) }
}

extension PlantDraft {
    /// Applies all of the settings, with today's path for each place that has moved.
    /// - Returns: The sensors that keep their name and place, because the file has those from before a replacement.
    @discardableResult
    package mutating func apply(_ kept: KeptSettings) throws(PlantRefusal) -> [DeviceID] {
        var kept = kept
        let fitted = kept.keepFittings(of: plant)
        isFromFile = true
        let places = PlaceTree(ifMovedIn: plant) ?? PlaceTree(forwards: [:])
        var names = kept.names
        for (device, fields) in kept.names.values { names.values[device]?[.place] = fields[.place].map(places.today) }
        for device in kept.names.values.keys {
            // A file from before the new sensor's first reading has the old one's unit, which would end the conversion.
            for match in plant.names.fittings[device].filter({ $0.new == device }).flatMap(\.matches.all)
            where match.forward != nil {
                guard let field = match.new.map(NameField.unit), names.values[device]?[field] == match.oldUnit else {
                    continue
                }
                names.values[device]?[field] = nil
            }
        }
        for (id, limit) in kept.limits where limit == nil { remove(FactKey(AlarmLimit.kind, id)) }
        // Another name puts a replaced sensor to new use. The limits that the plant has had must be with its heir by then.
        let limits = Dictionary(grouping: kept.limits.values.compactMap(\.self)) { plant.facts[$0.key] != nil }
        for limit in limits[true] ?? [] { put(places.today(of: limit), isKept: true) }
        switch rename(names) {
        case .done: break
        case .tooManyLabels(let device):
            throw .conflict("\(device) would have more than \(NameLimits.labelsMax) labels: remove some")
        case .full:
            throw .conflict("there would be more than \(names.entriesMax) names, places, labels and units: remove some")
        }
        for limit in limits[false] ?? [] { put(places.today(of: limit)) }
        if let fault = formulaFault { throw .conflict("a formula \(fault)") }
        return fitted
    }
}

extension PlaceTree {
    package func today(of limit: AlarmLimit) -> AlarmLimit {
        guard let place = limit.place, today(place) != place else { return limit }
        return AlarmLimit(limit.key, limit.factValue.withPaths(of: limit.key, today)) ?? limit
    }
}
