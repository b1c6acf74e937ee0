/// A number of bytes as the label of a disk gives it: `7.4 GB`, `812 MB`.
package struct RoomText: CustomStringConvertible {
    let bytes: Int64

    private static let units: [(name: String, bytes: Int64)] = [
        ("TB", 1_000_000_000_000), ("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000),
    ]

    package init(_ bytes: Int64) {
        self.bytes = max(0, bytes)
    }

    package var description: String {
        guard let unit = Self.units.first(where: { $0.bytes <= bytes }) else { return "\(bytes) bytes" }
        let (whole, tenths) = (bytes / unit.bytes, bytes % unit.bytes * 10 / unit.bytes)
        return whole < 10 && tenths > 0 ? "\(whole).\(tenths) \(unit.name)" : "\(whole) \(unit.name)"
    }
}
