import Ports
package import Telemetry

/// Some places, or one device with those that it has replaced. It says which settings concern them.
package struct PlantArea: Sendable {
    let devices: Set<DeviceID>
    private let selector: Selector
    private let subjects: [Place: [Selector.Subject]]

    package init(_ places: [Place], in plant: PlantState) {
        let selector = Selector(places: places)
        self.init(plant.names.places.filter { selector.covers(place: $0.value) }.map(\.key), selector, plant)
    }

    package init(_ device: DeviceID, in plant: PlantState) {
        self.init(plant.names.fittings.ancestry(of: device), Selector(places: []), plant)
    }

    private init(_ devices: [DeviceID], _ selector: Selector, _ plant: PlantState) {
        (self.devices, self.selector) = (Set(devices), selector)
        subjects = Dictionary(grouping: devices.map { plant.names.subject($0) }) { $0.place ?? .whole }
    }

    func has(_ path: String) -> Bool { selector.covers(place: Place(path)) }

    /// - Parameter value: One that is not removed, with today's paths.
    func isConcerned(by key: FactKey, _ value: FactValue) -> Bool {
        let isOwn = devices.contains(DeviceID(unchecked: key.subject))
        switch key.kind {
        case NameEntry.kind: return isOwn
        case FittingRecord.kind: return isOwn || devices.contains(DeviceID(unchecked: value["by"] ?? ""))
        case Mute.kind: return isOwn || key.subject.isEmpty
        case AlarmLimit.kind:
            guard let limit = AlarmLimit(key, value) else { return false }
            return limit.device.map(devices.contains) ?? (limit.place.map(has) == true || meets(limit.selector))
        default:
            if let device = value["device_id"] { return devices.contains(DeviceID(unchecked: device)) }
            var paths = value.list("path")
            _ = value.withPaths(of: key) {
                paths.append($0)
                return $0
            }
            return paths.contains(where: has) || meets(Selector(places: paths.map(Place.init)))
        }
    }

    private func meets(_ other: Selector) -> Bool {
        subjects.contains { other.covers(place: $0.key) && $0.value.contains { other.covers($0) } }
    }
}
