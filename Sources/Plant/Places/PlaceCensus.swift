import Telemetry

/// Knows the devices in and below each place. A move touches as many rows as its paths have levels.
struct PlaceCensus: Sendable {
    struct Row: Hashable, Sendable {
        /// The place's id, unless a place that has moved has taken it along.
        let firstID: String
        /// How many devices spell the path in each way.
        fileprivate(set) var spellings: [String: Int] = [:]
        /// Without those in the places below.
        fileprivate var devices: Set<DeviceID> = []
        fileprivate var children: Set<Place> = []
    }

    private(set) var rows = SplitMap<Place, Row>()

    /// With those in the places below. `Place.whole` has no row, and gives none.
    func devices(in place: Place) -> [DeviceID] {
        rows[place].map { Array($0.devices) + $0.children.flatMap(devices) } ?? []
    }

    mutating func add(_ devices: Set<DeviceID>, to path: String) { edit(path, devices.count) { $0.formUnion(devices) } }

    mutating func remove(_ devices: Set<DeviceID>, from path: String) {
        edit(path, -devices.count) { $0.subtract(devices) }
    }

    private mutating func edit(_ spelled: String, _ growth: Int, _ change: (inout Set<DeviceID>) -> Void) {
        var (levels, place, child) = (Place.levels(of: spelled), Place(spelled), Place?.none)
        while !levels.isEmpty {
            let path = levels.joined(separator: "/")
            var row = rows.removeValue(forKey: place) ?? Row(firstID: PlaceTree.id(of: place, beside: []))
            let sum = row.spellings[path, default: 0] + growth
            row.spellings[path] = sum == 0 ? nil : sum
            if let child {
                if rows[child] == nil { row.children.remove(child) } else { row.children.insert(child) }
            } else {
                change(&row.devices)
            }
            if !row.spellings.isEmpty { rows[place] = row }
            (child, place) = (place, place.parent)
            levels.removeLast()
        }
    }
}
