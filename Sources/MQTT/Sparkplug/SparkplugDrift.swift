import Formats
import Telemetry

/// Finds the devices whose values change without a message, as they do within a deadband. Each check of a quiet edge node
/// would else strike their repetitions, which would empty their history and fill the journal.
struct SparkplugDrift: Sendable {
    /// So many differences within these microseconds are taken for lost changes.
    private static let losses: (count: Int, span: Int64) = (2, 31 * 86_400_000_000)
    private static let devicesMax = 10_000

    private var differences: [DeviceID: [Instant]] = [:]

    init() {}

    /// Call this when the answer to a check has not confirmed the device's values.
    mutating func explainsDifference(of id: DeviceID, at time: Instant) -> Bool {
        guard differences[id] != nil || differences.count < Self.devicesMax else { return true }
        let recent = differences[id, default: []].filter { time.microseconds(since: $0) < Self.losses.span }
        differences[id] = (recent + [time]).suffix(Self.losses.count)
        return recent.count >= Self.losses.count
    }

    // MARK: In the store

    var tree: JSONTree {
        .object(
            differences.map { id, times in
                JSONTree.Member(key: id.text, value: .array(times.compactMap { JSONTree.whole($0.microseconds) }))
            })
    }

    init(_ tree: JSONTree?) {
        for member in (tree?.members ?? []).prefix(Self.devicesMax) {
            if let id = DeviceID(member.key) { differences[id] = member.value.elements.compactMap(\.instant) }
        }
    }
}
