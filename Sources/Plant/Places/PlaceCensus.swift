import Telemetry

/// Counts the devices in and below each place. A move costs as much as its paths have levels.
struct PlaceCensus: Sendable {
    struct Row: Sendable {
        /// The place's id, unless a place that has moved has taken it along.
        let firstID: String
        /// How many devices spell the path in each way.
        fileprivate(set) var spellings: [String: Int] = [:]
    }

    private(set) var rows: [Place: Row] = [:]

    /// - Parameter count: Negative for devices that leave.
    mutating func add(_ count: Int, to spelled: String) {
        let levels = PlaceTree.levels(of: spelled)
        for depth in levels.indices {
            let path = levels[...depth].joined(separator: "/")
            let place = Place(path)
            var row = rows[place] ?? Row(firstID: PlaceTree.id(of: place, beside: []))
            let sum = row.spellings[path, default: 0] + count
            row.spellings[path] = sum == 0 ? nil : sum
            rows[place] = row.spellings.isEmpty ? nil : row
        }
    }
}
