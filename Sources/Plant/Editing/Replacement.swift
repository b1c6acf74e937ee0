import Ports
package import Telemetry

extension PlantDraft {
    /// Lets a device take over the names, the limits and the history of another.
    package mutating func replace(_ old: DeviceID, by new: DeviceID) throws(PlantRefusal) {
        let names = plant.names
        if let known = names.successors[old]?.device {
            if known == new { return }
            throw .conflict("\(known) has replaced it already: replace that one")
        }
        guard !names.ancestry(of: old).contains(new), names[new].predecessor == nil, names.successors[new] == nil else {
            throw .conflict("\(new) is part of a replacement already: give the sensor an id that was not used before")
        }
        guard names.ancestry(of: old).count < Succession.chainMax else {
            throw .conflict("its history goes through \(Succession.chainMax) devices already: name the new one by hand")
        }
        let own = plant.limits.filter { $0.devices.matches(old.text) && !$0.devices.matches(new.text) }
        for limit in own { try put(limit.moved(to: new)) }
        var values = names[old].settings
        values[.predecessor] = Succession(old, at: time).text
        let retiring: [NameField: String] = [
            .successor: Succession(new, at: time).text, .label(LabelKey(unchecked: "peers")): "",
        ]
        guard rename(NameChange(by: .person(author ?? ""), [new: values, old: retiring])) == .done else {
            throw .conflict("the store holds too many names or labels: remove some")
        }
    }
}

extension AlarmLimit {
    /// The same limit for another device. One with a pattern stays for its other devices, so this one gets a new id.
    fileprivate func moved(to new: DeviceID) -> AlarmLimit {
        var hash = FNV1a()
        hash.combine(new.text.utf8)
        return AlarmLimit(
            id: device == nil ? id.prefix(Self.idBytesMax - hash.text.count - 1) + "-" + hash.text : id, metric: metric,
            devices: GlobPattern(literal: new.text), place: place, low: low, high: high, states: states,
            hysteresis: hysteresis, patience: patience, priority: priority)
    }
}
