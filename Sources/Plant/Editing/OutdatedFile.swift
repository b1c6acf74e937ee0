import Ports
import Telemetry

/// Keeps a file that is older than the plant from taking back a replacement or a move in part.
extension KeptSettings {
    /// Leaves out the name and place that a sensor had before a replacement moved it.
    /// - Returns: Those sensors.
    mutating func keepFittings(of plant: PlantState) -> [DeviceID] {
        var kept: Set<DeviceID> = []
        let places = PlaceTree(ifMovedIn: plant) ?? PlaceTree(forwards: [:])
        for (device, fields) in names.values {
            guard let fitting = plant.names.fittings[device].last(where: \.hasBegun),
                fitting.new == device || fitting.reused != nil, let record = plant.record(of: fitting.key)
            else { continue }
            for field in [NameField.name, .place] {
                func today(_ text: String) -> String { field == .place ? places.today(text) : text }
                guard let gift = record.gifts[NameEntry(fitting.new, field, "").key],
                    let former = (fitting.new == device ? gift.former : gift.given)["text"].map(today),
                    fields[field].map(today) == former, plant.names[device].settings[field] != former
                else { continue }
                // A sensor that has returned to its former place was not moved.
                if fitting.new == device, gift.given["text"].map(today) == former { continue }
                names.values[device]?[field] = nil
                kept.insert(device)
            }
        }
        return kept.sorted()
    }
}

extension PlantDraft {
    /// Refuses to give a limit or a rule the former path of its place, if another place has that path now.
    func checkFormerPaths() throws(PlantRefusal) {
        let moved = Dictionary(before.all(MovedPlace.self).map { (Place($0.path), $0) }) { $1 }
        for key in keys.filter({ $0.kind != NameEntry.kind }).sorted() where !moved.isEmpty {
            let (old, new) = (before[key].places(of: key), plant[key].places(of: key))
            let added = new.subtracting(old)
            for place in old.subtracting(new).compactMap({ moved[$0] }) {
                guard let former = place.formers.first(where: { added.contains(Place($0.path)) }) else { continue }
                throw .conflict(
                    "\(former.path) is called \(place.path) today, and another place has its name: write today's paths "
                        + "into the file, or change the \(key.title) by itself")
            }
        }
    }
}

extension FactValue {
    fileprivate func places(of key: FactKey) -> Set<Place> {
        var places: Set<Place> = []
        _ = withPaths(of: key) {
            places.insert(Place($0))
            return $0
        }
        return places
    }
}
